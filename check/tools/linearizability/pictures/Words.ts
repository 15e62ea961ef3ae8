/** What explanations and pictures of histories say alike. */
import { describeOperation } from "../history/describe.ts"
import { APPLIED, FAILED, isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"

/** How the operation in row `i` ended: `applied` means that it took effect at some time, but its return is unknown. */
export const outcomeOf = (history: History, i: number): "returned" | "unknown" | "applied" | "failed" => {
  const returned = history.returns[i]!
  return returned === FAILED ? "failed" : isAnswered(history, i) ? "returned" : returned === APPLIED ? "applied" : "unknown"
}

/** The operation in row `i` in few words. */
export const operationWords = (history: History, i: number, model: Model): string =>
  describeOperation(model, history.operation(i))
