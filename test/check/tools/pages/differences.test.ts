// Goal: a reason compares the two values that are its cause, and no others. Method: documents with several fields, of
// which each pair differs first in another one, and letters that look the same.
import { expect, test } from "vitest"
import { checkWorkload } from "../../../../check/tools/linearizability/workloads/checkWorkload.ts"
import { echo } from "../../../../check/tools/linearizability/workloads/echo.ts"
import { differenceOf } from "../../../../check/tools/pages/ValueLabels.ts"
import { anomalyLines } from "../../../../check/tools/transactions/explain/anomalyText.ts"
import { verifyTransactions } from "../../../../check/tools/transactions/verifyTransactions.ts"
import { cas, checkLinearizable, History, kv, sequential, versioned } from "../../../../entries/linearizability.ts"

const filler = "-".repeat(40)
const account = (balance, status = "open") => `${filler}balance=${balance}${filler}status=${status}${filler}`
const cyrillic = "\u0430dmin"

const inTurn = (calls) =>
  History.of(
    calls.map(([op, value, output = null], n) => ({
      client: n,
      key: "k",
      op,
      value,
      output,
      call: 2 * n,
      return: 2 * n + 1
    }))
  )
const reasonOf = (model, ...calls) => checkLinearizable(inTurn(calls), model).keys[0].explanation.reason

const program = sequential(
  { text: null },
  { write: (_, text) => [{ text }, null], read: (state) => [state, state.text] }
)
const ownNames = {
  name: "mine",
  init: null,
  step: (state, x) => x.op === "store" ? x.value[1] : x.return === null || x.output === state ? state : undefined,
  reads: (x) => x.op === "load"
}

test.for([["cas", cas, true], ["versioned", versioned, 7]])(
  "a wrong compare-and-set of %s compares its expected value with the state",
  ([, model, output]) => {
    const reason = reasonOf(model, ["write", account(250)], ["cas", [account(100), account(100, "closed")], output])
    expect(reason).toMatch(/#\d has …-+balance=100-+…, and (#\d|the state) has …-+balance=250-+…\)$/)
    const [, expected] = /cas\((#\d)/.exec(reason)
    expect(reason).toContain(`(${expected} and `)
  }
)

test("a compare-and-set that failed on its expected value compares nothing", () => {
  expect(reasonOf(cas, ["write", account(100)], ["cas", [account(100), account(250)], false])).not.toContain("differ")
})

test("a stale read compares the old value with what a compare-and-set wrote", () => {
  const calls = [["write", account(1)], ["cas", [account(1), account(2)], true], ["read", null, account(1)]]
  expect(reasonOf(cas, ...calls)).toMatch(/^a stale read.*balance=1-+…, and #\d has …-+balance=2-/)
})

test("a stale read compares the old value with the arguments of a custom update", () => {
  const calls = [["store", ["a", account(1)]], ["store", ["a", account(2)]], ["load", null, account(1)]]
  expect(reasonOf(ownNames, ...calls)).toMatch(/^a stale read.*balance=1-+…, and #\d has …-+balance=2-/)
})

test("a stale read is not compared with an appended part", () => {
  expect(reasonOf(kv, ["put", account(1)], ["append", account(2)], ["get", null, account(1)])).not.toContain("differ")
})

test("a value that nobody wrote is compared with the state", () => {
  const calls = [["put", account(1, "paid")], ["put", account(2, "paid")], ["get", null, account(2, "pa1d")]]
  expect(reasonOf(kv, ...calls))
    .toMatch(/nobody wrote \(#\d and the state first differ .*status=pa1d.*, and the state has .*status=paid/)
})

test.for([
  ["a stale read", cas, "admin", "(the old value has U+0061 where the new value has U+0430)"],
  ["a value that nobody wrote", cas, "\u0251dmin", "(the result has U+0251 where the state has U+0430)"],
  ["a program's result", program, "admin", "(the result has U+0061 where the model's result has U+0430)"]
])("%s shows the code points of letters that look the same", ([, model, output, remark]) => {
  expect(reasonOf(model, ["write", "admin"], ["write", cyrillic], ["read", null, output])).toContain(remark)
})

test.for([
  ["a", "b", ""],
  ["é1", "é2", ""],
  ["café", "caf", ""],
  ["a\u200bb", "ab", ""],
  ["😀", "😁", " (A has U+1F600 where B has U+1F601)"],
  ["\u201c", '"', " (A has U+201C where B has U+0022)"],
  ["é", "\u{e0041}", " (A has U+00E9 where B has U+E0041)"],
  [
    `${filler}a${filler}`,
    `${filler}\u0430${filler}`,
    " (A and B first differ at character 42: A has U+0061 in …--------------a-------------…, "
    + "and B has U+0430 in …--------------\u0430-------------…)"
  ]
])("the remark on %j and %j is %j", ([a, b, remark]) => {
  expect(differenceOf({ name: "A", text: JSON.stringify(a) }, [{ name: "B", text: JSON.stringify(b) }])).toBe(remark)
})

test("a wrong echo is compared with its request", () => {
  expect(checkWorkload(inTurn([["echo", "admin", cyrillic]]), echo).keys[0].reason)
    .toContain("(the request has U+0061 where the reply has U+0430)")
})

const textOn = (...transactions) =>
  verifyTransactions(transactions.map((operations, n) => ({ client: n, call: 2 * n, return: 2 * n + 1, operations })))
    .anomalies.flatMap((anomaly) => anomalyLines(anomaly)).join(" ").replaceAll(/\s+/g, " ")

test("two lists are compared at the element where they differ", () => {
  const [a, b, c] = ["a", "b", "c"].map((status) => account(1, status))
  const text = textOn(
    [["append", "k", a]],
    [["append", "k", b]],
    [["append", "k", c]],
    [["r", "k", [a, c]]],
    [["r", "k", [a, b, c]]]
  )
  const [, remark] = /the lists differ at element 2 (\(.*?\))/.exec(text)
  expect(remark.match(/status=\w/g).toSorted()).toEqual(["status=b", "status=c"])
})

test("a transaction's read is compared with its own write", () => {
  expect(textOn([["w", "k", "admin"]], [["w", "k", cyrillic], ["r", "k", "admin"]]))
    .toContain("(the value read has U+0061 where the value written has U+0430)")
})
