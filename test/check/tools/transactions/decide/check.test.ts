// Goal: each anomaly is found, has the name that Adya and Elle give it, and breaks the level that it should.
// Method: the smallest history that shows it, several of them Elle's own examples.
import { Buffer } from "node:buffer"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { readHistories } from "../../../../../check/tools/linearizability/files/read.ts"
import { checkTransactions } from "../../../../../check/tools/transactions/decide/check.ts"
import { TransactionEvents } from "../../../../../check/tools/transactions/input/events.ts"
import { explain } from "../../../../../check/tools/transactions/explain/explain.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { judge } from "../../../../../check/tools/transactions/decide/judge.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import { placeAgain } from "../../../../../check/tools/transactions/graph/Placement.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import type { Transaction } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { generate } from "../generate.ts"
import type { Shape } from "../generate.ts"
import { planted, plantedNames } from "../anomalyExamples.ts"
import { fromNotation } from "../historyNotation.ts"

/** The strongest level that holds, and the worst anomaly. */
const found = (text: string, level?: Level): string => {
  const { anomalies: [worst], reason, strongest = "none", verdict } = checkTransactions(
    transactionsOf(fromNotation(text)),
    level
  )
  return verdict === "unknown" ? `unknown: ${reason}` : `${strongest}${worst === undefined ? "" : ` ${worst.name}`}`
}

const generated = async (shape: Partial<Shape>) => {
  const events = new TransactionEvents("h")
  for await (
    const _ of readHistories([Buffer.from([...generate(shape)].join("\n"))], {
      file: "h",
      transactions: () => events
    })
  ) throw new Error("no transactions")
  return events.history
}

describe("dependency cycles", () => {
  test.each([
    ["G0", "none", "append x 1, append y 1\nappend x 2, append y 2\nr x [1 2], r y [2 1]"],
    ["G0", "none", "append x 1, append x 2\nappend x 3\nr x [1 3 2]"],
    ["G0", "none", "append x 1, append x 2\nopen append x 3\nr x [1 3 2]"],
    ["G0", "none", "append x 1, append x 2\nappend x 3\nr x [1 3]"],
    ["G1c", "none", "append x 1, r y [1]\nappend x 2, append y 1\nr x [1 2]"],
    ["G1c", "none", "w x 1, r y 1\nr x 1, w y 1"],
    ["G-single", "read-committed", "append x 1, append y 1\nr x [1], r y []"],
    ["G-single", "read-committed", "w x 1, w y 1\nr x 1, r y nil"],
    ["G-nonadjacent", "read-atomic", "append x 1\nr x [1], r y []\nappend y 1\nr y [1], r x []"],
    ["G2-item", "snapshot-isolation", "r x [], append y 1\nr y [], append x 1"],
    ["G2-item", "snapshot-isolation", "r x nil, w y 1\nr y nil, w x 1"],
    ["G-single-realtime", "serializable", "append x 1\n> r x []"],
    ["G-single-realtime", "serializable", "w x 1\n> r x nil"],
    ["G0-realtime", "serializable", "append x 1\n> append x 2\n> r x [2 1]"],
    ["G1c-realtime", "serializable", "r x [1]\n> append x 1"]
  ])("%s is found, and the strongest level that holds is %s", (name, strongest, history) => {
    expect(found(history)).toBe(`${strongest} ${name}`)
  })

  test("an update is lost where two transactions replace the same version", () => {
    for (
      const history of ["append x 0\nr x [0], append x 1\nr x [0], append x 2", "w x 0\nr x 0, w x 1\nr x 0, w x 2"]
    ) {
      expect(found(history)).toBe("read-atomic lost-update")
    }
  })

  test("a cycle through one client's order has the suffix -process", () => {
    const [first, second] = fromNotation("append x 1\n> r x []")
    const { anomalies } = checkTransactions(transactionsOf([first!, { ...second!, client: first!.client }]))
    expect(anomalies.map(({ name }) => name)).toEqual(["G-single-process"])
  })
})

