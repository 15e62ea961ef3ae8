// Goal: no liveness property holds of a graph that was cut off. Method: each way to cut a small model.
import { expect, test, vi } from "vitest"
import { exploreLiveness, livenessViolations } from "../../../../check/models/families/exploreLiveness.ts"
import { raftModels } from "../../../../check/models/table/load.ts"
import { Locals } from "../../../../check/tools/explorer/Locals.ts"

const named = (model: string) => raftModels().find(({ name }) => name === model)!

test("a stopped search is incomplete", async () => {
  const found = await exploreLiveness(named("one-server"), { signal: AbortSignal.abort() })
  expect(livenessViolations(found)).toEqual(["incomplete"])
})

test("the bound on terms is reported, also if only another property is selected", async () => {
  const spec = { ...named("one-server"), maxTerm: -1 }
  expect(livenessViolations(await exploreLiveness(spec))).toEqual(["violates WithinHorizon"])
  expect(livenessViolations(await exploreLiveness(spec, { names: ["EventuallyLeader"] }))).toEqual(["incomplete"])
})

test("a search that has dropped live messages is incomplete", async ({ onTestFinished }) => {
  const isDead = vi.spyOn(Locals.prototype, "isDead").mockReturnValue(true)
  onTestFinished(() => isDead.mockRestore())
  expect(livenessViolations(await exploreLiveness({ ...named("split-vote"), prune: true }))).toEqual(["incomplete"])
})

test.for([{ memory: 1, states: Infinity }, { memory: Infinity, states: 1_000 }])(
  "a search beyond a budget of $memory bytes and $states states is incomplete",
  async (budget) => {
    expect(livenessViolations(await exploreLiveness(named("first-term"), { budget }))).toEqual(["incomplete"])
  }
)
