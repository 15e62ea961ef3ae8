// Goal: an inferred order of two writes holds in every valid order, and inference decides hundreds of blind writers.
// Method: random small histories, decided by brute force; and one of a database with 300 clients.
import { Buffer } from "node:buffer"
import { expect, test } from "vitest"
import { readHistories } from "../../../../../check/tools/linearizability/files/read.ts"
import { arrange } from "../../../../../check/tools/transactions/search/writeOrderSearch.ts"
import { conclude } from "../../../../../check/tools/transactions/graph/versionOrder.ts"
import { cycleIn } from "../../../../../check/tools/transactions/graph/Dependencies.ts"
import type { Rung } from "../../../../../check/tools/transactions/graph/Dependencies.ts"
import { TransactionEvents } from "../../../../../check/tools/transactions/input/events.ts"
import { faultsIn } from "../../../../../check/tools/transactions/graph/readAnomalies.ts"
import { infer } from "../../../../../check/tools/transactions/search/inference.ts"
import { unorderedWritesIn } from "../../../../../check/tools/transactions/search/unorderedWrites.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { place } from "../../../../../check/tools/transactions/graph/Placement.ts"
import type { Placement } from "../../../../../check/tools/transactions/graph/Placement.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import type { Transactions } from "../../../../../check/tools/transactions/history/Transactions.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { randomTransactions } from "../../../../../check/runs/histories/transactions/randomTransactions.ts"
import { generate } from "../generate.ts"

const placed = (history: Transactions) => place(history, new Deadline(Infinity)) as Placement

/** By inference first, and then by search. */
const decide = (placement: Placement, time: Rung["time"], snapshots = false) => {
  const rung: Rung = { reads: true, antidependencies: true, snapshots, time }
  const known = conclude(placement)
  const isCircle = () => cycleIn(placement, known, rung) !== undefined
  if (isCircle()) return { isFound: false, inferred: 0 }
  infer(placement, known, rung)
  return {
    isFound: !isCircle()
      && arrange(placement, known, unorderedWritesIn(placement, known, snapshots), rung).isFound === true,
    inferred: known.earlier.length
  }
}

test.each([["strict-serializable", "all"], ["serializable", "none"], ["snapshot-isolation", "none"]] as const)(
  "%s: nothing wrong is inferred",
  (level, time) => {
    const random = new Random(6)
    const found = { yes: 0, no: 0, inferred: 0 }
    for (let n = 0; n < 1_000; n++) {
      const transactions = randomTransactions(random, "register", 4 + random.below(3))
      const placement = placed(transactionsOf(transactions))
      if (faultsIn(placement).length > 0) continue
      const { inferred, isFound } = decide(placement, time, level === "snapshot-isolation")
      if (isFound !== holds(level, transactions))
        throw new Error(
          `${isFound ? "found an" : "found no"} order: ${JSON.stringify(transactions)}`
        )
      found[isFound ? "yes" : "no"]++
      found.inferred += inferred
    }
    expect(Math.min(found.yes, found.no, found.inferred)).toBeGreaterThan(30)
  }
)

test("the writes of 300 clients to 30 registers are put in order", async () => {
  const events = new TransactionEvents("h")
  const lines = [...generate({ workload: "register", transactions: 1_000, clients: 300, keys: 30, writes: 1_000 })]
  for await (const _ of readHistories([Buffer.from(lines.join("\n"))], { file: "h", transactions: () => events }))
    throw new Error("no transactions")
  const { inferred, isFound } = decide(placed(events.history), "all")
  expect([isFound, inferred > 1_000]).toEqual([true, true])
})