describe("reads that no order of transactions explains", () => {
  test.each([
    ["G1a", "none", "aborted append x 1\nr x [1]"],
    ["G1a", "none", "aborted w x 1\nr x 1"],
    ["G1b", "none", "append x 1, append x 2\nr x [1]"],
    ["G1b", "none", "w x 1, w x 2\nr x 1"],
    ["thin-air-read", "none", "append x 1\nr x [1 7]"],
    ["thin-air-read", "none", "w x 1\nr x 7"],
    ["duplicate-elements", "none", "append x 1\nr x [1 1]"],
    ["incompatible-order", "none", "append x 1\nappend x 2\nr x [1 2]\nr x [2]"],
    ["incompatible-order", "none", "append x 1, append x 2\nr x [2]"],
    ["future-read", "none", "r x [1], append x 1"],
    ["internal", "none", "append x 1, r x []"],
    ["internal", "none", "w x 1, r x nil"],
    ["internal", "monotonic-atomic-view", "append x 1\nr x [], r x [1]"]
  ])("%s is found, and the strongest level that holds is %s", (name, strongest, history) => {
    expect(found(history)).toBe(`${strongest} ${name}`)
  })
})

describe("outcomes", () => {
  test("a transaction of unknown outcome counts, with all its writes, only if one of them was read", () => {
    expect(found("open append x 1, append y 1\nr x [], r y []")).toBe("strict-serializable")
    expect(found("open append x 1, append y 1\nr x [1]\nr y []")).toBe("strict-serializable")
    expect(found("open append x 1, append y 1\nr x [1], r y []")).toBe("read-committed G-single")
    // It may take effect at any later time.
    expect(found("open append x 1\n> r x []\n> r x [1]")).toBe("strict-serializable")
  })

  test("a retry may write the same value as its aborted attempt", () => {
    for (
      const history of ["aborted append x 1\n> append x 1\nr x [1]", "aborted w x 1\n> aborted w x 1\n> w x 1\nr x 1"]
    ) expect(found(history)).toBe("strict-serializable")
    // What is read before the last attempt can only be of one before it.
    expect(found("aborted append x 1\nr x [1]\n> append x 1", "serializable")).toBe("serializable")
    expect(found("aborted append x 1\nr x [1]\n> append x 1")).toBe("serializable G1c-realtime")
    expect(found("aborted append x 1\n> aborted append x 1\n> r x [1]")).toBe("none G1a")
  })

  test("a history with nothing to check is never ok", () => {
    expect(found("append x 1")).toBe(
      "unknown: no committed transaction has read anything, so there is nothing to check"
    )
    expect(found("append x 1\nr y []")).toBe(
      "unknown: no transaction has read what another one writes, so there is nothing to check"
    )
    expect(found("open append x 1\n> append x 1\nr x [1]")).toMatch(/^unknown: 1 is written to x twice/)
    expect(found("append x 1\nappend x 1\nr x [1]")).toMatch(/^unknown: 1 is written to x twice \(lines 1 and 2\)/)
  })
})

