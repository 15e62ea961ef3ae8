// Goal: the simulation reaches group commit, which no trace shows. Method: count the queues that only it delays.
import { expect, onTestFinished, test, vi } from "vitest"
import { fuzzRuntime } from "../../../../../check/runs/simulation/replicas/Fuzz.ts"
import { Batching } from "../../../../../src/shell/replica/Batching.ts"
import { long } from "../../../../support/long.ts"

test("in some runs, a leader delays a batch for group commit", long, async () => {
  const isDue = vi.spyOn(Batching.prototype, "isDue")
  onTestFinished(() => isDue.mockRestore())
  expect((await fuzzRuntime({ servers: 3, runs: 20, seed: 1 })).failure).toBeUndefined()
  const held = isDue.mock.calls.filter(([{ inFlight, queued, reads }], n) =>
    queued > inFlight + reads && isDue.mock.results[n]!.value === false
  )
  expect(held.length).toBeGreaterThan(0)
})
