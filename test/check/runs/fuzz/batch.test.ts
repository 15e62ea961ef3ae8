// Goal: a batch that misses a coverage gate continues, up to a limit, and its further runs replay.
// Method: the simulators' search loop, with runs that only count an event.
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { failureText, maxRounds, missedRates, NoSuchPath } from "../../../../check/runs/fuzz/batch.ts"
import { firstFailure } from "../../../../check/runs/fuzz/firstFailure.ts"
import { duration, fuzzKind } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import type { FuzzOptions, RuntimeFuzzResult } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import { plans } from "../../../../check/runs/simulation/replicas/Plan.ts"

const runs = 5
const limit = maxRounds * runs
const planTexts = (await fc.sample(plans(3, duration), { seed: 1, numRuns: limit })).map((plan) => JSON.stringify(plan))

interface Script extends Partial<FuzzOptions<unknown>> {
  /** The number of events in a run. The gate requires an average of 1. */
  readonly events: (run: number) => number
  readonly violatingRun?: number
}

const batch = ({ events, violatingRun, ...options }: Script): Promise<RuntimeFuzzResult> =>
  fuzzKind(
    {
      plans: (servers) => plans(servers, duration),
      run: (plan) => {
        const run = planTexts.indexOf(JSON.stringify(plan))
        const violation = run === violatingRun ? { property: "Safety", detail: `run ${run}` } : undefined
        return { violation, counts: { rare: events(run) }, story: "", time: 0 }
      },
      steps: () => 1,
      missed: (counts, done) => missedRates({ rare: 1 }, counts, done, "run")
    },
    { servers: 3, runs, seed: 1, shrink: false, ...options }
  )

it.each([[0, runs], [runs, 2 * runs], [limit - 1, limit]])(
  "a batch that meets its gate in run %i passes after %i runs",
  async (eventful, expected) => {
    const result = await batch({ events: (run) => run === eventful ? limit : 0 })
    expect([result.failure, result.interrupted, result.runs]).toEqual([undefined, false, expected])
  }
)

it.each<readonly [string, Script["events"], string]>([
  ["never occurs", () => 0, "0.00"],
  ["is frequent enough only in the further runs", (run) => run < runs ? 0 : 1, "0.75"]
])("a batch fails at the limit if an event %s", async (_, events, rate) => {
  expect(await batch({ events })).toMatchObject({
    runs: limit,
    interrupted: false,
    failure: { property: "Richness", detail: `rare: ${rate} per run, at least 1 expected` }
  })
})

it("a missed gate is reported as coverage not reached, and a violation by its property", async () => {
  const { failure } = await batch({ events: () => 0 })
  expect(failureText(failure!)).toBe("coverage not reached: rare: 0.00 per run, at least 1 expected")
  expect(failureText({ property: "LogMatching", detail: "s1" })).toBe("LogMatching: s1")
})

it("a violation in a further run replays with the requested number of runs", async () => {
  const script: Script = { events: () => 0, violatingRun: 12 }
  const { failure } = await batch(script)
  expect(failure).toMatchObject({ property: "Safety", path: "12" })
  expect((await batch({ ...script, path: "12" })).failure).toEqual(failure)
})

it.each(["0:99999", "0:99999:1"])("the path %s leads to no run, and is refused", async (path) => {
  await expect(batch({ events: () => 0, path })).rejects.toThrow(new NoSuchPath(path))
})

it("an error of the plans is not blamed on the path", async () => {
  const broken = fc.nat().map((): never => {
    throw new Error("no plan")
  })
  const search = { plans: broken, run: () => ({ violation: undefined }), runs, seed: 1, path: "0", onRun: () => {} }
  await expect(firstFailure(search)).rejects.toThrow("no plan")
})

it("an interrupted batch is not judged by its gates", async () => {
  const stop = new AbortController()
  const result = await batch({ events: () => 0, signal: stop.signal, onRun: (_, run) => run === 6 && stop.abort() })
  expect([result.failure, result.interrupted, result.runs]).toEqual([undefined, true, 7])
})

it("a shrunk run violates the same property as the run that was found", async () => {
  const { failure } = await firstFailure({
    plans: fc.noBias(fc.integer({ min: 0, max: 1_000_000 })),
    run: (n) => ({ violation: n < 10 ? undefined : { property: n < 100 ? "Exception" : "Safety", detail: `${n}` } }),
    runs: 1,
    seed: 1,
    onRun: ({ violation }) => expect(violation?.property).toBe("Safety")
  })
  expect(failure?.violation).toEqual({ property: "Safety", detail: "100" })
})
