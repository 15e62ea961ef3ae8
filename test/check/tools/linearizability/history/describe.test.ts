// Goal: the online checker reports a violation also if JSON has no text for a value of a call. Method: a counter with a custom `step`,
// whose last read is wrong.
import { expect, test } from "vitest"
import { OnlineChecker } from "../../../../../entries/linearizability.ts"

const counter = (countOf = Number) => ({
  name: "counter",
  init: 0,
  step: (n, x) => x.op === "incr" ? n + 1 : x.return === null || countOf(x.output) === n ? n : undefined
})

/** The verdict and the reason after these calls `[op, value, output]` of one client. */
const reportOn = (model, calls) => {
  const checker = new OnlineChecker(model, { timeoutMs: Infinity })
  const violations = calls.map(([op, value, output], n) =>
    checker.complete(checker.invoke({ client: 1, op, key: "k", value }, 2 * n), 2 * n + 1, output)
  )
  return `${checker.result().verdict}: ${violations.find(Boolean)?.reason ?? ""}`
}

test.for([
  ["get() -> 5n", null, 5n],
  ["get({ id: 1n }) -> 5", { id: 1n }, 5],
  ['get("n", undefined) -> 5', ["n", undefined], 5],
  ["get([Function: abs]) -> 5", Math.abs, 5],
  ['get({"a":1,"b":["x"]}) -> 5', { b: ["x"], a: 1 }, 5]
])("the reason shows %s", ([call, value, output]) => {
  expect(reportOn(counter(), [["get", value, output]])).toContain(`illegal: client 1's ${call} has no place`)
})

test("the reason is one line, although an Error has a stack", () => {
  const cause = Object.assign(new Error("x"), { stack: "Error: x\n    at f" })
  for (const value of [{ cause }, { cause, id: 1n }]) {
    expect(reportOn(counter(), [["get", value, 5]])).toMatch(/^illegal: [^\n]+$/)
  }
})

test("right bigints pass, and a wrong Set is found after a right one", () => {
  expect(reportOn(counter(), [["incr", null, null], ["get", null, 1n]])).toBe("ok: ")
  expect(reportOn(counter(({ size }) => size), [["get", null, new Set()], ["get", null, new Set([1])]]))
    .toMatch(/^illegal/)
})
