// Goal: one of two servers can go on alone, and lacks nothing. Method: in models of other changes, too, it may do so at any moment, once.
import { expect, test } from "vitest"
import { explore } from "../../../check/tools/explorer/index.ts"
import { oneOfTwoLayer } from "../../../check/models/compare/OneOfTwoLayer.ts"
import { loadModels, raftModels } from "../../../check/models/table/load.ts"
import type { OneOfTwoSpec } from "../../../check/models/table/Table.ts"

// Whichever server it is, whenever it does so, and whatever the other one has.
test.each(["first-two", "again", "leader-leaves", "learner"])(
  "one of two that goes on alone has all that was committed: %s",
  async (name) => {
    const spec = raftModels().find((one) => one.name === name)!
    const { result } = await explore(oneOfTwoLayer({ ...spec, layer: "one-of-two", mustReach: [] }).model)
    expect(result.violations).toEqual([])
    expect(result.complete).toBe(true)
    expect(result.labels["GoOnAloneAction"]).toBeGreaterThan(0)
  }
)

test("a behaviour is followed step by step, in whatever order its messages are", async () => {
  const layer = oneOfTwoLayer(loadModels().find((one): one is OneOfTwoSpec => one.layer === "one-of-two")!)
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
  expect(layer.told(worlds, "").text).toContain(" GoOnAloneAction\n")
})
