// Goal: the assumptions behind the models of shards hold. Method: check every state and edge of the small models.
import { describe, expect, it } from "vitest"
import { explore } from "../../../../check/tools/explorer/Explore.ts"
import { decodeShardedWorld } from "../../../../check/models/families/Decode.ts"
import { shardsModels } from "../../../../check/models/table/load.ts"
import { shardsModel } from "../../../../check/models/families/ShardsModel.ts"
import { tlaOfWorld } from "../../../../check/models/families/ShardsModule.ts"
import { parseValue } from "../../../../check/tools/tlc/Value.ts"
import type { TlaRecord } from "../../../../check/tools/tlc/Value.ts"
import { actions } from "../../../../check/models/kv/KV.ts"
import { worldLines } from "../../../../check/models/shards/StateText.ts"
import { long } from "../../../support/long.ts"

const small = ["shards-move", "shards-expiry", "shards-gain", "shards-down", "shards-ahead", "shards-ahead-leaders"]

describe.each(shardsModels().filter(({ name }) => small.includes(name)))("$name", (spec) => {
  const explored = explore({ ...shardsModel(spec), properties: [], mustReach: [] })

  it("the state graph has no cycle, so every behaviour ends, as EndsSettled assumes", async () => {
    const { graph } = await explored
    const next = Map.groupBy(graph.edges(), ({ from }) => from)
    const arrivals = new Map<number, number>()
    for (const { to } of graph.edges()) arrivals.set(to, (arrivals.get(to) ?? 0) + 1)
    // Worlds without an edge to them are taken away until none is left.
    const free = [0]
    let taken = 0
    for (let world = free.pop(); world !== undefined; world = free.pop()) {
      taken++
      for (const { to } of next.get(world) ?? []) {
        arrivals.set(to, arrivals.get(to)! - 1)
        if (arrivals.get(to) === 0) free.push(to)
      }
    }
    expect(taken).toBe(graph.size)
  })

  it("each state survives encoding to TLA+ and decoding, and no two states print alike", long, async () => {
    const { graph } = await explored
    const texts = new Set<string>()
    for (let n = 0; n < graph.size; n++) {
      const world = graph.world(n)
      texts.add(JSON.stringify([worldLines(world.actors[0]!), world.left]))
      expect(decodeShardedWorld(parseValue(tlaOfWorld(spec, world)) as TlaRecord)).toEqual(world)
    }
    expect(texts.size).toBe(graph.size)
  })
})

it("some model must reach each action of KV.tla, and every model must reach a call that returns", () => {
  const models = shardsModels()
  for (const { mustReach } of models)
    expect(mustReach).toEqual(expect.arrayContaining(["Invoke", "TakeEffect", "Return"]))
  expect(actions.filter((name) => !models.some(({ mustReach }) => mustReach.includes(name)))).toEqual([])
})
