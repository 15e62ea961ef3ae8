// Goal: a check ends within a second of its time limit. Method: each step of the model takes a millisecond of a test clock.
import { runInNewContext } from "node:vm"
import { expect, test } from "vitest"
import {
  assertLinearizable,
  checkLinearizable,
  checkSequential,
  OnlineChecker,
  OnlineFeed
} from "../../../../entries/linearizability.ts"
import { limited } from "../../../../check/tools/linearizability/procedures/work.ts"
import { withStepClock } from "./stepClock.ts"

const sum = {
  name: "sum",
  init: 0,
  step: (total, x) => x.op !== "read" ? total + x.value : x.return === null || x.output === total ? total : undefined
}
const call = (client, op, value, start, end, output = null) => ({
  client,
  op,
  key: "k",
  value,
  call: start,
  return: end,
  output
})
const adds = (count, end) => Array.from({ length: count }, (_, i) => call(i, "add", 2 + 2 * i, 0, end))
const oddRead = call(1000, "read", null, 2, 3, 1)
const timeoutMs = 3000

const online = (history, model, options) => {
  const checker = new OnlineChecker(model, options)
  const feed = new OnlineFeed(checker)
  for (const x of history) feed.add(x)
  feed.end()
  return checker.result()
}

test.for(
  [checkLinearizable, checkSequential, online].flatMap((check) => [
    { name: check.name, check, calls: "concurrent calls", end: 1 },
    { name: check.name, check, calls: "calls that time out", end: null }
  ])
)("$name stops a search of 500 $calls", ({ check, end }) => {
  expect(check([...adds(500, end), oddRead], withStepClock(sum, 1), { timeoutMs }).verdict).toBe("unknown")
  expect(performance.now()).toBeGreaterThan(timeoutMs)
  expect(performance.now()).toBeLessThan(timeoutMs + 1000)
})

test("an explanation stops too", () => {
  const history = [...adds(500, 1), oddRead].map((x, i) => ({ ...x, call: 2 * i, return: 2 * i + 1 }))
  const { keys } = checkLinearizable(history, withStepClock(sum, 1), { timeoutMs })
  expect(keys[0].explanation).toMatchObject({ blocked: 500, isMinimal: false })
  expect(performance.now()).toBeLessThan(timeoutMs + 1000)
})

test("an assertion has one limit, also for the operations that never returned", () => {
  const silent = [call(100, "tip", 0.5, -2, null), call(101, "bonus", 0.25, -1, null)]
  const history = [...silent, ...adds(40, 1), { ...oddRead, output: 40 * 41 + 0.75 }]
  expect(() => assertLinearizable(history, withStepClock(sum, 0.5), { timeoutMs })).toThrow("never returned")
  expect(performance.now()).toBeLessThan(timeoutMs + 1000)
})

test("an undecided test is advised to read after each round", () => {
  expect(() => assertLinearizable([...adds(500, 1), oddRead], withStepClock(sum, 1), { timeoutMs }))
    .toThrow("read the whole state after each round")
})

test("a search that was terminated, as by Ctrl-C in a REPL, does not limit the next check", () => {
  const model = withStepClock(sum, 1)
  const hang = () =>
    limited({ deadline: 1, bytes: 0 }, () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0))
  expect(() => runInNewContext("hang()", { hang }, { timeout: 200 })).toThrow("timed out")
  expect(checkLinearizable(adds(100, 1), model, { timeoutMs: Infinity }).verdict).toBe("ok")
})