describe("Elle's levels", () => {
  const verdictOf = (history: ReadonlyArray<Transaction>, level: Level): string => {
    const { anomalies: [worst], verdict } = checkTransactions(transactionsOf(history), level)
    return worst === undefined ? verdict : `${worst.name} breaks ${worst.breaks}`
  }

  test.each<[Level, string, string]>([
    ["read-uncommitted", "ok", "aborted w x 1\nr x 1"],
    ["read-uncommitted", "ok", "append x 1, append x 2\nr x [1]"],
    ["read-uncommitted", "ok", "aborted append x 1\nappend x 2\nr x [1 2]\nr x [2]"],
    ["read-uncommitted", "thin-air-read breaks read-uncommitted", "aborted append x 1\nr x [1 7]"],
    ["read-uncommitted", "duplicate-elements breaks read-uncommitted", "aborted append x 1\nr x [1 1]"],
    [
      "read-uncommitted",
      "G0 breaks read-uncommitted",
      "append x 1, append x 2\naborted append x 3\nappend x 4\nr x [1 3 4 2]"
    ],
    ["read-uncommitted", "incompatible-order breaks read-uncommitted", "append x 1, append x 2\nr x [2], append x 1"],
    ["repeatable-read", "G2-item breaks repeatable-read", "r x nil, w y 1\nr y nil, w x 1"],
    ["strong-serializable", "G-single-realtime breaks strong-serializable", "w x 1\n> r x nil"],
    ["strong-snapshot-isolation", "ok", "r x nil, w y 1\nr y nil, w x 1"],
    ["strong-snapshot-isolation", "G-single-realtime breaks strong-snapshot-isolation", "w x 1\n> r x nil"],
    ["strong-read-committed", "G1c-realtime breaks strong-read-committed", "r x 1\n> w x 1"]
  ])("%s: %s (%#)", (level, expected, history) => {
    expect(verdictOf(fromNotation(history), level)).toBe(expected)
  })

  test.each<Level>(["strong-session-serializable", "strong-session-snapshot-isolation"])(
    "%s allows a stale read, except of the process's own write",
    (level) => {
      const history = fromNotation("w x 1\n> r x nil")
      expect(verdictOf(history, level)).toBe("ok")
      expect(verdictOf(history.map((x) => ({ ...x, client: 0 })), level)).toBe(`G-single-process breaks ${level}`)
    }
  )

  test("without real time, strict serializability is undecided unless a weaker level is violated", () => {
    const check = (text: string) =>
      checkTransactions(Object.assign(transactionsOf(fromNotation(text)), { hasRealTime: false }))
    for (const text of ["w x 1\n> r x nil", "w x 1\n> r x 1"]) {
      expect(check(text)).toMatchObject({ verdict: "unknown", strongest: "serializable" })
      expect(check(text).undecidedLevels).toEqual(["strict-serializable"])
      expect(check(text).reason).toContain("needs invocations")
    }
    expect(check("r x nil, w y 1\nr y nil, w x 1").verdict).toBe("illegal")
  })
})

describe("repeated values", () => {
  test.each([
    ["G1a", "append x 1\nappend x 1\nr x [1]\naborted append y 1\nr y [1]"],
    ["G1a", "append x 1\nappend x 1\naborted append x 2\nr x [1 1 2]"],
    ["G-single-realtime", "append x 1\nappend x 1\nappend x 2\n> r x [1 1]"],
    ["lost-update", "r x [], append x 1\nr x [], append x 1\nr x [1 1]"],
    ["lost-update", "r x nil, w x 1\nr x nil, w x 1\nr x 1"]
  ])("do not hide %s (%#), and no level is said to hold", (name, history) => {
    expect(found(history)).toBe(`none ${name}`)
  })

  test("do not matter if nobody reads them", () => {
    expect(found("w x 1\nw x 1\n> w x 2\n> r x 2")).toBe("strict-serializable")
  })
})

test("registers may have an initial value", () => {
  const check = (text: string) => checkTransactions(transactionsOf(fromNotation(text), 0))
  expect(check("r x 0, w x 1\n> r x 1, r y 0").verdict).toBe("ok")
  expect(check("w x 1\n> r x 0").anomalies).toMatchObject([{ name: "G-single-realtime" }])
  expect(check("w x 1\nr x nil").anomalies).toMatchObject([{ name: "thin-air-read" }])
  expect(check("w x 1\n> w x 0\n> r x 0").reason).toMatch(/^0 is written to x \(line 2\), and is its initial value too/)
})

test("a weak level is decided although no time is left for stronger ones, which are listed as undecided", () => {
  const history = transactionsOf(fromNotation("r x nil, w y 1\nr y nil, w x 1"))
  // Each look at the clock finds it a second later.
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1_000))
  onTestFinished(() => clock.mockRestore())
  const placement = placeAgain(history, new Deadline(Infinity))
  expect(judge(placement, [], "read-committed", { deadline: Infinity, memory: Infinity, spare: 1 })).toMatchObject({
    verdict: "ok",
    strongest: "read-committed",
    undecidedLevels: [
      "strict-serializable",
      "serializable",
      "snapshot-isolation",
      "read-atomic",
      "monotonic-atomic-view"
    ]
  })
})

