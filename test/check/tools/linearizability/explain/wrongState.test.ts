// A violation without a small core is explained by the state, with little work.
import { expect, test } from "vitest"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Operation } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Model } from "../../../../../check/tools/linearizability/history/Model.ts"
import type { Explanation } from "../../../../../check/tools/linearizability/history/Result.ts"
import { counter } from "../../../../../check/tools/linearizability/models/counter.ts"
import { explanationText } from "../../../../../check/tools/linearizability/pictures/Timeline.ts"
import { long } from "../../../../support/long.ts"

const at = (call: number, op: string, value: number | null, output: number | null = null): Operation => ({
  client: 1,
  key: "hits",
  op,
  value,
  output,
  call,
  return: call + 5
})

/** Additions in sequence, of 1 to `sizes` in turn. */
const adds = (count: number, sizes: number): Array<Operation> =>
  Array.from({ length: count }, (_, k) => at(10 * k, "add", 1 + (k % sizes)))

const pending = (value: number): Operation => ({ ...at(0, "add", value), client: 1 + value, return: null })

/** Without a deadline or much memory to fill, only the limit on work ends the search for a core. */
const explain = (operations: ReadonlyArray<Operation>, model: Model = counter): Explanation => {
  const [key] = decideLinearizability(operations, model, { timeoutMs: Infinity, memoryBytes: 2 ** 28 }).keys
  if (key?.verdict !== "illegal") throw new Error("expected a violation")
  return key.explanation!
}

const doubled = [...adds(80, 5), at(1000, "read", null, 245)]

test.each([
  ["many additions", doubled, "read() returned 245, but the counter was 240"],
  ["few additions", [...adds(3, 5), at(1000, "read", null, 9)], "read() returned 9, but the counter was 6"],
  ["equal additions", [...adds(80, 1), at(1000, "read", null, 81)], "read() returned 81, but the counter was 80"],
  ["additions with results", [...adds(80, 5), at(1000, "add", 1, 242)], "add(1) returned 242, but the counter was 240"],
  ["no addition", [at(0, "read", null, 1)], "read() returned 1, but the counter was 0"],
  [
    "a pending addition",
    [pending(2), ...doubled],
    "read() returned 245, but the counter was 240 or 242 when it returned"
  ],
  [
    "many pending additions",
    [...[1000, 2000, 4000].map(pending), ...doubled],
    "read() returned 245, but the counter was 240 after one of the longest valid orders"
  ]
])("a counter that is too high after %s is named with its value", (_, operations, reason) => {
  expect(explain(operations).reason).toBe(`client 1's ${reason}`)
})

test("a custom model's state is named, and the search for a core gives up", long, () => {
  // With 10 of each size unknown, a full search has 11^5 states, and finds that the read alone is a core.
  const operations = [...adds(50, 5), at(1000, "read", null, 155)]
  const model: Model = { name: "hits", init: 0, step: counter.step }
  expect(explain(operations, model)).toMatchObject({
    reason: "client 1's read() returned 155, but the state was 150",
    blocked: 50,
    isMinimal: false
  })
})

test("an update that overlaps another is compared with the state at its return", () => {
  const operations = [{ ...at(0, "add", 1, 9), return: 50 }, { ...at(10, "add", 5), client: 2 }]
  expect(explain(operations).reason).toBe("client 1's add(1) returned 9, but the counter was 5 when it returned")
})

test("a stale read of a counter keeps its name", () => {
  expect(explain([...adds(80, 5), at(1000, "read", null, 235)]).reason).toMatch(/^a stale read/)
})

test("the timeline shows only the end of a large core that was not shrunk", long, () => {
  const explainable = { key: "hits", operations: doubled.length, explanation: explain(doubled) }
  expect(explanationText(History.of(doubled), counter, explainable)).toContain("75 other operations are not shown")
})

test.each([[1n, "1n"], [{ sum: 1n }, "{ sum: 1n }"], [new Map([["a", 1]]), "Map(1) { 'a' => 1 }"]])(
  "a state that is not JSON is named: case %#",
  (init, text) => {
    const step = (state, x) => x.return === null || x.output === 1 ? state : undefined
    expect(explain([at(0, "read", null, 2)], { name: "one", init, step, equal: () => true, hash: () => 0 }).reason)
      .toBe(`client 1's read() returned 2, but the state was ${text}`)
  }
)
