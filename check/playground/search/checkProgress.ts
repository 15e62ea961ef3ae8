/** The check of `lockstep explore --liveness`, with its result in a student's words. */
import { exploreLiveness, livenessViolations, promisesProgress } from "../../models/families/exploreLiveness.ts"
import type { Endless } from "../../models/families/exploreLiveness.ts"
import { fromEndless } from "../../models/compare/FromEndless.ts"
import { ScenarioError } from "../../models/scenarios/runner/Stepper.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import type { OfferedModel } from "../Data.ts"
import type { Exploration } from "./Search.ts"

const losses: Readonly<Record<string, string>> = {
  EventuallyLeader: "no leader that all servers follow",
  EventuallyCommits: "no leader that commits and applies its whole log",
  EventuallyCaughtUp: "a follower that does not catch up",
  EventuallyChanged: "a membership change that does not end",
  WithinHorizon: "elections that do not end"
}

export const progressOf = (spec: OfferedModel): NonNullable<Exploration["progress"]> =>
  spec.layer !== "raft"
    ? "not defined"
    : spec.isForBug
    ? "not checked"
    : promisesProgress(spec)
    ? "required"
    : "not promised"

/** The verdict stands even if the stepper cannot replay the run. */
const scenarioOf = (spec: RaftSpec, endless: Endless): string | undefined => {
  try {
    return fromEndless(spec, endless).text
  } catch (error) {
    if (error instanceof ScenarioError) return undefined
    throw error
  }
}

/** The exploration after the check. */
export const checkProgress = async (spec: RaftSpec, exploration: Exploration): Promise<Exploration> => {
  const result = await exploreLiveness(spec)
  const { findings, status } = exploration
  const [first] = result.violations
  if (first !== undefined) {
    const names = result.violations.map(({ name }) => name).join(", ")
    const finding = `Even on a stable network, a run can go on for ever with ${losses[first.name]}. Violated: ${names}.`
    return { ...exploration, status: "no progress", findings: [...findings, finding], endless: scenarioOf(spec, first) }
  }
  if (status !== "waiting") return exploration
  if (livenessViolations(result).length === 0) return { ...exploration, status: "complete" }
  return result.complete
    ? { ...exploration, status: "unreached", findings: ["The model never reaches a state that needs progress."] }
    : { ...exploration, status: "memory limit", findings: ["The check of progress has too many states."] }
}
