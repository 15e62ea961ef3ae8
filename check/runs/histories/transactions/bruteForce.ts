/**
 * A brute-force checker for the state-based definitions of isolation levels (Crooks, Pu, Alvisi & Clement 2017).
 * Transactions are ordered, and each produces a state from the previous state. An isolation level defines the states
 * from which a transaction may read. `visibility.ts` has the levels between read committed and snapshot isolation.
 */
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Level } from "../../../tools/transactions/history/levels.ts"
import type { Transaction } from "../../../tools/transactions/input/Transaction.ts"
import { hasCommitOrder } from "./visibility.ts"
import type { Precedes } from "./visibility.ts"

/** By object, what it has; a list as the text of its elements. */
type State = ReadonlyMap<string, string>

/** A transaction in the row, with the state that it leaves. */
interface Commit {
  readonly transaction?: Transaction
  readonly state: State
}

/** At equal times, the transactions of one client have the order of the list. */
const orderAt = (level: Level, list: ReadonlyArray<Transaction>): Precedes => (x, y) => {
  if (x.return === null || x.return > y.call || !/^(?:strict|strong)-/.test(level)) return false
  if (x.client === y.client) return x.call < y.call || list.indexOf(x) < list.indexOf(y)
  return x.return < y.call && !level.startsWith("strong-session-")
}

/** Whether the level allows some order of the committed transactions and a subset of those with unknown outcome. */
export const holds = (level: Level, transactions: ReadonlyArray<Transaction>, init: Json = null): boolean => {
  if (level === "causal") return holds("strong-session-causal", transactions, init)
  const committed = transactions.filter((x) => x.aborted !== true)
  const precedes = orderAt(level, transactions)
  if (/atomic|causal/.test(level)) return hasCommitOrder(level, transactions, precedes, init)
  const isDirty = level.endsWith("read-uncommitted")
  const from = (rest: ReadonlyArray<Transaction>, row: ReadonlyArray<Commit>): boolean => {
    const { state } = row.at(-1)!
    if (rest.every((x) => x.return === null)) return !isDirty || readsDirtily(transactions, state, init)
    return rest.some((x) => {
      if (isDirty && x.return === null) return false
      if (rest.some((y) => precedes(y, x)) || !(isDirty || isAllowed(level, x, row, precedes))) return false
      return from(rest.filter((y) => y !== x), [...row, { transaction: x, state: run(x, state) }])
    })
  }
  const keys = transactions.flatMap(({ operations }) => operations.map(([, key]) => String(key)))
  return from(committed, [{ state: new Map(init === null ? [] : keys.map((key) => [key, String(init)])) }])
}

const isAllowed = (level: Level, x: Transaction, row: ReadonlyArray<Commit>, precedes: Precedes): boolean => {
  const parent = row.at(-1)!.state
  if (x.return === null) return true
  if (level.endsWith("read-committed")) return reads(x, row.map(({ state }) => state), parent)
  if (!level.endsWith("snapshot-isolation")) return reads(x, [parent], parent)
  const mustBeSeen = ({ transaction: y }: Commit): boolean =>
    precedes(y!, x) || writtenBy(y!).some((key) => writtenBy(x).includes(key))
  return row.some(({ state }, n) => !row.slice(n + 1).some(mustBeSeen) && reads(x, [state], state))
}

const writtenBy = ({ operations }: Transaction): ReadonlyArray<string> =>
  operations.flatMap(([name, key]) => (name === "r" ? [] : [String(key)]))

/**
 * Read uncommitted. A register may be read as any value that was written to it. A list that is read is a prefix of the
 * final one, apart from elements of transactions that may not have committed. One append puts its element in once.
 */
const readsDirtily = (transactions: ReadonlyArray<Transaction>, last: State, init: Json): boolean => {
  const isCommitted = (x: Transaction): boolean => x.return !== null && x.aborted !== true
  const writers = (key: Json, value: Json): ReadonlyArray<Transaction> =>
    transactions.flatMap((x) => x.operations.flatMap(([f, k, v]) => (f !== "r" && k === key && v === value ? [x] : [])))
  const isPrefix = (key: Json, [first, ...more]: ReadonlyArray<Json>, final: ReadonlyArray<string>): boolean => {
    if (first === undefined) return true
    if (writers(key, first).length === 1 && more.includes(first)) return false
    if (String(first) === final[0] && isPrefix(key, more, final.slice(1))) return true
    return !writers(key, first).every(isCommitted) && isPrefix(key, more, final)
  }
  return transactions.filter(isCommitted).flatMap((x) => x.operations).every(([name, key, value]) => {
    if (name !== "r") return true
    if (Array.isArray(value)) return isPrefix(key, value, last.get(String(key))?.split(" ") ?? [])
    return value === init || writers(key, value).length > 0
  })
}

/** Does each read see one of the states, or, once the transaction has written the object, what it made of `parent`? */
const reads = (x: Transaction, states: ReadonlyArray<State>, parent: State): boolean => {
  let own = parent
  const written = new Set<string>()
  for (const operation of x.operations) {
    const [name, key, value] = operation
    const object = String(key)
    if (name === "r") {
      const seen = Array.isArray(value) ? value.join(" ") : value === null ? "" : String(value)
      if (!(written.has(object) ? [own] : states).some((state) => (state.get(object) ?? "") === seen)) return false
    } else {
      written.add(object)
      own = run({ ...x, operations: [operation] }, own)
    }
  }
  return true
}

const run = ({ operations }: Transaction, state: State): State => {
  const next = new Map(state)
  for (const [name, key, value] of operations) {
    const before = next.get(String(key))
    if (name === "w") next.set(String(key), String(value))
    else if (name === "append")
      next.set(String(key), before === undefined ? String(value) : `${before} ${String(value)}`)
  }
  return next
}
