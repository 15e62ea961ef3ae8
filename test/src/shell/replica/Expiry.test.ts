// Goal: a key with a TTL expires neither early nor late, whatever happens to the servers, and needs no reader for that.
// Method: scenarios on real replicas in the simulation, on virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { describe, expect, it } from "vitest"
import type { Clerk } from "../../../../src/client/Clerk.ts"
import { pulse } from "../../../../src/kv/Expiry.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { World } from "../../../../check/runs/simulation/replicas/World.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { wish } from "../../../../check/runs/simulation/shards/SimulatedAdmin.ts"
import { ShardedSimulation } from "../../../../check/runs/simulation/shards/ShardedSimulation.ts"

const configuration: Configuration = {
  servers: ["s1", "s2", "s3"],
  electionTimeout: { min: 600, max: 900 },
  heartbeatInterval: 200,
  maxRaftStateBytes: 2000,
  settings: { ...figure2, preVote: true, checkQuorum: true }
}

type Scenario<W> = (world: W, clerk: Clerk) => Generator<Effect.Effect<unknown, unknown>, void, never>

const unsharded = (scenario: Scenario<World>, more: Partial<Configuration> = {}): void => {
  const options = { configuration: { ...configuration, ...more }, chance: new Chance(1), choices: new Choices([]) }
  const world = new World(options)
  const run = Effect.flatMap(world.clerk(), (clerk) => Effect.gen(() => scenario(world, clerk)))
  expect(world.run(() => run, 120_000)).toBeUndefined()
}

const shards = 4

/** Group 1 has all shards at first. */
const sharded = (scenario: Scenario<ShardedSimulation>, more: Partial<Configuration> = {}): void => {
  const world = new ShardedSimulation({
    configuration: { ...configuration, ...more },
    sharing: { shards, controller: ["s3"], groups: new Map([[1, ["s1"]], [2, ["s2"]]]) },
    pieceSize: 100,
    chance: new Chance(1),
    choices: new Choices([])
  })
  const run = wish(world, { type: "join", groups: [1] }, 10_000).pipe(
    Effect.andThen(world.clerk()),
    Effect.flatMap((clerk) => Effect.gen(() => scenario(world, clerk)))
  )
  expect(world.run(() => run, 120_000)).toBeUndefined()
}

/** `SET key value NX PX ttlMs`, which is how a lock is taken. */
const set = (key: string, value: string, ttlMs: number): Operation => ({
  op: "swap",
  from: [[key, null]],
  to: [[key, value]],
  lives: [[key, ttlMs]]
})

const lead = Effect.fnUntraced(function*(world: World, id: ServerId) {
  while ((yield* world.leader) !== id) {
    yield* world.replica(yield* world.leader)!.transfer(id)
    yield* Effect.sleep(20)
  }
})

const restart = Effect.fnUntraced(function*(world: World | ShardedSimulation, id: ServerId) {
  yield* world.stop(id)
  world.start(id)
  yield* world.until(() => world.program(id) !== undefined)
})

/** Milliseconds from `since` until a second client gets the lock. */
const heldFor = Effect.fnUntraced(function*(world: World, since: number) {
  const rival = yield* world.clerk()
  while ((yield* rival.execute(set("lock", "rival", 1000))) !== true) yield* Effect.sleep(100)
  return world.simulator.now - since
})

