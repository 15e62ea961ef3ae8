/** The explorer's model of expiry in real time, and its states as text. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { actions, InitWorld, properties, sometimes } from "../kv/LogTime.ts"
import type { Summary, TimeWorld } from "../kv/LogTime.ts"
import { edgeLabel } from "../table/Module.ts"
import { mustReach } from "../table/mustReach.ts"
import type { LogTimeSpec } from "../table/Table.ts"

export const timeModel = (spec: LogTimeSpec): Model<TimeWorld, never, null> => ({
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

const summaryText = ({ ahead, expiry, has, shardTime, time }: Summary): string => {
  const shard = `the shard is at ${shardTime}, ${ahead} ahead, ${expiry === null ? "empty" : `its key lasts until ${expiry}`}`
  return has ? `time ${time}, ${shard}` : `time ${time}`
}

export const timeLines = ({ age, chunk, excused, last, leader, missed, now, servers }: TimeWorld): ReadonlyArray<string> => [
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
