// Only mutation testing runs this file. It is in no tier, because `lockstep check` runs the same batch.
import { expect, it } from "vitest"
import { leastRuns, missedGates } from "../../../../../check/runs/simulation/system/EventCoverage.ts"
import { fuzzSystem } from "../../../../../check/runs/simulation/system/Fuzz.ts"

it("The whole system violates nothing in two runs of each profile", async () => {
  const { failure, richness, runs } = await fuzzSystem({ servers: 3, runs: leastRuns, seed: 1, shrink: false })
  expect(failure).toBeUndefined()
  expect(runs).toBeGreaterThanOrEqual(leastRuns)
  expect(missedGates(richness)).toEqual([])
})
