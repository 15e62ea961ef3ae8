/** Whether a run has reached the goal of a challenge. A goal is one condition, or several that `and` joins. */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import { goals } from "../../search/goals.ts"
import type { Goal } from "../../search/Search.ts"
import type { Engine } from "../cluster/Engine.ts"
import { deadEnds } from "./deadEnds.ts"
import type { Route } from "./routes.ts"
import { runConditions } from "./runConditions.ts"

const conditionsOf = (goal: string): ReadonlyArray<string> => goal.split(" and ")

/** The property that a condition asks to violate. */
const propertyOf = (condition: string): string | undefined => /^violates (\w+)$/.exec(condition)?.[1]

/** The goal's first condition, if the model checker can search for it. The other conditions may fail where it holds. */
export const searchTarget = (goal: string): Goal | undefined => {
  const first = conditionsOf(goal)[0]!
  const violates = propertyOf(first)
  return violates !== undefined ? { violates } : first in goals ? { reaches: first } : undefined
}

/** Whether all conditions of the goal hold at this moment. */
export const isReached = (goal: string, m: Moment, engine: Engine): boolean =>
  conditionsOf(goal).every((condition) => {
    const property = propertyOf(condition)
    if (property !== undefined) return m.violated.includes(property)
    if (m.kind !== "raft") return false
    return goals[condition]?.([...m.servers.values()], [...m.down]) ?? runConditions[condition]!(m, engine)
  })

/** Why no further step can reach the goal; `undefined` if no condition is known to be out of reach. */
export const whyUnreachable = (goal: string, m: Moment, engine: Engine): string | undefined =>
  conditionsOf(goal).flatMap((condition) => deadEnds[condition] ?? [])
    .find(([holds]) => m.kind === "raft" && holds(m, engine))?.[1]

/** Whether the run to `moment` passes through the challenge's start, and reaches the goal after it. */
export const isSolved = (goal: string, moment: Moment, start: Route, engine: Engine): boolean => {
  const moments = engine.pathTo(moment).slice(1)
  return start.every((line, n) => moments[n]?.line === line)
    && moments.slice(start.length).some((m) => isReached(goal, m, engine))
}
