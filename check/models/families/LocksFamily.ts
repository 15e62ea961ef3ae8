/** The models of spec/Locks.tla: expiring locks. */
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { clientActions, InitWorld, keys, properties, sometimes, timeActions, userActions } from "../kv/Locks.ts"
import type { LocksWorld } from "../kv/Locks.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { LocksSpec } from "../table/Table.ts"
import { budget, takes } from "./Bound.ts"
import { atMostOne, fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

const movesOf = (spec: LocksSpec): ReadonlyArray<Move<LocksWorld>> => [
  ...spec.clients.flatMap((by) =>
    clientActions.filter((a) => spec.left.retries > 0 || !a.needsRetries).map((a): Move<LocksWorld> => ({
      ...a,
      by,
      next: (w) => atMostOne(a.outcome(spec, w, by))
    }))
  ),
  ...spec.pause.flatMap((by) =>
    timeActions.map((a): Move<LocksWorld> => ({ ...a, by, next: (w) => atMostOne(a.outcome(spec, w, by)) }))
  ),
  ...userActions.map((a): Move<LocksWorld> => ({
    ...a,
    by: "user",
    next: (w) => atMostOne(a.outcome(spec, w, "user"))
  }))
]

const lines = ({ clients, kv: { data, ends = Table.empty, time }, writes }: LocksWorld): ReadonlyArray<string> => [
  ...Table.entries(data).map(([key, value]) => {
    const end = Table.get<string, number>(ends, key)
    return `${key} is ${value}${end === undefined ? "" : `, until ${end}`}`
  }),
  `it is ${time}`,
  ...Object.entries(clients).map(([c, { lost, token, value }]) =>
    `${c} ${canonical({ token, value, ...lost.length > 0 && { lost } })}`
  ),
  `${writes} writes`
]

export const locks: Family<LocksSpec, LocksWorld> = {
  bounds: {
    takes: budget("takes", takes),
    retries: budget("retries", "retries of an acquisition"),
    renewals: budget("renewals", "renewals of the lock"),
    writes: budget("writes", "writes under the lock"),
    passes: budget("passes", "clock advances"),
    deletes: budget("deletes", "deletions of the lock's key")
  },
  define: (spec) => ({
    actor: "clients",
    init: InitWorld(spec),
    left: spec.left,
    moves: movesOf(spec),
    properties: properties(spec),
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "Locks, TLC",
        constants: {
          Nil: "Nil",
          Key: stringSet(Object.keys(keys)),
          Client: stringSet(spec.clients),
          Lease: spec.lease,
          Pause: `{${spec.pause.join(", ")}}`
        },
        defined: { Budgets: toTla(spec.left) }
      }),
    decode: (variables) => fieldsOf(variables, Object.keys(InitWorld(spec))),
    lines
  })
}
