/** Models of spec/LogTime.tla: expiry in real time. */
import type { World } from "../../tools/explorer/Model.ts"
import { actions, InitWorld, properties, sometimes } from "../kv/LogTime.ts"
import type { TimeWorld } from "../kv/LogTime.ts"
import { variableOf } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { LogTimeSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { timeLines, timeModel } from "../families/LogTimeModel.ts"

const timeModule = (spec: LogTimeSpec): Module => ({
  name: "MC",
  tla: `---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS LogTime, TLC

MCBudgets == ${toTla(spec.left)}
${nextOf(actions.flatMap(({ name, of }) => of.map((id) => ({ id, actions: [name] }))))}====
`,
  cfg: `SPECIFICATION MCSpec
CONSTANTS
  Nil = Nil
  TTL = ${spec.ttl}
  Rates = {${spec.rates.join(", ")}}
  Period = ${spec.period}
  Lag = ${spec.lag}
  Horizon = ${spec.horizon}
  Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + checked(properties(spec))
})

const worldOf = (variables: { readonly [variable: string]: Value }): World<TimeWorld, never, null> => {
  const world = Object.fromEntries(Object.keys(InitWorld).map((name) => [name, variableOf(variables, name)]))
  const left = variableOf(variables, "left") as Record<string, number>
  return { actors: [world as unknown as TimeWorld], messages: [], left, ghost: null }
}

export const logTimeLayer = (spec: LogTimeSpec): Layer<TimeWorld, never, null> =>
  oneActorLayer({ model: timeModel(spec), sometimes, module: timeModule(spec), worldOf, linesOf: timeLines })
