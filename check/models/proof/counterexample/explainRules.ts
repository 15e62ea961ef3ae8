/** A counterexample to the obligations of the rules: a run of three servers, found by evaluation without a solver. */
import type { Source, Sources } from "../obligations/index.ts"
import type { RunCounterexample } from "./Counterexample.ts"
import { describeRun } from "./describeRun.ts"
import { findRun, maxRuns } from "./findRun.ts"
import { subjectOf } from "./subjectOf.ts"

/** `undefined` if the link explains every step of `runs` random runs, which proves nothing. */
export const explainRules = async (
  sources: Sources,
  source: Source,
  signal?: AbortSignal,
  runs: number = maxRuns
): Promise<RunCounterexample | undefined> => {
  const run = await findRun(subjectOf(sources, source), runs, signal)
  return run && describeRun(run, run.falsehood!)
}
