/** Counterexamples of three servers to the obligations that the solver has not proved. */
import type { Solver } from "../logic/Solver.ts"
import type { Obligation, Source, Sources } from "../obligations/index.ts"
import type { Counterexample } from "./Counterexample.ts"
import { explainAbstract } from "./explainAbstract.ts"
import { explainRules } from "./explainRules.ts"

export type { Counterexample, RunCounterexample, StateCounterexample } from "./Counterexample.ts"
export { counterexampleText } from "./counterexampleText.ts"
export { explainRules }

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
