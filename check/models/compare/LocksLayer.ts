/** The models of expiring locks, behind the interface that all model tools use. */
import { withEnds } from "../../../src/kv/expiringKeys.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { World } from "../../tools/explorer/Model.ts"
import { actionsOf, keys, properties, sometimes, timeActions } from "../kv/Locks.ts"
import type { Holder, LocksWorld } from "../kv/Locks.ts"
import { variableOf } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { LocksSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { locksLines, locksModel } from "../families/LocksModel.ts"

/** The constants of spec/Locks.tla, and what is checked. */
const locksModule = (spec: LocksSpec): Module => {
  const actors = [
    ...spec.clients.map((id) => ({ id, actions: actionsOf(spec, id).map(({ name }) => name) })),
    ...spec.pause.map((id) => ({ id, actions: timeActions.map(({ name }) => name) }))
  ]
  return {
    name: "MC",
    tla: `---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS Locks, TLC

MCBudgets == ${toTla(spec.left)}
${nextOf(actors)}====
`,
    cfg: `SPECIFICATION MCSpec
CONSTANTS
  Nil = Nil
  Key = ${stringSet(Object.keys(keys))}
  Client = ${stringSet(spec.clients)}
  Lease = ${spec.lease}
  Pause = {${spec.pause.join(", ")}}
  Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + checked(properties(spec))
  }
}

/** Values are numbers there, or what the owner's key has, and texts in the code. */
const textOf = (value: unknown): string | null => value === null ? null : Array.isArray(value) ? value.join(" ") : `${value as number}`

/** The world that these values of the variables of spec/Locks.tla are. */
const worldOf = (variables: { readonly [variable: string]: Value }): World<LocksWorld, never, null> => {
  const variable = (name: string) => variableOf(variables, name) as unknown
  const { data, ends = Table.empty, time } = variable("kv") as Pick<LocksWorld["kv"], "data" | "ends" | "time">
  const named = <A>(table: Table.Table<string, A>) => Table.entries(table).map(([key, value]) => [keys[key]!, value] as const)
  const clients = Object.entries(variable("clients") as LocksWorld["clients"]).map(([c, { seen, token, value }]): readonly [string, Holder] =>
    [c, { seen: seen.map(textOf) as unknown as Holder["seen"], token, value: value.map(textOf) as unknown as Holder["value"] }])
  const world: LocksWorld = {
    kv: withEnds({ time, data: Table.tableOf(named(data).map(([key, value]) => [key, textOf(value)!])), sessions: Table.empty }, Table.tableOf(named(ends), (end) => end)),
    clients: Object.fromEntries(clients),
    writes: variable("writes") as number
  }
  return { actors: [world], messages: [], left: variable("left") as Record<string, number>, ghost: null }
}

export const locksLayer = (spec: LocksSpec): Layer<LocksWorld, never, null> =>
  oneActorLayer({ model: locksModel(spec), sometimes, module: locksModule(spec), worldOf, linesOf: locksLines })
