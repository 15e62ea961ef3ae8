// Goal: each workload is judged as its definition says, with a true reason. Method: random histories, examples.
import { describe, expect, test } from "vitest"
import {
  bank,
  bankOverdraft,
  beginningWith,
  broadcast,
  checkLinearizable,
  checkWorkload,
  gCounter,
  gSet,
  pnCounter,
  uniqueIds
} from "../../../../../entries/linearizability.ts"
import type { Json, Operation, Workload } from "../../../../../entries/linearizability.ts"
import { echo } from "../../../../../check/tools/linearizability/workloads/echo.ts"
import { subsetSums } from "../../../../../check/tools/linearizability/workloads/subsetSums.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"
import {
  bankDefinition,
  counterDefinition,
  echoDefinition,
  setDefinition,
  subsets,
  uniqueIdsDefinition
} from "./definitions.ts"
import type { Definition } from "./definitions.ts"

type Call = Pick<Operation, "op" | "value" | "output">
/** The next call, given the operations before it and whether the history is near its end. */
type Calls = (random: Random, before: ReadonlyArray<Operation>, isLate: boolean) => Call

/** Up to eight operations of three clients. Intervals overlap and touch; some outcomes are unknown, some failures. */
const randomHistory = (random: Random, calls: Calls): ReadonlyArray<Operation> => {
  const history: Array<Operation> = []
  const [length, hasMarks] = [1 + random.below(8), random.percent(50)]
  for (let i = 0; i < length; i++) {
    const isLate = i >= length - 2
    const { op, output, value } = calls(random, history, isLate)
    const outcome = random.of<Partial<Operation>>([
      {},
      {},
      {},
      {},
      {},
      { return: null, output: null },
      { applied: false }
    ])
    const mark = hasMarks && op === "read" && random.percent(isLate ? 80 : 10) ? { final: true as const } : {}
    const times = { call: 2 * i, return: 2 * i + random.of([0, 1, 1, 1, 2, 5]) }
    history.push({ client: random.below(3), op, key: "k", value, output, ...times, ...outcome, ...mark })
  }
  return history.toSorted(() => random.below(3) - 1)
}

/** The values of the updates that a read sees: most of those that did not fail. */
const seen = (random: Random, before: ReadonlyArray<Operation>): ReadonlyArray<number> =>
  before.filter((x) => x.op !== "read" && random.percent(x.applied === false ? 10 : x.return === null ? 50 : 85))
    .map((x) => x.value as number)

const setCalls = (add: string): Calls => (random, before, isLate) =>
  random.percent(isLate ? 10 : 70)
    ? { op: add, value: random.below(5), output: null }
    : { op: "read", value: null, output: [...seen(random, before), ...random.percent(10) ? [random.below(5)] : []] }

const counterCalls = (deltas: ReadonlyArray<number>): Calls => (random, before, isLate) =>
  random.percent(isLate ? 10 : 70)
    ? { op: "add", value: random.of(deltas), output: null }
    : {
      op: "read",
      value: null,
      output: seen(random, before).reduce((a, b) => a + b, random.percent(15) ? random.of([-1, 1]) : 0)
    }

const bankCalls: Calls = (random) => {
  if (random.percent(30)) return { op: "transfer", value: { from: 0, to: 1, amount: 1 }, output: null }
  const first = random.below(5)
  const odd: ReadonlyArray<Json> = [{ 0: 4 }, { 0: 5, 1: -1 }, { 0: 4, 1: null }, { 0: 2, 7: 2 }, [1, 2], {
    0: 3,
    1: 3
  }]
  return { op: "read", value: null, output: random.percent(25) ? random.of(odd) : { 0: first, 1: 4 - first } }
}

const idCalls: Calls = (random) => ({
  op: "generate",
  value: null,
  output: random.of<Json>([1, 2, 3, 4, "1", "2", [1, 2], [2, 1], null])
})

const echoCalls: Calls = (random) => {
  const values: ReadonlyArray<Json> = [1, "1", null, [1], { a: 1, b: 2 }, { b: 2, a: 1 }, { echo: 1 }]
  const value = random.of(values)
  const echoed = random.percent(85) ? value : random.of(values)
  return { op: "echo", value, output: random.of<Json>([echoed, { echo: echoed }, { ":echo": echoed, ":type": "ok" }]) }
}

const initial = { 0: 4, 1: 0 }
const cases: ReadonlyArray<readonly [string, Workload, Calls, Definition]> = [
  ["bank", bank, bankCalls, bankDefinition(false)],
  ["bank-overdraft", bankOverdraft, bankCalls, bankDefinition(true)],
  ["bank with initial balances", beginningWith(bank, initial)!, bankCalls, bankDefinition(false, initial)],
  ["unique-ids", uniqueIds, idCalls, uniqueIdsDefinition],
  ["echo", echo, echoCalls, echoDefinition],
  ["g-set", gSet, setCalls("add"), setDefinition],
  ["broadcast", broadcast, setCalls("broadcast"), setDefinition],
  ["g-counter", gCounter, counterCalls([0, 1, 2, 2, 6]), counterDefinition],
  ["pn-counter", pnCounter, counterCalls([-4, -2, -1, 2, 2, 3]), counterDefinition]
]

