/** Explanations as data for other programs. */
import type { History, Operation } from "../history/History.ts"
import type { Explanation } from "../history/Result.ts"

/** Rows of the operations that an explanation speaks of, but for the orders; ascending. */
export const rowsExplained = ({ blocked, context, core, prefixes }: Explanation): ReadonlyArray<number> =>
  [...new Set([...core, ...context, blocked, ...prefixes.flatMap(({ next }) => next.map(({ row }) => row))])].sort((a, b) => a - b)

/**
 * An explanation, and those operations by row. `line` is absent where the history was read from no file. `process` is
 * the file's name for the client, if that is not its number.
 */
export interface Explained extends Explanation {
  readonly operations: Readonly<Record<number, Operation & { readonly line?: number; readonly process?: string | number }>>
}

export const explained = (history: History, explanation: Explanation): Explained => ({
  ...explanation,
  operations: Object.fromEntries(rowsExplained(explanation).map((row) => {
    const line = history.lines[row]!
    const process = history.clientNames.get(history.clients[row]!)
    const source = { ...(line === 0 ? {} : { line }), ...(process === undefined ? {} : { process }) }
    return [row, { ...history.operation(row), ...source }]
  }))
})
