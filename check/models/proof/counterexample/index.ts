/** Counterexamples of three servers to the obligations that the solver has not proved. */
import type { Solver } from "../logic/Solver.ts"
import type { Obligation, Source, Sources } from "../obligations/index.ts"
import type { Counterexample, RunCounterexample } from "./Counterexample.ts"
import { describeRun } from "./describeRun.ts"
import { explainAbstract } from "./explainAbstract.ts"
import { findRun, maxRuns } from "./findRun.ts"
import { subjectOf } from "./subjectOf.ts"

export type { Counterexample, RunCounterexample, StateCounterexample } from "./Counterexample.ts"
export { counterexampleText } from "./counterexampleText.ts"

/**
 * A counterexample to the obligations of the rules: a run of three servers, found by evaluation without a solver.
 * `undefined` if the link explains every step of `runs` random runs, which proves nothing.
 */
export const explainRules = async (
  sources: Sources,
  source: Source,
  signal?: AbortSignal,
  runs: number = maxRuns
): Promise<RunCounterexample | undefined> => {
  const run = await findRun(subjectOf(sources, source), runs, signal)
  return run && describeRun(run, run.falsehood!)
}

/**
 * `undefined` if the bounded search finds nothing: the obligation may still be false. A run refutes the obligation in its
 * `refutes`, which need not be `failed`, because one broken operator breaks the obligations of several rules.
 */
export const explain = (
  sources: Sources,
  source: Source,
  failed: Obligation,
  solver: Solver,
  signal?: AbortSignal
): Promise<Counterexample | undefined> =>
  /^(action|lemma) /.test(failed.name)
    ? explainAbstract(sources, failed, solver, signal)
    : explainRules(sources, source, signal)
