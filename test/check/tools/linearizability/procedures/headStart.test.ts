// Goal: a history in the order of its calls costs two calls of the model's function each, one for the search and one for
// the replay. The campaign compares the head start's orders with a brute force.
import { expect, test } from "vitest"
import { checkLinearizable, sequential } from "../../../../../entries/linearizability.ts"
import { timed } from "../models/entries.ts"
import { withStepClock } from "../stepClock.ts"

/** Eight calls overlap at each moment. */
const history = (length) => timed(...Array.from({ length }, (_, n) => [n % 8, "swap", n + 1, n, 2 * n, 2 * n + 15]))

test("a program's function runs twice for each call, and two states are hashed", () => {
  let [calls, hashes] = [0, 0]
  const swap = ({ inner }, n) => (calls++, [{ inner: { n } }, inner.n])
  const model = sequential({ inner: { n: 0 } }, { swap }, { hash: ({ inner }) => (hashes++, inner.n) })
  expect(checkLinearizable(history(1000), model, { timeoutMs: Infinity }).verdict).toBe("ok")
  // The first calls also run on copies.
  expect(calls).toBeLessThan(2050)
  expect(hashes).toBe(2)
})

test.for([
  ["the initial state", { init: new Map(), step: (map, x) => x.return === null || x.output >= 0 ? map : undefined }],
  ["a later state", { init: 0, step: (_, x) => x.return === null || x.output >= 0 ? new Map() : undefined }]
])("an easy history still shows that %s is not JSON", ([, model]) => {
  expect(() => checkLinearizable(history(20), { name: "own", ...model })).toThrow("are not plain JSON")
})

test("a state with a cycle is refused", () => {
  const step = (_, x) => {
    const state = {}
    return x.return === null || x.output >= 0 ? Object.assign(state, { state }) : undefined
  }
  expect(() => checkLinearizable(history(20), { name: "own", init: 0, step }, { timeoutMs: Infinity })).toThrow()
})

test("the test of a slow model ends at the time limit", () => {
  const step = (n, x) => x.return === null || x.output === n ? x.value : undefined
  const { keys: [key] } = checkLinearizable(history(50), withStepClock({ name: "slow", init: 0, step }, 10), {
    timeoutMs: 100
  })
  expect(key).toMatchObject({ verdict: "unknown", reason: "time" })
  expect(performance.now()).toBeLessThan(150)
})
