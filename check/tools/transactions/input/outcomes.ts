// The outcomes of the transactions of a history.
import type { Outcomes } from "../../linearizability/history/outcomes.ts"
import { ABORTED, COMMITTED, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

export const transactionOutcomes = ({ length, outcomes }: Transactions): Outcomes => {
  let [succeeded, failed] = [0, 0]
  for (let t = 0; t < length; t++) {
    if (outcomes.at(t) === COMMITTED) succeeded++
    else if (outcomes.at(t) === ABORTED) failed++
  }
  return { succeeded, failed, unknown: length - succeeded - failed }
}

/** Did a committed transaction write, or read anything but an initial value? */
export const hasUpdate = (history: Transactions): boolean => {
  const { initial, keys, kinds, length, outcomes, starts, values, versions, workload } = history
  for (let t = 0; t < length; t++) {
    if (outcomes.at(t) !== COMMITTED) continue
    for (let i = starts.at(t); i < history.endOf(t); i++) {
      if (kinds.at(i) === WRITE) return true
      const read = values.at(i)
      if (read !== initial && (workload !== "append" || read !== versions.initial(keys.at(i)))) return true
    }
  }
  return false
}