describe.each(cases)("%s", (_, workload, calls, definition) => {
  test("has the verdict of its definition, and a violation names an operation that is wrong", long, () => {
    const random = new Random(1)
    const counts = { ok: 0, illegal: 0, unknown: 0 }
    for (let i = 0; i < 2000; i++) {
      const history = randomHistory(random, calls)
      const { keys: [found], verdict } = checkWorkload(history, workload)
      if (verdict !== definition(history)) expect.fail(`${verdict} for ${JSON.stringify(history)}`)
      counts[verdict]++
      if (found?.verdict !== "illegal") continue
      // Without the replies of all other reads, the violation remains.
      const reduced = history.map((
        x,
        row
      ) => (found.rows.includes(row) || x.op !== "read" ? x : { ...x, return: null }))
      if (definition(reduced) !== "illegal") expect.fail(`${found.reason} for ${JSON.stringify(history)}`)
    }
    expect(Math.min(counts.ok, counts.illegal, counts.unknown)).toBeGreaterThan(20)
  })

  test("is not violated by a history that is linearizable for its sequential object", () => {
    const random = new Random(2)
    const linearizable = Array.from({ length: 300 }, () => randomHistory(random, calls))
      .filter((history) => checkLinearizable(history, workload, { explanations: false }).verdict === "ok")
    expect(linearizable.length).toBeGreaterThan(30)
    expect(linearizable.filter((history) => checkWorkload(history, workload).verdict === "illegal")).toEqual([])
  })
})

/** One call after the other, each by a client of its own. */
const inTurn = (...calls: ReadonlyArray<readonly [op: string, value: Json, output: Json, more?: Partial<Operation>]>) =>
  calls.map(([op, value, output, more], i): Operation => ({
    client: i,
    op,
    key: "k",
    value,
    output,
    call: 2 * i,
    return: 2 * i + 1,
    ...more
  }))

const [unknown, failed] = [{ return: null }, { applied: false }]

test.each<readonly [string, Workload, ReadonlyArray<Operation>]>([
  [
    "the reads disagree on the total: 9 in the read of row 0, 10 in the read of row 1 and 1 more",
    bank,
    inTurn(["read", null, [4, 5]], ["read", null, [5, 5]], ["read", null, [2, 8]])
  ],
  ["the read of row 0 has a negative balance of -2 in account a", bank, inTurn(["read", null, { a: -2, b: 12 }])],
  ["the read of row 0 has no balance for account b", bank, inTurn(["read", null, { a: 1, b: null }])],
  ["the read of row 0 has a total of 3, not 7", beginningWith(bank, 7)!, inTurn(["read", null, [1, 2]])],
  [
    "the read of row 0 has account c, which does not exist",
    beginningWith(bank, { a: 7 })!,
    inTurn(["read", null, { c: 7 }])
  ],
  [
    'the generate of row 1 returned "a", as the generate of row 0 did (the first of 2 among 3 IDs)',
    uniqueIds,
    inTurn(["generate", null, "a"], ["generate", null, "a"], ["generate", null, "a"])
  ],
  ["the read of row 1 has 7, which no client added", gSet, inTurn(["add", 1, null], ["read", null, [1, 7]])],
  ["the read of row 1 has 1, but the add of row 0 failed", gSet, inTurn(["add", 1, null, failed], ["read", null, [1]])],
  [
    "the read of row 0 has 1, but the add of row 1 was called only after the read returned",
    gSet,
    inTurn(["read", null, [1]], ["add", 1, null])
  ],
  [
    "the read of row 2 has no mark but counts as final, "
    + "and lacks 1, which the broadcast of row 0 had added; it also lacks 2",
    broadcast,
    inTurn(["broadcast", 1, null], ["broadcast", 2, null], ["read", null, []])
  ],
  [
    "the read of row 2 has no mark but counts as final, and lacks 1, which the read of row 1 had returned",
    gSet,
    inTurn(["add", 1, null, unknown], ["read", null, [1]], ["read", null, []])
  ],
  [
    "the read of row 1 has no mark but counts as final, and returned 1, but the acknowledged adds sum to 2",
    gCounter,
    inTurn(["add", 2, null], ["read", null, 1])
  ],
  [
    "the read of row 1 returned 5, but the adds called by then allow only -3 to 0",
    pnCounter,
    inTurn(["add", -3, null], ["read", null, 5], ["add", 8, null])
  ]
])("explains: %s", (reason, workload, history) => {
  expect(checkWorkload(history, workload).keys).toMatchObject([{ verdict: "illegal", reason }])
})

