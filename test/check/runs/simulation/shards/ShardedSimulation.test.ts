// Goal: the simulation knows each configuration that was decided. Method: a scripted restart, on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { configurationOf } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { ShardedSimulation } from "../../../../../check/runs/simulation/shards/ShardedSimulation.ts"
import { valueOf } from "../../../../../src/kv/Map.ts"
import { figure2 } from "../../../../../src/raft/Server.ts"

test("a configuration stays decided when the only server that has applied it restarts", () => {
  const world = new ShardedSimulation({
    sharing: { shards: 2, groups: new Map([[1, ["s4"]]]), controller: ["s1", "s2", "s3"] },
    pieceSize: 100,
    configuration: configurationOf({ servers: 4, maxRaftStateBytes: -1, settings: figure2 }),
    choices: new Choices([]),
    chance: new Chance(1)
  })
  const { controller } = world
  // `world.config` is read only at the end, so that no earlier read can record the configuration.
  const holders = (): ReadonlyArray<string> =>
    controller.ids.filter((id) => valueOf(controller.machine(id).data, "1") !== null)
  const seen: Array<unknown> = []
  const script = Effect.gen(function*() {
    const wishes = () => world.program(world.leaderOf(controller) ?? "")?.shards.wishes()
    yield* world.until(() => wishes() !== undefined)
    const leader = world.leaderOf(controller)!
    yield* world.within(leader, wishes()!.grant({ type: "join", groups: [1] }))
    seen.push(holders().length)
    for (const id of controller.ids) world.crash(id, "kill")
    world.start(leader)
    yield* world.until(() => world.program(leader) !== undefined)
    yield* Effect.sleep(1000)
    seen.push(holders().length, world.config.num)
  })
  expect(world.run(() => script, 60_000)).toBeUndefined()
  expect(seen).toEqual([1, 0, 1])
})
