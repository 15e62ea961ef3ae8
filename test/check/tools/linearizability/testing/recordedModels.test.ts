// Goal: `Recorder` with timeouts keeps the verdict of each built-in model. Method: clients call a service that follows
// the model's specification. A call that times out takes effect before the timeout, later or never.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, beforeEach, expect, test, vi } from "vitest"
import { checkLinearizable, OperationTimeout, Recorder, verifyFiles } from "../../../../../entries/linearizability.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import type { Model } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { seed } from "../../../../support/seed.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { sized } from "../../../../support/tier.ts"
import { CHOSEN_OUTCOMES, specifications } from "../models/specifications.ts"

const file = join(temporaryDirectory(), "history.jsonl")
const TIMEOUT_MS = 10

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }))
afterEach(() => void vi.useRealTimers())

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

/** A service that `forgets` returns to its initial state now and then. */
const record = async (name: string, random: Random, forgets: boolean) => {
  const { calls, initial, outcomes } = specifications[name]!
  const recorder = new Recorder({ timeoutMs: TIMEOUT_MS })
  let [state, timeouts] = [initial[0], 0]
  const latency = () => sleep(random.percent(6) ? TIMEOUT_MS + random.below(10) : random.below(4))
  const runs = [0, 1, 2].map(async (client) => {
    const call = async (op, value) => {
      await latency()
      const possible = outcomes(state, { client, op, value }).slice(0, CHOSEN_OUTCOMES)
      if (possible.length === 0 || random.percent(3)) return new Promise(() => {})
      const [output, next] = random.of(possible)
      state = forgets && random.percent(40) ? initial[0] : next
      await latency()
      return output
    }
    const recorded = recorder.wrap(
      { call },
      { call: (op, value) => ({ op, key: "k", value }) },
      { keepsNumber: name.endsWith("lock") }
    )
    for (let n = 0; n < 6; n++) {
      const [op, value = null] = random.of(calls(1 + random.below(4)))
      await recorded.call(op, value).catch((error) => {
        expect(error).toBeInstanceOf(OperationTimeout)
        timeouts++
      })
    }
  })
  await Promise.all([...runs, vi.runAllTimersAsync()])
  return { history: recorder.history(), timeouts }
}

/** The command calls a history without evidence `unknown`, so only violations are compared. */
const isIllegal = async (history, model: Model) => {
  writeFileSync(file, history.operations().map((x) => JSON.stringify(x)).join("\n"))
  const { verdict } = checkLinearizable(history, model, { explanations: false, timeoutMs: Infinity })
  const report = await verifyFiles([file], { model: model.name, explanations: false, timeoutMs: Infinity })
  expect([verdict === "unknown", report.verdict === "illegal"]).toEqual([false, verdict === "illegal"])
  return verdict === "illegal"
}

test.for(Object.entries(models))("%s passes a correct service, and fails one that forgets", async ([name, model]) => {
  const random = new Random(seed)
  const met = { timeouts: 0, violations: 0 }
  for (let n = 0; n < sized(20, 300); n++) {
    const { history, timeouts } = await record(name, random, false)
    expect(await isIllegal(history, model), JSON.stringify(history.operations())).toBe(false)
    met.timeouts += timeouts
    if (await isIllegal((await record(name, random, true)).history, model)) met.violations++
  }
  expect(met.timeouts).toBeGreaterThan(20)
  expect(met.violations).toBeGreaterThan(0)
})
