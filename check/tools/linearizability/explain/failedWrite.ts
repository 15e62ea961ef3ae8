// Finds the failed write whose value was read. That write is not in the explained part of the history, but a reader
// of the explanation looks for it.
import { FAILED } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { numberObjects } from "../history/parts.ts"

interface Failures {
  readonly partition: Model["partition"]
  /** The object of each row. */
  readonly numbers: Int32Array
  readonly byObject: ReadonlyMap<number, ReadonlyArray<number>>
}

/** The report on each illegal object needs its failed operations, so one pass over the history finds them for all. */
const failures = new WeakMap<History, Failures>()

/** The rows of the failed operations on the object of row `row`. */
export const failedBeside = (history: History, model: Model, row: number): ReadonlyArray<number> => {
  let known = failures.get(history)
  if (known === undefined || known.partition !== model.partition) {
    const { numbers } = numberObjects(history, model)
    const failed = history.returns.keys().filter((i) => history.returns[i] === FAILED)
    known = { partition: model.partition, numbers, byObject: Map.groupBy(failed, (i) => numbers[i]!) }
    failures.set(history, known)
  }
  return known.byObject.get(known.numbers[row]!) ?? []
}

/** The failed operation that writes the value seen in row `row`, if none of `rows` can have produced it. */
export const failedWriter = (history: History, model: Model, rows: Int32Array, row: number): number | undefined => {
  const { calls, keys, outputs, returns, texts, values } = history
  const seen = outputs[row]!
  const text = texts.text(seen)
  // Null, true and false are no values that somebody has made.
  if (/^[ntf]/.test(text)) return undefined
  /** Also as the second of a compare-and-set. */
  const makes = (i: number): boolean =>
    i !== row && (values[i] === seen || texts.text(values[i]!).endsWith(`,${text}]`))
  if (rows.some((i) => calls[i]! <= returns[row]! && makes(i))) return undefined
  return failedBeside(history, model, row).find((i) => keys[i] === keys[row] && makes(i))
}
