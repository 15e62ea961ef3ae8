// The two halves of a check: decide each object, and make the result. Only the second needs the code that explains,
// which takes longer to load than a small history takes to check.
import type { explainAll } from "../explain/explainAll.ts"
import { History } from "../history/History.ts"
import type { Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { objectsIn } from "../history/parts.ts"
import type { Budget } from "../history/Procedure.ts"
import { worst } from "../history/Result.ts"
import type { CheckResult, KeyResult } from "../history/Result.ts"
import { mustServe } from "../models/validateModel.ts"
import type { CheckOptions } from "./check.ts"
import { Checker } from "./Checker.ts"
import type { Decided } from "./Checker.ts"

export interface Decisions {
  readonly checker: Checker
  /** The decision on each object, by its number. */
  readonly decided: ReadonlyArray<Decided>
  /** The budget of the explanations, if any are wanted. */
  readonly budget: Budget | undefined
}

export const decideObjects = (
  history: History | ReadonlyArray<Operation>,
  model: Model,
  { explanations = true, memoryBytes = 2 ** 30, timeoutMs = 10_000 }: CheckOptions
): Decisions => {
  const columns = history instanceof History ? history : History.of(history)
  const budget = { deadline: performance.now() + timeoutMs, bytes: memoryBytes }
  mustServe(columns, model, budget)
  const objects = objectsIn(columns, model)
  const checker = new Checker(columns, model, objects)
  return { checker, decided: checker.decide(objects.names.keys(), budget), budget: explanations ? budget : undefined }
}

/** The result for all objects. It has no explanations unless `explain` is given. */
export const conclude = ({ budget, checker, decided }: Decisions, explain?: typeof explainAll): CheckResult => {
  const { names, starts } = checker.objects
  const violations = decided.map((found, object) =>
    "stuck" in found ? (within: Budget) => checker.violationOf(object, found, within) : undefined
  )
  const explanations = budget && explain?.(violations, budget)
  const keys = names.map((key, object): KeyResult => {
    const found = decided[object]!
    const of = { key, operations: starts[object + 1]! - starts[object]! }
    if ("stuck" in found) return { ...of, verdict: "illegal", explanation: explanations?.[object] }
    return "reason" in found ? { ...of, verdict: "unknown", ...found } : { ...of, verdict: "ok", witness: found }
  })
  return { verdict: worst(keys.map(({ verdict }) => verdict)), keys }
}
