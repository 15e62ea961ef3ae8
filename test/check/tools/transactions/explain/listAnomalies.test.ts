// Goal: a report names each anomaly correctly, counts it, and says when there may be more. Method: small histories
// of known anomalies, alone and side by side on separate keys.
import { describe, expect, test } from "vitest"
import { summaryLines } from "../../../../../check/tools/transactions/explain/anomalyText.ts"
import { checkTransactions } from "../../../../../check/tools/transactions/decide/check.ts"
import { Deadline } from "../../../../../check/tools/transactions/history/Deadline.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { listAnomalies } from "../../../../../check/tools/transactions/explain/listAnomalies.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { auditExplanation } from "./auditExplanation.ts"
import { fromNotation } from "../historyNotation.ts"

/** The counts by name. Each example is audited. */
const counts = (text: string, level?: Level): Record<string, string> => {
  const history = fromNotation(text)
  const { anomalies } = verifyTransactions(history, level)
  for (const anomaly of anomalies) expect(auditExplanation(history, anomaly)).toBeUndefined()
  return Object.fromEntries(anomalies.map(({ count, name, unit }) => [name, `${count} ${unit}`]))
}

/** Histories side by side, each with keys of its own. */
const beside = (...parts: ReadonlyArray<string>): string =>
  parts.map((part, n) => part.replaceAll(/\b[xy]\b/g, `$&${n}`)).join("\n")

describe("an anomaly has the correct name", () => {
  test.each<[string, Level, string, string]>([
    ["G-single", "read-committed", "rw wr", "w x 1, w y 1\nw x 2, w y 2\nr x 1, r y 2"],
    ["G-single", "read-committed", "rw wr", "append x 1, append y 1\nr x [], append x 2, r y [1]"],
    ["G-single-realtime", "serializable", "realtime rw", "append x 1\n> append x 2\n> r x [1], append x 3"],
    ["G1c", "read-uncommitted", "wr wr", "r x 2, w x 1\nr x 1, w x 2"]
  ])("%s where %s holds (%#)", (name, level, kinds, text) => {
    const history = fromNotation(text)
    const { anomalies } = verifyTransactions(history)
    expect(verifyTransactions(history, level).verdict).toBe("ok")
    expect(anomalies.map((anomaly) => anomaly.name)).toEqual([name])
    expect(anomalies[0]!.steps.map(({ kind }) => kind).sort().join(" ")).toBe(kinds)
  })
})

test("an assumed order of writes is one that read committed allows", () => {
  // Both orders of the writes to x have a cycle. Long transactions keep the explanation from trying both.
  const padding = Array.from({ length: 200 }, (_, n) => `, w k${n} 1`).join("")
  const history = fromNotation(`w x 1, w y 1${padding}\nw y 2\nr x 1, r y 2\nw x 2, r y 1\nw x 3, r y 1`)
  const { anomalies, strongest } = verifyTransactions(history, "snapshot-isolation")
  expect(strongest).toBe("read-atomic")
  expect(anomalies).toMatchObject([{ name: "G-nonadjacent", meaning: "a cycle in every order of the writes" }])
  expect(anomalies[0]!.steps.map(({ kind }) => kind)).toContain("rw")
  expect(auditExplanation(history, anomalies[0]!)).toBeUndefined()
})

test("a cycle is explained where a list reverses the appends of one transaction", () => {
  expect(counts("append x 1, append x 2\nappend x 3\nr x [2 3 1]")).toEqual({ G0: "1 groups", G1b: "1 reads" })
})

const readSkew = "append x 1, append y 1\nr x [1], r y []"
const writeSkew = "r x [], append y 1\nr y [], append x 1"
const lostUpdate = "r x [], append x 1\nr x [], append x 2\nr x [], append x 3\nr x [1 2 3]"
const abortedRead = "aborted append x 1\nr x [1]\nr x [1]"
const everything = beside(
  readSkew,
  readSkew,
  readSkew,
  writeSkew,
  writeSkew,
  lostUpdate,
  abortedRead,
  "append x 1, append x 2\nr x [1]",
  "append x 1, r x []",
  "append x 1, append y 1\nappend x 2, append y 2\nr x [1 2], r y [2 1]",
  "append x 1, r y [1]\nr x [1], append y 1",
  "append x 1\nr x [1], r y []\nappend y 1\nr y [1], r x []"
)

