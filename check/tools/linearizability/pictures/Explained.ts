/** Explanations as data for other programs. */
import type { History, Operation } from "../history/History.ts"
import type { Explanation } from "../history/Result.ts"
import type { Json } from "../history/Texts.ts"
import { noteOf } from "./Words.ts"

/** Rows of the operations that an explanation speaks of, but for the orders; ascending. */
export const rowsExplained = ({ blocked, context, core, prefixes }: Explanation): ReadonlyArray<number> =>
  [...new Set([...core, ...context, blocked, ...prefixes.flatMap(({ next }) => next.map(({ row }) => row))])].sort((a, b) => a - b)

/**
 * An explanation, and those operations by row. `line` is absent where the history was read from no file. `client` is
 * the client as the file names it, and `process` repeats a name that is not the client's number.
 */
export interface Explained extends Explanation {
  readonly operations: Readonly<Record<number, Omit<Operation, "client"> & { readonly client: string | number; readonly process?: string | number; readonly line?: number; readonly note?: Json }>>
}

export const explained = (history: History, explanation: Explanation): Explained => ({
  ...explanation,
  operations: Object.fromEntries(rowsExplained(explanation).map((row) => {
    const line = history.lines[row]!
    const process = history.clientNames.get(history.clients[row]!)
    const note = noteOf(history, row)
    const source = { ...(line === 0 ? {} : { line }), ...(process === undefined ? {} : { process }), ...(note === undefined ? {} : { note }) }
    return [row, { ...history.operation(row), client: history.clientName(history.clients[row]!), ...source }]
  }))
})
