// Goal: an explanation is true, and shows the cause. Method: small histories with the text that a user must see; and
// random ones, whose explanations are checked against the history and by brute force.
import { describe, expect, test } from "vitest"
import { anomalyLines } from "../../../../../check/tools/transactions/explain/anomalyText.ts"
import { checkTransactions } from "../../../../../check/tools/transactions/decide/check.ts"
import type { Cycle } from "../../../../../check/tools/transactions/decide/check.ts"
import { WR } from "../../../../../check/tools/transactions/graph/Dependencies.ts"
import { explain } from "../../../../../check/tools/transactions/explain/explain.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { fromNotation } from "../historyNotation.ts"
import { explanationsCampaign } from "./campaign.ts"
import { auditExplanation } from "./auditExplanation.ts"

const text = (history: string, level?: Level, init?: number): string =>
  verifyTransactions(transactionsOf(fromNotation(history), init), level).anomalies.flatMap(anomalyLines).join("\n")

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, n) => from + n)
const appends = range(1, 40).map((n) => `append x ${n}`).join(", ")
const list = (...parts: ReadonlyArray<number | ReadonlyArray<number>>) => `[${parts.flat().join(" ")}]`

describe("the cause is named", () => {
  test.each([
    [
      "half of a transaction",
      "r x 1, r y nil\nw x 1, w y 2",
      "T1 read y as nil, the initial value, without the 2 that T2 wrote"
    ],
    [
      "an element without its predecessor",
      "append x 4, append x 5\nr x [5]",
      "with 5 but without 4, although T2 appended 4 and then 5"
    ],
    [
      "two lists",
      "append x 1\nappend x 2\nr x [1 2]\nr x [2 1]",
      "T1 read x as [2 1], and T2 read x as [1 2]: the lists differ at element 1"
    ],
    [
      "the read behind a write cycle",
      "append x 1\n> append x 2\n> r x [2 1]",
      "T3 read x as [2 1], with the 2 that T2 appended before the 1"
    ],
    [
      "the order of two writes",
      "w x 1\n> w x 2\n> r x 1",
      "1 was written to x before 2, because T3 had ended before T1 began"
    ],
    ["a lost update", "w x 1\nr x 1, w x 2\nr x 1, w x 3", "T1 read x as 1, and so did T2; both then wrote x"],
    ["a commit that timed out", "open w x 1, w y 2\nr y 2\n> r x nil", "read y as 2, and T1 wrote the 2"]
  ])("%s", (_, history, expected) => {
    expect(text(history)).toContain(expected)
  })

  test("a lost append shows the read that lacks it", () => {
    const lines = text("append x 7\n> append x 8\n> append x 9\n> r x [8 9]")
    expect(lines).toMatch(/read x as \[8 9\], .*without the 7 that T1 appended/)
    expect(lines).toContain("T1's append of 7 to x looks lost")
  })

  test("an append that is lost early in a long list takes three steps, not one for each later element", () => {
    const appended = range(1, 40).map((n) => `append x ${n}`)
    const history = fromNotation([...appended, `r x ${list(1, range(3, 40))}`].join("\n> "))
      .map((transaction) => ({ ...transaction, client: 0 }))
    const [anomaly] = verifyTransactions(history).anomalies
    expect(anomaly!.steps.length).toBeLessThanOrEqual(3)
    expect(anomaly!.notes.join()).toContain("append of 2 to x looks lost")
    expect(auditExplanation(history, anomaly!)).toBeUndefined()
  })

  test("an append that a later read contains is not called lost", () => {
    expect(text("append x 7\n> r x []\n> r x [7]")).toMatch(/^(?!.*lost).*without the 7/s)
  })

  test("an order of writes that a read rules out is not assumed", () => {
    const lines = text("w x 1\nw x 2\n> r x 1\n> r x 2\n> r x 1")
    expect(lines).toContain("was written to x before")
    expect(lines).not.toContain("assume")
  })

  test("an order of writes that no read shows is tried both ways", () => {
    const history = "w x 1, w y 1\nw y 2\nr x 1, r y 2\nw x 2, r y 1\nw x 3, r y 1"
    const [anomaly] = verifyTransactions(fromNotation(history), "snapshot-isolation").anomalies
    const assumed = [anomaly!.steps, anomaly!.alternative!]
      .map((steps) => steps.find(({ basis }) => basis === "assumed")!.reason)
    expect(assumed.map((reason) => /\(if.*/.exec(reason)![0]).sort()).toEqual([
      "(if 2 was written before 3)",
      "(if 3 was written before 2)"
    ])
  })

  test("a session level uses the order of a process, and an initial value is quoted", () => {
    const [first, second] = fromNotation("w x 1\n> r x 0")
    const history = transactionsOf([first!, { ...second!, client: first!.client }], 0)
    const [anomaly] = verifyTransactions(history, "strong-session-snapshot-isolation").anomalies
    expect(anomaly!.steps.map(({ reason }) => reason)).toEqual([
      "process 0 had ended T1 before it began T2",
      "T2 read x as 0, the initial value, without the 1 that T1 wrote"
    ])
  })

  test("a list is quoted with its repeated elements, although the checker leaves them out", () => {
    expect(text("append x 1\nappend x 1\naborted append x 2\nr x [1 1 2]")).toContain("T1 read x as [1 1 2], but T2")
  })
})

describe("abbreviations keep what matters", () => {
  test.each([
    [
      "an element that was never appended",
      `r x ${list(range(1, 19), 99, range(20, 40))}`,
      "[1 2 … 19 99 20 … 38 39 40]"
    ],
    [
      "both places of a duplicate",
      `r x ${list(range(1, 25), 9, range(26, 40))}`,
      "[1 2 … 8 9 10 … 25 9 26 … 38 39 40]"
    ],
    ["an aborted element", `aborted append x 99\nr x ${list(99, range(1, 40))}`, "[99 1 … 38 39 40]"],
    [
      "the cited operations of a long transaction",
      `r x ${list(range(1, 19), range(21, 40))}`,
      "…, append x 19, append x 20,"
    ]
  ])("%s", (_, rest, expected) => {
    expect(text(`${appends}\n${rest}`)).toContain(expected)
  })
})

test("a step that the history does not confirm is not stated as a fact", () => {
  const history = transactionsOf(fromNotation("r x [], append y 1\nr y [], append x 2"))
  const { anomalies: [found], placement } = checkTransactions(history)
  const cycle = found as Cycle
  const { steps } = explain(placement!, { ...cycle, steps: cycle.steps.map((step) => ({ ...step, kind: WR })) })
  expect(steps.map(({ basis }) => basis)).toEqual(["unconfirmed", "unconfirmed"])
  expect(steps[0]!.reason).not.toContain("read")
})

describe("against brute force", () => {
  test("explanations of random histories are true and sufficient, and hardly any needs an assumption", () => {
    const { assuming, explanations, failure } = explanationsCampaign(1_500, 1)
    expect(failure).toBeUndefined()
    expect(explanations).toBeGreaterThan(300)
    expect(assuming).toBeLessThan(explanations / 100)
  })

  test("explanations of missed writes are true and sufficient, and none needs an assumption", () => {
    const { assuming, explanations, failure } = explanationsCampaign(700, 1, true)
    expect(failure).toBeUndefined()
    expect(explanations).toBeGreaterThan(150)
    expect(assuming).toBe(0)
  })

  test("the audit detects a gap in the path from a cause to its reader", () => {
    const history = fromNotation("w x 1\nr x 1, w x 2\nr x 2, w y 1\nr y 1, r x 1")
    const anomaly = verifyTransactions(history, "causal-cerone").anomalies[0]!
    expect(auditExplanation(history, anomaly)).toBeUndefined()
    const altered = JSON.parse(JSON.stringify(anomaly).replace(/since [^;]+; /, "since ")) as typeof anomaly
    expect(auditExplanation(history, altered)).toMatch(/^false: T\d must see/)
  })

  test("the audit detects a false step and a missing witness", () => {
    const history = fromNotation("r x 1, r y nil\nw x 1, w y 2")
    const [anomaly] = verifyTransactions(history).anomalies
    const steps = anomaly!.steps.map((step) => ({ ...step, reason: "T1 read x as 1, without the 1 that T2 wrote" }))
    expect(auditExplanation(history, anomaly!)).toBeUndefined()
    expect(auditExplanation(history, { ...anomaly!, steps })).toMatch(/^false: T1 read x as 1, without/)
    const transactions = anomaly!.transactions.map((t) => ({ ...t, cited: [0] }))
    expect(auditExplanation(history, { ...anomaly!, transactions })).toBe(
      "the cited operations satisfy snapshot-isolation"
    )
  })
})
