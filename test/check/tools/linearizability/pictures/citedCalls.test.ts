// Goal: a report draws every call that its headline cites, and ends with a plain sentence. Method: examples, and
// random histories in which each call has its own client.
import { expect, test } from "vitest"
import { randomHistories } from "../../../../../check/runs/histories/linearizability/randomHistories.ts"
import { vocabularies } from "../../../../../check/runs/histories/linearizability/vocabularies.ts"
import { checkLinearizable, explanationText, History } from "../../../../../entries/linearizability.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

const reportOn = (operations, model) => {
  const history = History.of(operations)
  const [key] = checkLinearizable(history, model, { timeoutMs: Infinity }).keys
  return key?.verdict === "illegal" ? explanationText(history, model, key, { width: 1000 }) : undefined
}

const inTurn = (...calls) =>
  calls.map(([op, value, output = null, more], n) => (
    { client: 0, op, key: "k", value, output, call: 2 * n, return: 2 * n + 1, ...more }
  ))

test("a dequeue that skips two elements is drawn with both cited enqueues", () => {
  const report = reportOn(inTurn(["enq", 1], ["enq", 2], ["enq", 3], ["deq", null, 3]), models.queue)
  expect(report).toContain("enq(1) had completed before client 0's enq(3) began")
  expect(report).toContain("|-- 1 enq(1) --| |== 2 enq(2) ==| |-- 3 enq(3) --| |== 4 deq() -> 3 ==|")
  expect(report.split("\n").at(-1)).toBe(
    "The history is linearizable until deq() -> 3 by client 0 returns; 3 operations had returned before. "
      + "One valid order up to that point ends in the state [1,2,3], in which the model does not allow this call."
  )
})

test("a cited write that failed is drawn at its call, and its outcome is not called unknown", () => {
  const failed = ["write", 2, null, { return: null, applied: false }]
  const report = reportOn(inTurn(["write", 1], ["read", null, 1], failed, ["read", null, 2]), models.register)
  expect(report).toContain("|-- 1 write(2) failed --| |== 2 read() -> 2 ==|")
  expect(report).toContain("-- context, 2 other operations are not shown")
  expect(report).not.toContain("unknown")
})

test("a cited call is drawn even if the core is too large to draw", () => {
  const appends = Array.from({ length: 40 }, (_, n) => ["append", `<${n}>`])
  const history = History.of(inTurn(...appends, ["get", null, appends.slice(1).map(([, text]) => text).join("")]))
  const [key] = checkLinearizable(history, models.kv).keys
  const explanation = { ...key.explanation, core: [...history.calls.keys()], isMinimal: false }
  const report = explanationText(history, models.kv, { ...key, explanation }, { width: 1000 })
  expect(report).toContain(`client 0's append("<0>") had completed`)
  expect(report).toContain(`1 append("<0>") by client 0`)
})

test.for(["register", "cas", "kv", "set", "counter", "queue", "unordered-queue"])(
  "every cited call of a random %s history is drawn",
  (name) => {
    const random = new Random(1)
    let cited = 0
    for (let n = 0; n < 150; n++) {
      const operations = randomHistories(vocabularies[name], random, 1).operations()
      const report = reportOn(operations.map((x, client) => ({ ...x, client })), vocabularies[name].model) ?? ""
      for (const [, client] of report.split("\n")[0].matchAll(/(client \d+)'s/g)) {
        expect(report).toMatch(new RegExp(`^  ${client} +\\|`, "m"))
        cited++
      }
    }
    expect(cited).toBeGreaterThan(20)
  }
)
