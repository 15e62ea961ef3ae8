// The candidates for the initial value of the registers.
import type { Json } from "../../linearizability/history/Texts.ts"
import { COMMITTED, INITIAL, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/**
 * The values that were read from a register before a write to it had returned, and that no transaction writes. None, if
 * nil is among them.
 */
export const earlyReads = (history: Transactions): ReadonlyArray<Json> => {
  const { calls, keyCount, keys, kinds, length, outcomes, returns, starts, values, workload } = history
  if (workload !== "register") return []
  const written = new Float64Array(keyCount).fill(Infinity)
  const seen: Array<number> = []
  for (let t = 0; t < length; t++) {
    if (outcomes.at(t) !== COMMITTED) continue
    for (let i = starts.at(t); i < history.endOf(t); i++) {
      const key = keys.at(i)
      if (kinds.at(i) === WRITE) written[key] = Math.min(written[key]!, returns.at(t))
      else if (calls.at(t) <= written[key]! && values.at(i) !== UNREAD) seen.push(values.at(i))
    }
  }
  if (seen.includes(INITIAL)) return []
  const unwritten = new Set(seen)
  for (let t = 0; t < length; t++) {
    for (let i = starts.at(t); i < history.endOf(t); i++) if (kinds.at(i) === WRITE) unwritten.delete(values.at(i))
  }
  return seen.filter((value) => unwritten.has(value)).map((value) => history.valueOf(value))
}