describe("a lock of 10 s lasts 10 s", () => {
  it("when a restarted server granted it, and a server that was idle for 12 s leads next", () => {
    unsharded(function*(world, clerk) {
      yield* lead(world, "s1")
      yield* clerk.put("other", "v")
      yield* Effect.sleep(12_000)
      yield* restart(world, "s2")
      yield* lead(world, "s2")
      const sent = world.simulator.now
      expect(yield* clerk.execute(set("lock", "holder", 10_000))).toBe(true)
      yield* lead(world, "s1")
      const held = yield* heldFor(world, sent)
      expect(held).toBeGreaterThan(10_000)
      expect(held).toBeLessThan(11_000)
    })
  })

  it("when the next leader learns of it from a snapshot", () => {
    unsharded(function*(world, clerk) {
      yield* lead(world, "s1")
      yield* clerk.put("other", "v")
      yield* Effect.sleep(12_000)
      world.disconnect("s1")
      for (const id of ["s2", "s3"]) yield* restart(world, id)
      yield* world.until(() => world.leading !== undefined && world.leading !== "s1")
      yield* clerk.put("other", "w")
      const sent = world.simulator.now
      expect(yield* clerk.execute(set("lock", "holder", 10_000))).toBe(true)
      const index = yield* world.replica(yield* world.leader)!.snapshot
      world.connect("s1")
      yield* world.until(() => world.server("s1").log.lastIncludedIndex === index)
      // A transfer would write a pulse, and that entry would reset the anchor too.
      const [leader, third] = world.leading === "s2" ? ["s2", "s3"] as const : ["s3", "s2"] as const
      world.crash(leader)
      while (world.leading !== "s1") {
        yield* restart(world, third)
        yield* Effect.sleep(500)
      }
      expect(yield* heldFor(world, sent)).toBeGreaterThan(10_000)
    })
  })

  it("through a rolling restart", () => {
    unsharded(function*(world, clerk) {
      yield* lead(world, "s3")
      const sent = world.simulator.now
      expect(yield* clerk.execute(set("lock", "holder", 10_000))).toBe(true)
      for (const id of ["s1", "s2", "s3"]) {
        yield* Effect.sleep(1500)
        if (world.leading === id) yield* lead(world, "s2")
        yield* restart(world, id)
      }
      const held = yield* heldFor(world, sent)
      expect(held).toBeGreaterThan(10_000)
      expect(held).toBeLessThan(11_000)
    })
  })
})

it("a new leader holds a request until it has applied the entries of earlier terms", () => {
  unsharded(function*(world, clerk) {
    yield* clerk.put("k", "v")
    for (const id of world.ids) world.crash(id)
    for (const id of world.ids) world.start(id)
    yield* Effect.sleep(configuration.electionTimeout.min / 2)
    while (world.leading === undefined) yield* Effect.sleep(0.2)
    const id = yield* world.leader
    // It can commit nothing while it is cut off.
    world.disconnect(id)
    const replica = world.replica(id)!
    const { lastApplied, lastIndex } = yield* replica.status
    expect(lastApplied).toBeLessThan(lastIndex - 1)
    const asked = yield* Effect.forkChild(replica.ask(pulse))
    yield* Effect.sleep(100)
    expect(yield* replica.status).toMatchObject({ lastApplied, lastIndex, waiting: 1 })
    world.connect(id)
    expect(yield* Fiber.join(asked)).toMatchObject({ type: "replied" })
  })
})

describe("a key that expired in a quiet cluster stays gone", () => {
  it("after all servers restart", () => {
    unsharded(function*(world, clerk) {
      yield* clerk.execute(set("k", "v", 4000))
      yield* Effect.sleep(8000)
      for (const id of world.ids) world.crash(id)
      for (const id of world.ids) world.start(id)
      expect(yield* clerk.get("k")).toBeNull()
    })
  })

  it("after its group restarts", () => {
    sharded(function*(world, clerk) {
      yield* clerk.execute(set("k", "v", 4000))
      yield* Effect.sleep(8000)
      yield* restart(world, "s1")
      expect(yield* clerk.get("k")).toBeNull()
    })
  })

  it("after its shard moves", () => {
    sharded(function*(world, clerk) {
      yield* clerk.execute(set("k", "v", 4000))
      yield* Effect.sleep(8000)
      yield* wish(world, { type: "join", groups: [2] }, 10_000)
      yield* wish(world, { type: "leave", groups: [1] }, 10_000)
      yield* world.until(() => world.isSettled)
      expect(yield* clerk.get("k")).toBeNull()
    })
  })
})

