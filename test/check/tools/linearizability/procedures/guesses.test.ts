// Goal: the tests that people write by hand are decided. Method: the benchmark's corpus, with a limit on the model's steps.
import { expect, test } from "vitest"
import { correctCase, manyKeyCases } from "../../../../../bench/compare/corpora/cases.ts"
import { modelOf, services } from "../../../../../bench/compare/corpora/services.ts"
import { shapes } from "../../../../../bench/compare/corpora/shapes.ts"
import { cases as benchmarkCases } from "../../../../../bench/ownModel/cases.ts"
import { modelOf as ownModelOf } from "../../../../../bench/ownModel/models.ts"
import { checkLinearizable, set } from "../../../../../entries/linearizability.ts"
import { withStepClock } from "../stepClock.ts"

/** Each check may take 100,000 steps. */
const undecided = (service, cases) => {
  const model = withStepClock(modelOf(services[service], "step"), 0.001)
  return cases.filter(({ history }) => checkLinearizable(history, model, { timeoutMs: 100 }).verdict !== "ok")
    .map(({ name }) => name)
}

test.for(Object.keys(services))("each shape passes on a %s that acts at its calls, or at its returns", (service) => {
  const cases = Object.keys(shapes).flatMap((shape) =>
    ["call", "pipeline", "return"].map((timing) => correctCase(service, shape, timing, 48, 1))
  )
  expect(undecided(service, cases)).toEqual([])
})

test.for(["workers-write", "workers-mixed", "produce-consume", "retries"])(
  "a queue that acts nearly in the order of calls passes: %s",
  (shape) => {
    const size = shape === "workers-write" ? 48 : 160
    expect(undecided("queue", [correctCase("queue", shape, "near-call", size, 1)])).toEqual([])
  }
)

test.for(["queue", "map"])("a %s passes if equal calls are lost, and only some of them take effect", (service) => {
  const cases = ["retries", "pairs-retry"].flatMap((shape) =>
    [2, 3, 4].map((seed) => correctCase(service, shape, "pipeline", service === "map" ? 160 : 400, seed))
  )
  expect(undecided(service, cases)).toEqual([])
})

test.for(["redis-queue", "redis-stack", "redis-priorities"])(
  "%s takes at most five steps for each call",
  async (name) => {
    const { histories, model } = benchmarkCases.find((one) => one.name === name)
    const [history] = await histories("")
    const { init, step } = ownModelOf(model)
    const counted = withStepClock({ name, init, step }, 2 ** -10)
    expect(checkLinearizable(history, counted, { timeoutMs: Infinity }).verdict).toBe("ok")
    expect(performance.now() * 2 ** 10).toBeLessThan(5 * history.length)
  }
)

test("many keys pass, also if their timings alternate", () => {
  const cases = manyKeyCases(30, 1)
  expect(cases).toHaveLength(8)
  expect(undecided("set", cases)).toEqual([])
})

test.for([false, true])("the built-in set passes 40 races of an add and a remove, if the add wins: %s", (addWins) => {
  const ids = Array.from({ length: 40 }, (_, id) => id)
  const call = (client, op, value, at, output = null) => ({
    client,
    op,
    key: "",
    value,
    call: at,
    return: at + 5,
    output
  })
  const races = ids.flatMap((id) => [call(0, "add", id, 10 * id), call(1, "remove", id, 10 * id + 1)])
  const history = [...races, call(0, "read", null, 1000, addWins ? ids : [])]
  expect(checkLinearizable(history, set, { timeoutMs: Infinity, memoryBytes: 2 ** 23 }).verdict).toBe("ok")
})
