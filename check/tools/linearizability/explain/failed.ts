// A value that was seen though its write had failed: the write isn't in the part, but who reads an explanation looks for it.
import { FAILED } from "../history/History.ts"
import type { History } from "../history/History.ts"

/** The failed operation that would have made what the one in row `row` saw, where none of `rows` did. */
export const failedMaker = (history: History, rows: Int32Array, row: number): number | undefined => {
  const { keys, length, outputs, returns, texts, values } = history
  const seen = outputs[row]!
  const text = texts.text(seen)
  // Null, true and false are no values that somebody has made.
  if (/^[ntf]/.test(text)) return undefined
  /** Also as the second of a compare-and-set. */
  const makes = (i: number): boolean => i !== row && (values[i] === seen || texts.text(values[i]!).endsWith(`,${text}]`))
  if (rows.some(makes)) return undefined
  for (let i = 0; i < length; i++) if (returns[i] === FAILED && keys[i] === keys[row] && makes(i)) return i
  return undefined
}