describe("the bank without a stated total", () => {
  const judged = (reads: ReadonlyArray<Json>) =>
    checkWorkload(inTurn(["transfer", null, null], ...reads.map((read) => ["read", null, read] as const)), bank).keys[0]
  const withTotals = (totals: ReadonlyArray<number>) => judged(totals.map((total, i) => [total - i, i]))

  test.for([
    [3, [100, 100, 96, 96, 96]],
    [3, [100, 100, 96, 100, 92, 92, 92, 92]],
    [1, [95, 100, 100, 100]],
    [2, [100, 95, 100, 100]],
    [2, [100, 97, 100, 104, 104, 100, 100]],
    [undefined, [100, 100, 100]]
  ])("names read %s first among the totals %j", ([row, totals]) => {
    expect(withTotals(totals).rows?.[0]).toBe(row)
  })

  const transfer = ["transfer", { from: "a", to: "b", amount: 5 }, null] as const
  const [timedOut, refused] = [[...transfer, { return: null }], [...transfer, { return: null, applied: false }]]
  const read = (a: number, b: number) => ["read", null, { a, b }] as const

  test.for([
    ["all transfers precede the reads", "unknown", [transfer, read(45, 50), read(45, 50)]],
    ["most transfers precede the reads", "unknown", [transfer, transfer, read(40, 55), transfer, read(35, 60)]],
    ["most transfers time out before the reads", "unknown", [timedOut, timedOut, read(45, 50), transfer, read(40, 55)]],
    ["only failed transfers precede the reads", "ok", [refused, refused, read(50, 50), transfer, read(45, 55)]],
    ["transfers and reads alternate", "ok", [transfer, read(45, 55), transfer, read(40, 60)]],
    ["money is lost between two reads", "illegal", [transfer, read(45, 55), transfer, read(40, 55)]],
    ["money is lost between two late reads", "illegal", [transfer, read(45, 55), read(40, 55)]]
  ])("if %s, the verdict is %s", ([, verdict, calls]) => {
    expect(checkWorkload(inTurn(...calls), bank).verdict).toBe(verdict)
  })

  test("asks for the total if the first read is late, and that total decides", () => {
    const history = inTurn(transfer, read(45, 50), read(45, 50))
    expect(checkWorkload(history, bank).keys[0].reason).toMatch(/^the reads agree on a total of 95, .*--init TOTAL/)
    expect([95, 100].map((total) => checkWorkload(history, beginningWith(bank, total)!).verdict))
      .toEqual(["ok", "illegal"])
  })

  test("lists five totals with their counts", () => {
    expect(withTotals([100, 100, 96, 96, 96, 92, 91, 91, 90, 89, 88])).toMatchObject({
      rows: [3, 1, 6, 7, 9],
      reason:
        "the reads disagree on the total: 96 in the read of row 3 and 2 more, 100 in the read of row 1 and 1 more, "
        + "92 in the read of row 6, 91 in the read of row 7 and 1 more, 90 in the read of row 9, 2 other totals"
    })
  })

  test("does not take the total from reads without balances", () => {
    expect(judged([[null, null], [null, null], [100, 0], [99, 1], [98, 2]]).notes[0]).toMatch(
      /total of 100 is inferred/
    )
  })

  test("reports a wrong total behind an overdraft", () => {
    expect(judged([[100, 0], [104, -4], [101, -4]]).notes[1]).toBe(
      "--model bank-overdraft allows negative balances, "
        + "but the read of row 3 has a total of 97, not 100 like the read of row 1"
    )
  })
})

test("a key without a final read makes the history undecided, and an empty history is undecided", () => {
  const history = inTurn(["add", 1, null], ["add", 1, null, { key: "other" }], ["read", null, [1]])
  expect(checkWorkload(history, gSet)).toMatchObject({
    verdict: "unknown",
    keys: [{ verdict: "ok" }, { reason: "no read returned a value" }]
  })
  expect(checkWorkload([], gSet).verdict).toBe("unknown")
})

test("an operation that the workload does not have is a TypeError", () => {
  expect(() => checkWorkload(inTurn(["add", -1, null]), gCounter)).toThrow(/not negative/)
})

describe("subset sums", () => {
  const budget = { deadline: Infinity, bytes: 2 ** 20 }

  test("equal the sums that brute force finds", () => {
    const random = new Random(3)
    for (let i = 0; i < 300; i++) {
      const unit = random.of([1, 1, 3])
      const terms = Array.from({ length: random.below(9) }, () => unit * random.of([-7, -2, 0, 1, 2, 2, 2, 9]))
      const sums = new Set(subsets(terms).map((some) => some.reduce((a, b) => a + b, 0)))
      const isSum = subsetSums(terms, budget) as (sum: number) => boolean
      expect(new Set(Array.from({ length: 441 }, (_, k) => k - 220).filter(isSum))).toEqual(sums)
    }
  })

  test("of 100,000 small terms fit into a megabyte", () => {
    const isSum = subsetSums(Array.from({ length: 100_000 }, (_, i) => [-4, 6][i % 2]!), budget) as (
      sum: number
    ) => boolean
    expect([-200_000, -199_998, 2, 3, 300_000, 300_002].map(isSum)).toEqual([true, false, true, false, true, false])
  })

  test("that exceed the memory leave the counter undecided", () => {
    const adds = Array.from({ length: 25 }, (_, i) => ["add", 3 ** i, null, unknown] as const)
    const { keys } = checkWorkload(inTurn(...adds, ["read", null, 4]), gCounter, { memoryBytes: 2 ** 16 })
    expect(keys).toMatchObject([{ verdict: "unknown", reason: "memory" }])
  })
})
