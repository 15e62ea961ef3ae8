/** The models of spec/Locks.tla: expiring locks. */
import { withEnds } from "../../../src/kv/expiringKeys.ts"
import { ticketOf } from "../../../src/kv/Locks.ts"
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { actionsOf, InitHolder, InitWorld, keys, properties, sometimes, timeActions, userActions } from "../kv/Locks.ts"
import type { Holder, LocksWorld } from "../kv/Locks.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { LocksSpec } from "../table/Table.ts"
import { budget, takes } from "./Bound.ts"
import { atMostOne, fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move, Variables } from "./Family.ts"

const movesOf = (spec: LocksSpec): ReadonlyArray<Move<LocksWorld>> => [
  ...spec.clients.flatMap((by) =>
    actionsOf(spec, by).map((a): Move<LocksWorld> => ({ ...a, by, next: (w) => atMostOne(a.outcome(spec, w, by)) }))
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

/** A value is a text in the code. In the specification it is a number, or a tuple for the owner's key. */
const textOf = (value: unknown): string | null =>
  value === null
    ? null
    : [value].flat().map((part) => typeof part === "number" && part < 0 ? ticketOf(-part) : part).join(" ")

/** The entries of a table of the specification, under the code's keys. */
const entriesOf = <A>(table: Table.Table<string, A>): ReadonlyArray<readonly [string, A]> =>
  Table.entries(table).map(([key, value]) => [keys[key]!, value])

const holderOf = ({ fence, held, seen, value, ...numbers }: Holder): Holder =>
  ({
    ...numbers,
    seen: seen.map(textOf),
    held: textOf(held),
    fence: keys[fence],
    value: value.map(textOf)
  }) as unknown as Holder

const decode = (variables: Variables): LocksWorld => {
  const { clients, kv, ...counts } = fieldsOf<LocksWorld>(variables, [
    "kv",
    "draws",
    "tickets",
    "clients",
    "writes",
    "latest"
  ])
  const data = Table.tableOf(entriesOf(kv.data).map(([key, value]) => [key, textOf(value)!]))
  const ends = Table.tableOf(entriesOf<number>(kv.ends ?? Table.empty), (end) => end)
  return {
    kv: withEnds({ time: kv.time, data, sessions: Table.empty }, ends),
    clients: Object.fromEntries(Object.entries(clients).map(([c, holder]) => [c, holderOf(holder)])),
    ...counts
  }
}

const lines = ({ clients, kv: { data, ends = Table.empty, time }, writes }: LocksWorld): ReadonlyArray<string> => [
  ...Table.entries(data).map(([key, value]) => {
    const end = Table.get<string, number>(ends, key)
    return `${key} is ${value}${end === undefined ? "" : `, until ${end}`}`
  }),
  `it is ${time}`,
  ...Object.entries(clients).map(([c, { drawn, fence, held, ...rest }]) =>
    `${c} ${
      canonical({ ...rest, ...drawn > 0 && { drawn }, ...held && { held }, ...fence !== InitHolder.fence && { fence } })
    }`
  ),
  `${writes} writes`
]

export const locks: Family<LocksSpec, LocksWorld> = {
  bounds: {
    takes: budget("takes", takes),
    writes: budget("writes", "writes under the lock"),
    passes: budget("passes", "clock advances"),
    deletes: budget("deletes", "deletions of the lock's keys")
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
          Asking: stringSet(spec.asking ?? []),
          Lease: spec.lease,
          Pause: `{${spec.pause.join(", ")}}`
        },
        defined: { Budgets: toTla(spec.left) }
      }),
    decode,
    lines
  })
}