describe("a TTL keeps running", () => {
  it("through a crash of all servers, less one checkpoint period at most", () => {
    unsharded(function*(world, clerk) {
      yield* clerk.execute(set("k", "v", 20_000))
      yield* Effect.sleep(17_000)
      for (const id of world.ids) world.crash(id)
      for (const id of world.ids) world.start(id)
      expect(yield* clerk.get("k")).toBe("v")
      yield* Effect.sleep(3000 + 5000)
      expect(yield* clerk.get("k")).toBeNull()
    })
  })

  it("when an idle shard moves", () => {
    sharded(function*(world, clerk) {
      yield* clerk.put("other", "v")
      const sent = world.simulator.now
      yield* clerk.execute(set("k", "v", 8000))
      yield* Effect.sleep(3000)
      yield* wish(world, { type: "join", groups: [2] }, 10_000)
      yield* wish(world, { type: "leave", groups: [1] }, 10_000)
      yield* world.until(() => world.isSettled)
      while ((yield* clerk.get("k")) !== null) yield* Effect.sleep(100)
      expect(world.simulator.now - sent).toBeGreaterThan(8000)
      expect(world.simulator.now - sent).toBeLessThan(9000)
    })
  })
})

describe("expired keys make room at the quota without a reader", () => {
  const scenario: Scenario<unknown> = function*(_, clerk) {
    // In another shard: no request may touch the shard of the expired key.
    const other = ["a", "b", "c"].find((key) => shardOf(key, shards) !== shardOf("k", shards))!
    yield* clerk.execute(set("k", "x".repeat(500), 1000))
    expect(JSON.stringify(yield* Effect.flip(clerk.put(other, "v")))).toContain("OOM")
    yield* Effect.sleep(1500)
    yield* clerk.put(other, "v")
  }
  it("without shards", () => unsharded(scenario, { maxStateBytes: 500 }))
  it("with shards", () => sharded(scenario, { maxStateBytes: 500 }))
})

describe("pulses", () => {
  it("free an expired key in every idle shard within 1 s, and then end", () => {
    sharded(function*(world, clerk) {
      const group = world.groups.get(1)!
      const sizes = (): ReadonlyArray<number> => Table.entries(group.state.shards).map(([, { kv }]) => kv.data.size)
      for (const key of "abcdefghijklmnop") yield* clerk.execute(set(key, "v", 2000))
      expect(sizes()).not.toContain(0)
      yield* Effect.sleep(2000 + 1000)
      expect(sizes()).toEqual([0, 0, 0, 0])
      const entries = group.ghost.committed.length
      yield* Effect.sleep(11_000)
      expect(group.ghost.committed).toHaveLength(entries)
    })
  })

  it("are not written for shards that no group serves", () => {
    sharded(function*(world, clerk) {
      const group = world.groups.get(1)!
      yield* clerk.execute(set("k", "v", 2000))
      yield* wish(world, { type: "leave", groups: [1] }, 10_000)
      yield* world.until(() => group.state.config.groups.length === 0)
      const entries = group.ghost.committed.length
      yield* Effect.sleep(6000)
      expect(group.ghost.committed).toHaveLength(entries)
      yield* wish(world, { type: "join", groups: [2] }, 10_000)
      expect(yield* clerk.get("k")).toBeNull()
    })
  })

  it("are one entry in 5 s while a key has a TTL, and none otherwise", () => {
    unsharded(function*(world, clerk) {
      const { observed } = world
      const entriesIn = Effect.fnUntraced(function*(ms: number) {
        const before = observed.ghost.committed.length
        yield* Effect.sleep(ms)
        return observed.ghost.committed.length - before
      })
      yield* clerk.put("other", "v")
      expect(yield* entriesIn(12_000)).toBe(0)
      yield* clerk.execute(set("k", "v", 100_000))
      expect(yield* entriesIn(12_000)).toBe(2)
    })
  })

  it("do not fill the log of a leader that cannot commit", () => {
    unsharded(function*(world, clerk) {
      yield* clerk.execute(set("k", "v", 500))
      const leader = yield* world.leader
      const before = (yield* world.replica(leader)!.status).lastIndex
      world.disconnect(leader)
      yield* Effect.sleep(3000)
      expect(yield* world.replica(leader)!.status).toMatchObject({ role: "leader", lastIndex: before + 1 })
    }, { settings: figure2 })
  })
})
