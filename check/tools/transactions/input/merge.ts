// Puts transactions that were added out of order into the order of their calls.
import { OPEN } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/**
 * Before, calls and returns are positions in `clocks`; afterwards they count the events from 1, in the order of their
 * times. At equal times calls come first, since intervals are closed. Returns the new row of each transaction.
 */
export const mergeByTime = (history: Transactions, clocks: ReadonlyArray<number>): Int32Array => {
  const { calls, keys, kinds, length, lines, outcomes, processes, returns, starts, timestamps, values } = history
  const isCall = new Uint8Array(clocks.length)
  for (let t = 0; t < length; t++) isCall[calls.at(t)] = 1
  const events = Array.from(clocks.keys()).sort((a, b) => clocks[a]! - clocks[b]! || isCall[b]! - isCall[a]! || a - b)
  const ranks = inverse(events)
  for (let t = 0; t < length; t++) {
    calls.set(t, ranks[calls.at(t)]!)
    returns.set(t, outcomes.at(t) === OPEN ? calls.at(t) : ranks[returns.at(t)]!)
  }

  const order = Array.from({ length }, (_, t) => t).sort((a, b) => calls.at(a) - calls.at(b))
  const operations: Array<number> = []
  const firsts = order.map((t) => {
    const first = operations.length
    for (let i = starts.at(t); i < history.endOf(t); i++) operations.push(i)
    return first
  })
  starts.whole().set(firsts)
  for (const column of [kinds, keys, values]) permute(column.whole(), operations)
  for (const column of [processes, calls, returns, lines, outcomes]) permute(column.whole(), order)
  for (const column of timestamps === undefined ? [] : [timestamps.starts, timestamps.commits]) permute(column, order)
  return inverse(order)
}

const permute = (column: Int32Array, order: ReadonlyArray<number>): void => column.set(order.map((i) => column[i]!))

const inverse = (order: ReadonlyArray<number>): Int32Array => {
  const places = new Int32Array(order.length)
  for (const [place, i] of order.entries()) places[i] = place
  return places
}
