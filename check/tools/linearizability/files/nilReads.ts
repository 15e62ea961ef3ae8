// The meanings of an answer of nil: an absent object, or an answer that nobody knows.
import { isAnswered, UNKNOWN } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"

const EMPTY: ReadonlyArray<Json> = [[], {}]

const answersNil = (history: History, row: number): boolean => history.outputs[row] === 0 && isAnswered(history, row)

const reads = (count: number): string => (count === 1 ? "a read" : `${count} reads`)

const isRead = (op: string): boolean => op === "read" || op === "get"

export const hasNilRead = (history: History): boolean => {
  const areReads = history.opNames.map(isRead)
  return history.ops.some((op, row) => areReads[op]! && answersNil(history, row))
}

interface Absent {
  readonly output: Json
  readonly words: string
}

/** What `op` returns for an absent object, if the model has another output for that than null. */
const absentOf = ({ init, name, operations = {} }: Model, op: string): Absent | undefined => {
  const shape = Object.hasOwn(operations, op) ? operations[op]?.output : undefined
  if (shape === undefined || shape.accepts(null)) return undefined
  // Go writes an empty list or map as nil.
  const empty = EMPTY.find((output) => shape.accepts(output))
  if (empty !== undefined) return { output: empty, words: "the empty collection" }
  if (!isRead(op)) return undefined
  if (name === "versioned") return { output: [null, null], words: "an absent key" }
  // Many stores create a counter at its first add.
  return init === 0 && shape.accepts(0) ? { output: 0, words: "0" } : undefined
}

/** Replaces nil by the model's own output for an absent object, and returns notes. */
export const takeNilForAbsent = (history: History, model: Model): ReadonlyArray<string> => {
  const { length, opNames, ops, outputs, texts } = history
  const absents = opNames.map((op) => absentOf(model, op))
  if (absents.every((absent) => absent === undefined)) return []
  const counts = new Map<string, number>()
  for (let row = 0; row < length; row++) {
    const absent = absents[ops[row]!]
    if (absent === undefined || !answersNil(history, row)) continue
    outputs[row] = texts.of(absent.output)
    counts.set(absent.words, (counts.get(absent.words) ?? 0) + 1)
  }
  return [...counts].map(([words, count]) => `${reads(count)} of nil ${count === 1 ? "is" : "are"} taken for ${words}`)
}

/** Makes the outcome of each read of nil unknown, as Knossos does. Returns the rows of these reads, and a note. */
export const takeNilForAnything = (
  history: History
): { readonly rows: ReadonlyArray<number>; readonly notes: ReadonlyArray<string> } => {
  const { length, opNames, ops, returns } = history
  const areReads = opNames.map(isRead)
  const rows: Array<number> = []
  for (let row = 0; row < length; row++) {
    if (!areReads[ops[row]!] || !answersNil(history, row)) continue
    returns[row] = UNKNOWN
    rows.push(row)
  }
  const note = `${reads(rows.length)} of nil may have read anything; --nil absent says that nothing was there`
  return { rows, notes: rows.length === 0 ? [] : [note] }
}
