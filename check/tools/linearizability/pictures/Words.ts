/** What explanations and pictures of histories say alike. */
import { parseJson } from "../files/formats/json.ts"
import { describeOperation } from "../history/describe.ts"
import { APPLIED, FAILED, isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"

/** How the operation in row `i` ended: `applied` means that it took effect at some time, but its return is unknown. */
export const outcomeOf = (history: History, i: number): "returned" | "unknown" | "applied" | "failed" => {
  const returned = history.returns[i]!
  return returned === FAILED ? "failed" : isAnswered(history, i) ? "returned" : returned === APPLIED ? "applied" : "unknown"
}

/** The operation in row `i` in few words. */
export const operationWords = (history: History, i: number, model: Model): string =>
  describeOperation(model, history.operation(i))

/** The `note` of the operation in row `i`, if it has one. Go writes "" for a string that is not set. */
export const noteOf = (history: History, i: number): Json | undefined => {
  const text = history.notes.text(i)
  return text === undefined || text === '""' ? undefined : parseJson(text) as Json
}
