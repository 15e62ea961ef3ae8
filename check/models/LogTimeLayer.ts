/** Models of spec/LogTime.tla: expiry in real time. */
import { canonical } from "../tools/explorer/Intern.ts"
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { actions, InitWorld, properties, sometimes } from "./kv/LogTime.ts"
import type { Summary, TimeWorld } from "./kv/LogTime.ts"
import { variableOf } from "./Decode.ts"
import { toTla } from "./Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, edgeLabel, nextOf } from "./Module.ts"
import type { Module } from "./Module.ts"
import { mustReach } from "./mustReach.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { LogTimeSpec } from "./Table.ts"
import type { Value } from "../tools/tlc/Value.ts"

const timeModel = (spec: LogTimeSpec): Model<TimeWorld, never, null> => ({
  name: spec.name,
  actors: ["cluster"],
  root: { actors: [InitWorld], messages: [], left: { ...spec.left }, ghost: null },
  actions: actions.flatMap(({ name, of, outcomes, spends }) =>
    of.map((one) => ({
      name: edgeLabel(name, one),
      ...spends === undefined ? {} : { spends },
      outcomes: (world: TimeWorld) => outcomes(spec, world, one).map((actor) => ({ actor, sends: [] }))
    }))),
  ...silent,
  properties: properties(spec),
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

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

const summaryText = ({ ahead, expiry, has, shardTime, time }: Summary): string => {
  const shard = `the shard is at ${shardTime}, ${ahead} ahead, ${expiry === null ? "empty" : `its key lasts until ${expiry}`}`
  return has ? `time ${time}, ${shard}` : `time ${time}`
}

const linesOf = ({ age, chunk, excused, last, leader, missed, now, servers }: TimeWorld): ReadonlyArray<string> => [
  `real time ${now}${age === null ? "" : `, the key's age is ${age}, of which ${excused} is excused`}`,
  `s${leader} leads group 1`,
  ...last.map((state, n) => `the log of group ${n + 1}: ${summaryText(state)}`),
  ...servers.flatMap(({ backlog, elapsed, state }, n) => [
    `s${n + 1} reads ${state.time + elapsed}, and has applied: ${summaryText(state)}`,
    ...backlog.map(({ state, term }, k) => `s${n + 1} has yet to apply (${k + 1}, term ${term}): ${summaryText(state)}`)
  ]),
  ...chunk === null ? [] : [`the last chunk is in flight: ${canonical(chunk)}`],
  ...missed ? ["a client may have seen the key gone"] : []
]

export const logTimeLayer = (spec: LogTimeSpec): Layer<TimeWorld, never, null> =>
  oneActorLayer({ model: timeModel(spec), sometimes, module: timeModule(spec), worldOf, linesOf })