test("only anomalies that violate the requested level are reported", () => {
  const writeSkew = "r x [], append y 1\nr y [], append x 1"
  expect(found(writeSkew, "snapshot-isolation")).toBe("snapshot-isolation")
  expect(found(writeSkew, "serializable")).toBe("snapshot-isolation G2-item")
})

test("a cycle is reported with its transactions, its keys, and the reason for each step", () => {
  const { anomalies: [cycle], placement } = checkTransactions(
    transactionsOf(fromNotation("append x 1, append y 1\nr x [1], r y []"))
  )
  const { steps, transactions } = explain(placement!, cycle!)
  expect(transactions.map(({ name, operations }) => `${name}: ${operations.join(", ")}`)).toEqual([
    "T1: append x 1, append y 1",
    "T2: r x [1], r y []"
  ])
  expect(steps.map(({ from, key, kind, reason, to }) => `${from} ${kind} ${to} on ${key}: ${reason}`)).toEqual([
    "T1 wr T2 on x: T2 read x as [1], and T1 appended the 1",
    "T2 rw T1 on y: T2 read y as [], without the 1 that T1 appended"
  ])
})

describe("an anomaly late in a long history", () => {
  const strongest: Readonly<Record<string, Level | undefined>> = {
    "lost-update": "read-atomic",
    "G-single": "read-committed",
    "G-nonadjacent": "read-atomic",
    "G2-item": "snapshot-isolation",
    "G-single-realtime": "serializable",
    "G1c-realtime": "serializable"
  }
  const cases = plantedNames.flatMap((name) =>
    (["append", "register"] as const).map((workload) => [name, workload] as const)
  )
  test.each(cases.filter((one) => planted(...one).length > 0))(
    "%s on %s is the only anomaly found, and any cycle is short",
    async (plant, workload) => {
      const { anomalies, strongest: found, verdict } = checkTransactions(
        await generated({ workload, plant, transactions: 2_000, clients: 20, open: 0.01 })
      )
      expect([verdict, found, anomalies.map(({ name }) => name)]).toEqual(["illegal", strongest[plant], [plant]])
      for (const anomaly of anomalies)
        if ("steps" in anomaly)
          expect(anomaly.steps.length).toBeLessThanOrEqual(
            plant === "G-nonadjacent" ? 4 : 2
          )
    }
  )
})

describe("registers with many blind writes", () => {
  /** Of a database that reads old snapshots now and then, or never. */
  const contended = (stale: number, seed: number) =>
    generated({ workload: "register", transactions: 200, clients: 20, keys: 4, writes: 1_000, open: 0.02, stale, seed })

  test("correct histories pass, stale reads are found, and no history is undecided", async () => {
    const verdicts = await Promise.all(
      [1, 2, 3, 4, 5, 6].map(async (seed) =>
        checkTransactions(await contended(seed % 2 === 0 ? 0.05 : 0, seed)).verdict
      )
    )
    expect(verdicts.filter((_, n) => n % 2 === 0)).toEqual(["ok", "ok", "ok"])
    expect(verdicts).toContain("illegal")
    expect(verdicts).not.toContain("unknown")
  })

  test("a check that would exceed the memory limit is undecided", async () => {
    const { reason, verdict } = checkTransactions(await contended(0, 1), "serializable", Infinity, 1_000)
    expect([verdict, reason]).toEqual(["unknown", "it takes about 1 MiB to decide, and only 0 are allowed"])
  })

  test("a check whose deadline has passed is undecided", async () => {
    const { reason, verdict } = checkTransactions(await contended(0, 1), "serializable", 0)
    expect([verdict, reason]).toEqual(["unknown", "time ran out"])
  })
})
