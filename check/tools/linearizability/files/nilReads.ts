// The meanings of an answer of nil: the empty collection, or an answer that nobody knows.
import { APPLIED, FAILED, UNKNOWN } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"

const EMPTY: ReadonlyArray<Json> = [[], {}]

const answersNil = ({ outputs, returns }: History, row: number): boolean =>
  outputs[row] === 0 && returns[row]! < APPLIED && returns[row] !== FAILED

const reads = (count: number): string => (count === 1 ? "a read" : `${count} reads`)

/** Go writes an empty list or map as nil. Replaces nil where the model expects a collection, and returns a note. */
export const takeNilForEmpty = (history: History, { operations = {} }: Model): ReadonlyArray<string> => {
  const { length, opNames, ops, outputs, texts } = history
  const empties = opNames.map((op) => {
    const shape = Object.hasOwn(operations, op) ? operations[op]?.output : undefined
    return shape === undefined || shape.accepts(null) ? undefined : EMPTY.find((empty) => shape.accepts(empty))
  })
  if (empties.every((empty) => empty === undefined)) return []
  let count = 0
  for (let row = 0; row < length; row++) {
    const empty = empties[ops[row]!]
    if (empty === undefined || !answersNil(history, row)) continue
    outputs[row] = texts.of(empty)
    count++
  }
  return count === 0 ? [] : [`${reads(count)} of nil ${count === 1 ? "is" : "are"} taken for the empty collection`]
}

/** Makes the outcome of each read of nil unknown, as Knossos does. Returns the rows of these reads, and a note. */
export const takeNilForAnything = (
  history: History
): { readonly rows: ReadonlyArray<number>; readonly notes: ReadonlyArray<string> } => {
  const { length, opNames, ops, returns } = history
  const isRead = opNames.map((op) => op === "read" || op === "get")
  const rows: Array<number> = []
  for (let row = 0; row < length; row++) {
    if (!isRead[ops[row]!] || !answersNil(history, row)) continue
    returns[row] = UNKNOWN
    rows.push(row)
  }
  const note = `${reads(rows.length)} of nil may have read anything; --nil absent says that nothing was there`
  return { rows, notes: rows.length === 0 ? [] : [note] }
}
