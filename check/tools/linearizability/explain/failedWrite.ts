// Finds the failed write whose value was read. That write is not in the explained part of the history, but a reader
// of the explanation looks for it.
import { FAILED } from "../history/History.ts"
import type { History } from "../history/History.ts"

/** The failed operation that writes the value seen in row `row`, if none of `rows` can have produced it. */
export const failedWriter = (history: History, rows: Int32Array, row: number): number | undefined => {
  const { calls, keys, length, outputs, returns, texts, values } = history
  const seen = outputs[row]!
  const text = texts.text(seen)
  // Null, true and false are no values that somebody has made.
  if (/^[ntf]/.test(text)) return undefined
  /** Also as the second of a compare-and-set. */
  const makes = (i: number): boolean =>
    i !== row && (values[i] === seen || texts.text(values[i]!).endsWith(`,${text}]`))
  if (rows.some((i) => calls[i]! <= returns[row]! && makes(i))) return undefined
  for (let i = 0; i < length; i++) if (returns[i] === FAILED && keys[i] === keys[row] && makes(i)) return i
  return undefined
}
