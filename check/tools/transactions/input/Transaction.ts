// The library's types for transactions, and their conversion to a history.
import type { Event } from "../../linearizability/files/formats/events.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import { TransactionEvents } from "./events.ts"
import type { Transactions } from "../history/Transactions.ts"

/**
 * What one operation of a transaction did: `["append", key, element]` to a list, `["w", key, value]` to a register, or
 * `["r", key, answer]`. An object that nobody has written reads as null; of a list the answer is all of it.
 */
export type MicroOperation = readonly ["r" | "append" | "w", Json, Json]

/** A transaction as its client saw it. */
export interface Transaction {
  readonly client: number
  readonly operations: ReadonlyArray<MicroOperation>
  /** On one clock, both ends included. `return: null`: nobody knows whether it was committed, or what it read. */
  readonly call: number
  readonly return: number | null
  /** It had no effect, ever. */
  readonly aborted?: boolean
  /** The database's timestamps of the snapshot and of the commit, if it reports them. */
  readonly startTs?: number | bigint
  readonly commitTs?: number | bigint
}

/** What their clients saw, one event after the other; `n` is the transaction's place. */
export const eventsOf = (
  transactions: Iterable<Transaction>
): ReadonlyArray<{ readonly n: number; readonly event: Event }> => {
  const events = [...transactions].flatMap(
    (x, n): Array<{ readonly time: number; readonly isCall: boolean; readonly n: number; readonly event: Event }> => {
      const timestamps = { startTs: x.startTs?.toString(), commitTs: x.commitTs?.toString() }
      const event = (type: string, value: Json): Event => ({ process: x.client, type, f: "txn", value, ...timestamps })
      const asked = x.operations.map(([name, key, value]) => [name, key, name === "r" ? null : value])
      const end = x.return === null
        ? []
        : [{ time: x.return, isCall: false, n, event: event(x.aborted === true ? "fail" : "ok", x.operations) }]
      return [{ time: x.call, isCall: true, n, event: event("invoke", asked) }, ...end]
    }
  )
  // At equal times both were going on.
  return events.sort((a, b) => a.time - b.time || Number(b.isCall) - Number(a.isCall) || a.n - b.n)
}

/** A history of transactions, whose registers begin with `init`. Throws a TypeError at the first that is none. */
export const transactionsOf = (transactions: Iterable<Transaction>, init: Json = null): Transactions => {
  const reader = new TransactionEvents("history", undefined, init)
  for (const { event, n } of eventsOf(transactions)) {
    const wrong = reader.add(event, n + 1)
    if (wrong !== undefined) throw new TypeError(`transaction ${n}: ${wrong}`)
  }
  reader.end()
  return reader.history
}
