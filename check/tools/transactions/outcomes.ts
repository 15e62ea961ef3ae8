// Counts the transactions of a history by outcome.
import type { Outcomes } from "../linearizability/history/outcomes.ts"
import { ABORTED, COMMITTED } from "./Transactions.ts"
import type { Transactions } from "./Transactions.ts"

export const transactionOutcomes = ({ length, outcomes }: Transactions): Outcomes => {
  let [succeeded, failed] = [0, 0]
  for (let t = 0; t < length; t++) {
    if (outcomes.at(t) === COMMITTED) succeeded++
    else if (outcomes.at(t) === ABORTED) failed++
  }
  return { succeeded, failed, unknown: length - succeeded - failed }
}
