// Goal: the replay finds a serial order exactly if one exists. Method: small random histories, compared with brute
// force.
import { expect, test } from "vitest"
import { faultsIn } from "../../../../../check/tools/transactions/graph/readAnomalies.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { place } from "../../../../../check/tools/transactions/graph/Placement.ts"
import type { Placement } from "../../../../../check/tools/transactions/graph/Placement.ts"
import { replay } from "../../../../../check/tools/transactions/graph/replay.ts"
import type { Transaction } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { randomTransactions } from "../../../../../check/runs/histories/transactions/randomTransactions.ts"

const placed = (transactions: ReadonlyArray<Transaction>) =>
  place(transactionsOf(transactions), new Deadline(Infinity)) as Placement

test.each<["append" | "register", Level, (placement: Placement) => ReturnType<typeof replay>]>([
  ["append", "strict-serializable", (placement) => replay(placement, "all")],
  ["register", "strict-serializable", (placement) => replay(placement, "all")],
  ["append", "serializable", (placement) => replay(placement, "none")],
  ["register", "serializable", (placement) => replay(placement, "none")]
])(
  "%s, %s: the replay finds an order exactly if brute force does",
  (workload, level, rerun) => {
    const random = new Random(4)
    const found = { yes: 0, no: 0 }
    for (let n = 0; n < 1_000; n++) {
      const transactions = randomTransactions(random, workload, 3 + random.below(4))
      const placement = placed(transactions)
      if (faultsIn(placement).length > 0) continue
      const isFound = rerun(placement) === "ok"
      if (isFound !== holds(level, transactions))
        throw new Error(
          `${isFound ? "found an" : "found no"} order: ${JSON.stringify(transactions)}`
        )
      found[isFound ? "yes" : "no"]++
    }
    expect(Math.min(found.yes, found.no)).toBeGreaterThan(30)
  }
)
