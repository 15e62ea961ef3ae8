// Goal: guesses from real time and timestamps make the search for an order of writes short, and never change a verdict.
// Method: a simulated database with snapshot isolation, under a budget of steps; small histories against brute force.
import { expect, test } from "vitest"
import { arrange } from "../../../../../check/tools/transactions/search/writeOrderSearch.ts"
import { conclude } from "../../../../../check/tools/transactions/graph/versionOrder.ts"
import { rungOf } from "../../../../../check/tools/transactions/decide/Decisions.ts"
import { faultsIn } from "../../../../../check/tools/transactions/graph/readAnomalies.ts"
import { unorderedWritesIn } from "../../../../../check/tools/transactions/search/unorderedWrites.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { placeAgain } from "../../../../../check/tools/transactions/graph/Placement.ts"
import type { Placement } from "../../../../../check/tools/transactions/graph/Placement.ts"
import { replay } from "../../../../../check/tools/transactions/graph/replay.ts"
import { search } from "../../../../../check/tools/transactions/search/search.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import type { MicroOperation, Transaction } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { randomTransactions } from "../../../../../check/runs/histories/transactions/randomTransactions.ts"
import { long } from "../../../../support/long.ts"

const SNAPSHOTS = rungOf("snapshot-isolation")

const placed = (transactions: ReadonlyArray<Transaction>, patience = new Deadline(Infinity)): Placement =>
  placeAgain(transactionsOf(transactions), patience)

/** Transaction `n` commits at time `n`, with about 40 others in flight. Its snapshot may precede its call by `lag`. */
const simulate = (count: number, lag: number): Array<Transaction> => {
  const random = new Random(5)
  const commits = Array.from({ length: 10 }, (): Array<number> => [])
  return Array.from({ length: count }, (_, n): Transaction => {
    const call = n - random.below(40)
    const snapshot = n - random.below(n - call + lag + 1)
    const keys = [...new Set([random.below(10), random.below(10), random.below(10)])]
    const operations = keys.map((key): MicroOperation =>
      random.percent(40) ? ["w", key, n] : ["r", key, commits[key]!.findLast((at) => at < snapshot) ?? null]
    )
    const written = keys.filter((_key, i) => operations[i]![0] === "w").map((key) => commits[key]!)
    const aborted = written.some((times) => (times.at(-1) ?? -Infinity) >= snapshot)
    if (!aborted) { for (const times of written) times.push(n) }
    const stamps = { startTs: 2 * (snapshot + 100), commitTs: 2 * (n + 100) + 1 }
    return { client: n, operations, call, return: n + random.below(40), aborted, ...stamps }
  })
}

const unstamped = (transactions: ReadonlyArray<Transaction>): Array<Transaction> =>
  transactions.map(({ commitTs: _commit, startTs: _start, ...rest }) => rest)

const isArranged = (placement: Placement, steps: number): boolean | undefined => {
  const known = conclude(placement)
  return arrange(placement, known, unorderedWritesIn(placement, known, true), SNAPSHOTS, steps).isFound
}

test.each([0, 30])(
  "snapshots that lag by up to %i commits are put in order in two steps for each transaction",
  (lag) => {
    expect(isArranged(placed(unstamped(simulate(3_000, lag))), 6_000)).toBe(true)
  }
)

test("correct timestamps shorten the search, and get no note", () => {
  const transactions = simulate(2_000, 60)
  expect(isArranged(placed(transactions), 500)).toBe(true)
  expect(isArranged(placed(unstamped(transactions)), 500)).toBeUndefined()
  const { timestampMismatch, verdict } = verifyTransactions(transactions, "snapshot-isolation")
  expect([verdict, timestampMismatch]).toEqual(["ok", undefined])
})

test("an anomaly that only the search finds is shown among its own transactions", () => {
  const late = (n: number, ...operations: Array<MicroOperation>): Transaction => ({
    client: 5_000 + n,
    call: 900,
    return: 910,
    operations
  })
  const fractured = [
    late(0, ["w", "x", 1], ["w", "y", 1]),
    late(1, ["w", "x", 2], ["w", "y", 2]),
    late(2, ["r", "x", 1], ["r", "y", 2])
  ]
  const found = search(placed([...unstamped(simulate(1_000, 0)), ...fractured]), SNAPSHOTS)
  expect(found === "ok" ? found : found.placement.history.length).toBe(3)
})

test("a read that is hundreds of commits stale is refuted within ten steps for each transaction", long, () => {
  const transactions = unstamped(simulate(3_000, 0))
  const reads = ({ aborted, operations }: Transaction) => aborted !== true && operations.every(([name]) => name === "r")
  const reader = transactions.findLastIndex((x) => reads(x) && x.operations.length === 3)
  const [first, ...rest] = transactions[reader]!.operations
  const old = transactions.slice(1_500).filter(reads).flatMap((x) => x.operations).find(([, key]) => key === first![1])!
  const stale = transactions.with(reader, { ...transactions[reader]!, operations: [old, ...rest] })
  expect(isArranged(placed(stale), 30_000)).toBe(false)
})

test.each(["snapshot-isolation", "serializable"] as const)("%s: random timestamps change no verdict", (level) => {
  const random = new Random(8)
  const found = { yes: 0, no: 0 }
  for (let n = 0; n < 600; n++) {
    const transactions = randomTransactions(random, "register", 4 + random.below(3)).map((x) => ({
      ...x,
      ...(random.percent(90) ? { startTs: random.below(8) } : {}),
      ...(random.percent(90) ? { commitTs: random.below(8) } : {})
    }))
    const placement = placed(transactions)
    if (faultsIn(placement).length > 0) continue
    const isFound = search(placement, rungOf(level)) === "ok"
    expect(isFound, JSON.stringify(transactions)).toBe(holds(level, transactions))
    found[isFound ? "yes" : "no"]++
  }
  expect(Math.min(found.yes, found.no)).toBeGreaterThan(20)
})

test.each<[string, MicroOperation, number, number]>([
  ["reads x from line 1, which commits after its start", ["r", "x", 1], 3, 9],
  ["reads x without the write of line 1, which commits before its start", ["r", "x", null], 7, 9],
  ["writes x, as does line 1, which commits between its start and its commit", ["w", "x", 2], 3, 9],
  ["commits before it starts", ["r", "x", 1], 9, 7]
])("ok, with a note: a transaction %s", (words, operation, startTs, commitTs) => {
  const { timestampMismatch, verdict } = verifyTransactions([
    { client: 0, call: 0, return: 1, startTs: 1, commitTs: 5, operations: [["w", "x", 1], ["w", "y", 1]] },
    { client: 1, call: 2, return: 3, startTs, commitTs, operations: [operation] },
    { client: 2, call: 4, return: 5, startTs: 10, commitTs: 11, operations: [["r", "y", 1]] }
  ], "snapshot-isolation")
  expect(verdict).toBe("ok")
  expect(timestampMismatch).toContain(`1 transaction describe no snapshot (line 2 ${words})`)
})

test("a transaction that reads from thousands of others is replayed in linear time", () => {
  const keys = Array.from({ length: 2_000 }, (_, key) => key)
  let steps = 0
  const counting = Object.assign(new Deadline(Infinity), { spend: () => void steps++ })
  const placement = placed([
    { client: keys.length, call: 0, return: 1, operations: keys.map((key) => ["r", key, 1]) },
    ...keys.map((key): Transaction => ({ client: key, call: 0, return: 2, operations: [["w", key, 1]] }))
  ], counting)
  expect(replay(placement, "all")).toBe("ok")
  expect(steps).toBeLessThan(20 * keys.length)
})
