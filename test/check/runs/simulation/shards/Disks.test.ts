// Goal: steps that were unsaved when a server lost a group's data do not count against its later clean shutdown.
// Method: a server is killed with unsaved steps, loses that group's data, and is asked to stop.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { figure2 } from "../../../../../src/raft/Server.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { loseDisk } from "../../../../../check/runs/simulation/replicas/DiskLoss.ts"
import { inOrder } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { configurationOf } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { wish } from "../../../../../check/runs/simulation/shards/SimulatedAdmin.ts"
import { IdentifiedShardedSimulation } from "../../../../../check/runs/simulation/shards/IdentifiedShardedSimulation.ts"

it("A server that has lost one group's data shuts down cleanly, and is replaced", () => {
  const servers = ["s1", "s2", "s3"]
  const counts = new Map<string, number>()
  const world = new IdentifiedShardedSimulation({
    sharing: { shards: 1, groups: new Map([[1, servers]]), controller: servers },
    pieceSize: 100,
    configuration: configurationOf({ servers: 3, maxRaftStateBytes: -1, settings: figure2 }),
    choices: new Choices([]),
    chance: new Chance(1),
    conditions: inOrder,
    count: (what) => counts.set(what, 1 + (counts.get(what) ?? 0))
  })
  const group = world.groups.get(1)!
  let left = 0
  const story = Effect.gen(function*() {
    yield* wish(world, { type: "join", groups: [1] }, 30_000)
    yield* world.until(() => servers.every((id) => world.counts(id)))
    const clerk = yield* world.clerk()
    yield* Effect.forkChild(Effect.forever(clerk.put("k", "x")))
    yield* world.until(() => group.underWay("s1") > 0)
    left = group.underWay("s1")
    yield* loseDisk(world, "s1", { type: "wipe", part: 1, lasts: 10, stopped: false, replaced: true })
  })
  expect(world.run(() => story, 60_000)).toBeUndefined()
  expect(left).toBeGreaterThan(0)
  expect([counts.get("disks.ofOneGroup"), counts.get("disksReplaced"), world.idOf("s1")]).toEqual([1, 1, "s1.2"])
})