describe("every kind is counted", () => {
  const belowSnapshots = { G0: "1 groups", G1a: "2 reads", G1b: "1 reads", G1c: "1 groups", internal: "1 reads" }

  test("in lists", () => {
    expect(counts(everything, "serializable")).toEqual({
      ...belowSnapshots,
      "lost-update": "1 versions",
      "G-single": "3 groups",
      "G-nonadjacent": "1 groups",
      "G2-item": "2 groups"
    })
  })

  test("unless the level allows it", () => {
    expect(counts(everything, "read-committed")).toEqual(belowSnapshots)
    expect(counts(everything, "read-uncommitted")).toEqual({ G0: "1 groups" })
  })

  test("in registers", () => {
    const lost = "w x 1\nr x 1, w x 2\nr x 1, w x 3"
    const skews = ["w x 1, w y 1\nr x 1, r y nil", "w x 1\nr x 1, w y 1\nr y nil, r x 1, w x 2"]
    expect(counts(beside("aborted w x 1\nr x 1", lost, lost, ...skews))).toEqual({
      G1a: "1 reads",
      "lost-update": "2 versions",
      "G-single": "1 groups",
      "G2-item": "1 groups"
    })
  })

  test("in registers whose order follows from a read of another key", () => {
    const skew = "w x 1, w y 1\nr x 1, w y 2\nr y 1, w x 2"
    expect(counts(beside(skew, skew))).toEqual({ "G2-item": "2 groups" })
  })

  test("and a wrong read hides no cycle that needs a search", () => {
    expect(counts("aborted w y 1\nr y 1\nw x 1\n> w x 2\n> r x 1")).toEqual({
      G1a: "1 reads",
      "G-single-realtime": "1 examples"
    })
  })

  test("in a list that contains an aborted element", () => {
    const history = "aborted append x 9\nappend x 1, append y 1\nr x [9 1], r y []"
    expect(counts(history)).toEqual({ G1a: "1 reads", "G-single": "1 groups" })
  })

  test("in cycles through real time", () => {
    const history = `${beside(abortedRead, writeSkew)}\nappend a 1\n> r a []\n> append b 1\n> r b []`
    expect(counts(history)).toEqual({ G1a: "2 reads", "G2-item": "1 groups", "G-single-realtime": "2 groups" })
  })
})

describe("the summary", () => {
  const summary = (text: string): string => {
    const { anomalies, incomplete } = verifyTransactions(fromNotation(text))
    return summaryLines(anomalies, incomplete).join("\n")
  }

  test("has one line if the list is complete", () => {
    expect(summary(beside(abortedRead, readSkew))).toBe("anomalies: G1a (2 reads), G-single (1 group)")
  })

  test.each([
    [/G-single \(not counted\)\nthere may be more: .*order of some writes/, "w x 1, w y 1\nw x 2, w y 2\nr x 1, r y 2"],
    [/there may be more: lists whose reads fit no order/, "append x 1\nr x [1 7]"],
    [/there may be more: values that .* were left out/, beside(readSkew, "append x 1\nappend x 1\nr x [1]")]
  ])("says %s", (expected, text) => {
    expect(summary(text)).toMatch(expected)
  })

  test("says that time ran out, and keeps the anomaly that decided the verdict", () => {
    const history = transactionsOf(fromNotation(beside(abortedRead, readSkew)))
    const result = checkTransactions(history)
    const late = { ...result, placement: { ...result.placement!, patience: new Deadline(0) } }
    expect(listAnomalies(late, history)).toMatchObject({ anomalies: [{ name: "G1a" }], incomplete: ["time ran out"] })
  })
})
