/** The models of spec/LogTime.tla: expiry in real time. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { actions, InitWorld, properties, sometimes } from "../kv/LogTime.ts"
import type { Summary, TimeWorld } from "../kv/LogTime.ts"
import { toTla } from "../table/Encode.ts"
import type { LogTimeSpec } from "../table/Table.ts"
import { budget, restarts } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family } from "./Family.ts"

const summaryText = ({ ahead, expiry, has, shardTime, time }: Summary): string => {
  const key = expiry === null ? "empty" : `its key lasts until ${expiry}`
  return has ? `time ${time}, the shard is at ${shardTime}, ${ahead} ahead, ${key}` : `time ${time}`
}

const lines = ({ age, chunk, excused, last, leader, missed, now, servers }: TimeWorld): ReadonlyArray<string> => [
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

export const logTime: Family<LogTimeSpec, TimeWorld> = {
  bounds: {
    writes: budget("writes", "log entries besides the one that sets a key's TTL"),
    restarts: budget("restarts", restarts)
  },
  define: (spec) => ({
    actor: "cluster",
    init: InitWorld,
    left: spec.left,
    moves: actions.flatMap((action) =>
      action.of.map((by) => ({ ...action, by, next: (w) => action.outcomes(spec, w, by) }))
    ),
    properties: properties(spec),
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "LogTime, TLC",
        constants: {
          Nil: "Nil",
          TTL: spec.ttl,
          Rates: `{${spec.rates.join(", ")}}`,
          Period: spec.period,
          Lag: spec.lag,
          Horizon: spec.horizon
        },
        defined: { Budgets: toTla(spec.left) }
      }),
    decode: (variables) => fieldsOf(variables, Object.keys(InitWorld)),
    lines
  })
}
