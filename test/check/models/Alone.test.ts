// Goal: a server that continues alone, out of two, has every committed entry.
// Method: add that step, once and at any moment, to the models of other membership changes.
import { expect, test } from "vitest"
import { explore } from "../../../entries/explorer.ts"
import { oneOfTwoLayer } from "../../../check/models/compare/OneOfTwoLayer.ts"
import { counterexampleText } from "../../../check/models/counterexample/counterexampleText.ts"
import { loadModels, raftModels } from "../../../check/models/table/load.ts"
import type { OneOfTwoSpec } from "../../../check/models/table/Table.ts"

// Whichever server it is, whenever it does so, and whatever the other one has.
test.each(["first-two", "again", "leader-leaves", "learner"])(
  "a server that continues alone, out of two, has every committed entry: %s",
  async (name) => {
    const spec = raftModels().find((one) => one.name === name)!
    const { result } = await explore(oneOfTwoLayer({ ...spec, layer: "one-of-two", mustReach: [] }).model)
    expect(result.violations).toEqual([])
    expect(result.complete).toBe(true)
    expect(result.labels["GoOnAloneAction"]).toBeGreaterThan(0)
  }
)

test("a counterexample replays whatever the order of the messages in its states", async () => {
  const spec = loadModels().find((one): one is OneOfTwoSpec => one.layer === "one-of-two")!
  const layer = oneOfTwoLayer(spec)
  const { result } = await explore({
    ...layer.model,
    mustReach: [],
    properties: [{
      name: "Never",
      reads: "world",
      holds: ({ left, messages }) => left["alone"]! > 0 || messages.length < 3
    }]
  })
  const found = result.violations.find((one) => one.kind === "property")
  const worlds = found!.trace.map(({ world }) => ({ ...world, messages: world.messages.toReversed() }))
  expect(worlds.length).toBeGreaterThan(3)
  expect(layer.refuted(worlds, "LacksNothing")).toBe("the property holds")
  expect(counterexampleText(spec, worlds, "")).toContain(" continues without the other server.\n")
})
