// Goal: a report names no cause that the history does not prove, and a linearizable history is sequentially consistent.
import { expect, test } from "vitest"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"
import { checkLinearizable } from "../../../../../entries/linearizability.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import { checkPromise } from "../../../../../check/tools/linearizability/weaker/promises.ts"

const inTurn = (calls, gap = 5) =>
  calls.map(([op, value, output = null], n) => ({
    client: 0,
    op,
    key: "x",
    value,
    call: 10 * n,
    return: 10 * n + gap,
    output
  }))
const reasonOf = (model, calls) => checkLinearizable(inTurn(calls), model).keys[0].explanation.reason

test.each([[5, /returned 0, but the counter was 4$/], [9, /^a stale read/]])(
  "a counter's read that lacks an addition is stale only if a later read has it: %i",
  (last, reason) =>
    expect(reasonOf(models.counter, [["add", 4], ["read", null, 0], ["add", 5], ["read", null, last]])).toMatch(reason)
)

test("an append that appears again after a put is not called out of order", () => {
  expect(reasonOf(models.kv, [["append", "a"], ["put", "b"], ["get", null, "b"], ["get", null, "ba"]]))
    .toMatch(/returned "ba", but the state was "b"$/)
})

test("a linearization does not excuse a client whose call has the time of its last reply", async () => {
  const history = History.of(inTurn([["write", 1], ["read", null, null]], 10))
  expect(checkLinearizable(history, models.register).keys[0].verdict).toBe("ok")
  expect((await checkPromise(history, models.register, { consistency: "sequential" })).report.verdict).toBe("illegal")
})
