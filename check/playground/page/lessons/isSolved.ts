/** Whether a run has reached the goal of a challenge. */
import type { Moment, RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import { judge } from "../cluster/verdict.ts"
import type { Rules } from "../engine/Rules.ts"
import { goals } from "../../search/goals.ts"
import type { Route } from "./routes.ts"

type Engine = Pick<Rules["engine"], "historyOf">

/** The property that a goal asks to violate. */
export const propertyOf = (goal: string): string | undefined => /^violates (\w+)$/.exec(goal)?.[1]

/** Whether the run to `moment` passes through the challenge's start, and reaches the goal after it. */
export const isSolved = (goal: string, moment: Moment, start: Route, engine: Engine): boolean => {
  const after: Array<Moment> = []
  for (let at = moment; at.parent !== undefined; at = at.parent) {
    if (at.depth > start.length) after.push(at)
    else if (at.line !== start[at.depth - 1]) return false
  }
  const property = propertyOf(goal)
  if (property !== undefined) return moment.violated.includes(property)
  if (moment.kind !== "raft") return false
  if (goal === "notLinearizable") return judge(engine.historyOf(moment)).verdict === "illegal"
  return (after as Array<RaftMoment>).some(({ down, servers }) => goals[goal]!([...servers.values()], [...down]))
}
