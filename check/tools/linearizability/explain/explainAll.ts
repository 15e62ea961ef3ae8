// Explains all illegal objects of one history, which share a time limit and the labels of long values.
import { ValueLabels } from "../../pages/ValueLabels.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Budget, Part, Procedure } from "../history/Procedure.ts"
import { usedLabels, withLabels } from "../history/reportLabels.ts"
import type { Explanation } from "../history/Result.ts"
import { allowanceFor } from "./allowance.ts"
import { findBlocked } from "./blocked.ts"
import type { Refutation } from "./blocked.ts"
import { explain } from "./explain.ts"

/** An object that is not linearizable. */
export interface Violation {
  readonly history: History
  /** The model of the verdict. */
  readonly given: Model
  /** The model of the explanation's searches, which may treat the order of keys differently. */
  readonly model: Model
  readonly procedure: () => Procedure
  /** The object's operations. A call for another object overwrites them. */
  readonly part: () => Part
  readonly refutation: Refutation
}

/** An undecided object uses all the time, so explanations get at least so many milliseconds, even beyond the limit. */
const EXPLANATIONS_MS = 500

/** Both lists have an item for each object, which is `undefined` unless the object is illegal. */
export const explainAll = (
  violations: ReadonlyArray<((budget: Budget) => Violation) | undefined>,
  limits: Budget
): ReadonlyArray<Explanation | undefined> => {
  const budget = { ...limits, deadline: Math.max(limits.deadline, performance.now() + EXPLANATIONS_MS) }
  const count = violations.filter((violation) => violation !== undefined).length
  // Every object's blocked operation is found before any object's core, in case the time runs out.
  const explainers = violations.map((violation) => violation && explainerOf(violation(budget), count, budget))
  const labels = new ValueLabels()
  return explainers.map((explainer) => {
    if (explainer === undefined) return undefined
    const explanation = withLabels(labels, explainer)
    usedLabels.set(explanation, labels)
    return explanation
  })
}

/** Finds the blocked operation, and returns a function that completes the explanation. */
const explainerOf = (violation: Violation, illegalObjects: number, budget: Budget): () => Explanation => {
  const { given, history, model, procedure, refutation } = violation
  const part = violation.part()
  const allowance = allowanceFor(given, part, refutation.work, illegalObjects)
  const blocked = findBlocked(model, procedure(), part, refutation, allowance, budget)
  return () => explain(history, model, procedure(), violation.part(), blocked, allowance, budget)
}
