/** Lab tests of sharding as in MIT 6.5840 since 2025 (lab 5): a change completes when all shards have migrated. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { GroupId } from "../../../src/shards/Configs.ts"
import type { Lab } from "./Lab.ts"
import { RandomKeys } from "./RandomKeys.ts"
import { keysOfShards, shardedService } from "./ShardedService.ts"
import type { ShardedService } from "./ShardedService.ts"
import { begin } from "./workloads.ts"

const four = { groups: [3, 3, 1, 1] }

/** Groups 2 to 4 join, and leave again. */
const joinAndLeave = Effect.fnUntraced(function*(s: ShardedService, pause: number) {
  for (const change of [s.join(2), s.join(3), s.join(4), s.leave(2), s.leave(3), s.leave(4)]) {
    yield* change
    yield* Effect.sleep(pause)
  }
})

const manyJoinLeave = function*(s: ShardedService): Effect.fn.Return<void, unknown> {
  const client = yield* s.client()
  yield* s.join(1)
  const values = yield* s.fill(client)
  yield* joinAndLeave(s, 200)
  yield* s.check(client, values)
  s.heal()
  yield* s.settled()
}

const clerksMeanwhile = (count: number, pauseMs = 500) =>
  function*(s: ShardedService): Effect.fn.Return<string, unknown> {
    yield* s.join(1)
    let goesOn = true
    const clients = yield* s.clients(count)
    const asking = yield* Effect.forEach(clients, (client, n) =>
      Effect.forkChild(Effect.gen(function*() {
        for (let k = 0; goesOn; k++) {
          const key = `k${s.chance.below(5)}`
          if (k % 2 === 0) yield* client.put(key, `${n}.${k}`)
          else yield* client.get(key)
          yield* Effect.sleep(s.chance.between(0, 60))
        }
      })))
    yield* joinAndLeave(s, pauseMs)
    goesOn = false
    yield* Effect.forEach(asking, Fiber.join)
    s.heal()
    yield* s.settled()
    return `${s.history.length} operations`
  }

/** Several administrators at once, each with its own group. */
const concurrent = function*(s: ShardedService): Effect.fn.Return<string, unknown> {
  const client = yield* s.client()
  yield* s.join(1)
  const values = yield* s.fill(client)
  const first = s.config.num
  let changes = 0
  yield* Effect.forEach([2, 3, 4], (g) =>
    Effect.gen(function*() {
      const end = s.world.simulator.now + 2000
      for (let joins = true; s.world.simulator.now < end || !joins; joins = !joins) {
        yield* joins ? s.join(g) : s.leave(g)
        changes++
      }
    }), { concurrency: "unbounded" })
  s.expect(
    s.config.num === first + changes,
    `each number has one winner: ${changes} changes, and ${s.config.num - first} configurations`
  )
  s.heal()
  yield* s.settled(20_000)
  yield* s.check(client, values)
  return `${changes} changes`
}

/** Whoever leads the controller is cut off in the middle of a change, and comes back when another one has gone on. */
const partitions = (rounds: number, withClients: boolean) =>
  function*(s: ShardedService): Effect.fn.Return<string, unknown> {
    const client = yield* s.client()
    yield* s.join(1)
    const values = yield* s.fill(client)
    const end = withClients ? yield* s.appenders(100) : Effect.succeed(0)
    for (let round = 0; round < rounds; round++) {
      const change = yield* Effect.forkChild(round % 2 === 0 ? s.join(2) : s.leave(2))
      yield* Effect.sleep(s.chance.between(0, 30))
      const old = s.world.leaderOf(s.world.controller)!
      s.world.disconnect(old)
      yield* Fiber.join(change)
      yield* s.settled()
      s.world.connect(old)
      yield* Effect.sleep(1000)
    }
    const appends = yield* end
    if (!withClients) yield* s.check(client, values)
    return withClients ? `${appends} appends` : `${s.config.num} configurations`
  }

/** Group 2 joins or leaves while it is down, so its migration cannot finish. Returns the configuration's number. */
function* stalledChange(s: ShardedService, type: "join" | "leave"): Effect.fn.Return<number> {
  s.down(2)
  const { num } = yield* s.change({ type, groups: [2] })
  yield* Effect.sleep(1000)
  s.expect(!s.world.isSettled, `the ${type} is unfinished while group 2 is down`)
  return num
}

/** In each round, the controller's leader is partitioned during a stalled change, which must finish without it. */
function* recoveries(s: ShardedService, rounds: number): Effect.fn.Return<void, unknown> {
  const client = yield* s.client()
  const values = yield* s.fill(client)
  for (let round = 0; round < rounds; round++) {
    const type = round % 2 === 0 ? "join" : "leave"
    const num = yield* stalledChange(s, type)
    const former = yield* s.controllerLeader()
    s.world.disconnect(former)
    s.up(2)
    yield* s.controllerLeader(former)
    const latest = yield* s.query
    s.expect(latest.num === num && latest.groups.includes(2) === (type === "join"), `the next leader has the ${type}`)
    yield* s.settled(20_000)
    s.world.connect(former)
    yield* s.check(client, values)
  }
}

/** Every server of the group takes a snapshot. Returns the size of the largest, in bytes. */
function* freshSnapshotBytes(s: ShardedService, g: GroupId): Effect.fn.Return<number> {
  const { ids } = s.world.groups.get(g)!
  // Followers learn of the last commit from a heartbeat.
  yield* Effect.sleep(500)
  for (const id of ids) yield* s.world.within(id, s.world.program(id)!.snapshot)
  return Math.max(...ids.map((id) => s.storedBytes(g, id).snapshot))
}

export const handovers: ReadonlyArray<Lab> = [
  shardedService(
    "S5-1",
    "S5-2 S5-3 S5-5 JoinLeaveBasic: the first group owns all shards, a second takes half, and the last owns all again",
    function*(s) {
      const client = yield* s.client()
      const { holder, num } = yield* s.join(1)
      s.expect(num === 1 && holder.every((g) => g === 1), "the first configuration gives all shards to group 1")
      const values = yield* s.fill(client, 2)
      yield* s.settled()
      s.world.crash(s.world.leaderOf(s.world.groups.get(1)!)!)
      yield* s.check(client, values)
      s.up(1)
      s.expect((yield* s.join(2)).num === 2, "a join makes the next configuration")
      yield* s.settled()
      for (const g of [1, 2]) {
        yield* s.downCheck(values, g)
        s.up(g)
      }
      yield* s.leave(1)
      yield* s.settled()
      s.down(1)
      yield* s.check(client, values)
      s.up(1)
      yield* s.join(1)
      yield* s.settled()
      yield* s.downCheck(values, 2)
    },
    { groups: [3, 3] }
  ),

  shardedService(
    "S5-4",
    "DeleteBasic: after a join, the snapshots of both groups together have grown by at most 10,000 B",
    function*(s) {
      const client = yield* s.client()
      yield* s.join(1)
      const values = yield* s.fill(client, 6, (key) => key.padEnd(1000, "."))
      const before = yield* freshSnapshotBytes(s, 1)
      yield* s.join(2)
      yield* s.settled()
      s.expectEvents("shardsMoved")
      for (let pass = 0; pass < 5; pass++) yield* s.check(client, values)
      yield* s.askShortly(client)
      const after = (yield* freshSnapshotBytes(s, 1)) + (yield* freshSnapshotBytes(s, 2))
      s.expect(Math.min(before, after) >= 60_000, "the snapshots contain all 60 values")
      s.expect(after <= before + 10_000, `the snapshots have at most ${before + 10_000} B, not ${after}`)
      return `${before} B before, ${after} B after`
    },
    { groups: [3, 3], maxRaftStateBytes: 10_000, pieceSize: 10_000 }
  ),

  shardedService("S5-6", "ManyJoinLeaveReliable: groups join and leave every 200 ms", manyJoinLeave, four),
  shardedService("S5-7", "ManyJoinLeaveUnreliable: groups join and leave on a lossy network", manyJoinLeave, {
    ...four,
    unreliable: true
  }),

  shardedService(
    "S5-8",
    "S5-9 ProgressShutdown: all groups crash, two stay down, and the keys of the others are readable",
    function*(s) {
      const client = yield* s.client()
      yield* s.join(1, 2, 3, 4)
      const values = yield* s.fill(client, 2)
      yield* s.settled()
      s.down(1, 2, 3, 4)
      s.up(1, 2, 3, 4)
      yield* s.check(client, values)
      yield* s.downCheck(values, 1, 3)
    },
    four
  ),

  shardedService(
    "S5-10",
    "ProgressJoin: groups serve the shards that stay while another group joins and leaves repeatedly",
    function*(s) {
      const { world } = s
      const client = yield* s.client()
      yield* s.join(1, 2)
      const values = yield* s.fill(client)
      yield* s.join(3)
      const staying = [...values].filter(([key]) => s.holderOf(key) !== 3)
      const changes = yield* begin((isOver) =>
        Effect.gen(function*() {
          while (!isOver()) {
            yield* s.settled()
            yield* s.config.groups.includes(3) ? s.leave(3) : s.join(3)
            s.expect(staying.every(([key]) => s.holderOf(key) !== 3), "the shards that are read stay")
          }
        })
      )
      const start = world.simulator.now
      let reads = 0
      let duringMigration = 0
      while (world.simulator.now < start + 4000) {
        const [key, value] = staying[reads++ % staying.length]!
        const g = s.holderOf(key)!
        const wasMigrating = world.isMoving(g)
        s.expect((yield* client.get(key)) === value, `${key} is ${value}`)
        if (wasMigrating && world.isMoving(g)) duringMigration++
      }
      s.expect(reads >= 100, `at least 100 reads start within 4 s, not ${reads}`)
      s.expect(world.simulator.now <= start + 8000, "the reads finish within 8 s")
      s.expect(duringMigration > 0, "a group serves a read while it migrates other shards")
      yield* changes.end
      return `${reads} reads, ${duringMigration} during a migration`
    }
  ),

  shardedService(
    "S5-11",
    "OneConcurrentClerkReliable: one client runs while groups join and leave",
    clerksMeanwhile(1),
    four
  ),
  shardedService(
    "S5-12",
    "ManyConcurrentClerkReliable: ten clients run while groups join and leave",
    clerksMeanwhile(10),
    four
  ),
  shardedService(
    "S5-13",
    "ConcurrentClerkUnreliable: clients run while groups join and leave on a lossy network",
    clerksMeanwhile(5),
    {
      ...four,
      unreliable: true
    }
  ),

  shardedService(
    "S5-14",
    "ManyConcurrentClerkUnreliable: ten clients run while groups join and leave on a lossy network",
    function*(s) {
      const measured = yield* clerksMeanwhile(10, 2000)(s)
      s.expectEvents("lost", "connectionsLost", "shardsMoved")
      return measured
    },
    { ...four, unreliable: true }
  ),

  shardedService(
    "S5-15",
    "W-7 JoinLeave: a migration waits over 2 s for a group that is down, and completes within 2 s of its return",
    function*(s) {
      const client = yield* s.client()
      yield* s.join(1)
      const values = yield* s.fill(client)
      yield* s.settled()
      for (const [down, change] of [[1, s.join(2)], [2, s.leave(1)]] as const) {
        s.down(down)
        yield* change
        const end = s.world.simulator.now + 2000
        yield* s.world.until(() => s.world.isSettled || s.world.simulator.now > end)
        s.expect(!s.world.isSettled, `no shard moves while group ${down} is down`)
        s.up(down)
        yield* s.settled(2000)
      }
      yield* s.check(client, values)
    },
    { groups: [3, 3] }
  ),

  shardedService(
    "S5-16",
    "RecoverCtrler: an unfinished join or leave completes without the controller's leader that began it",
    function*(s) {
      yield* s.join(1)
      yield* recoveries(s, 5)
    },
    { groups: [3, 3] }
  ),

  shardedService(
    "S5-17",
    "ConcurrentReliable: concurrent administrators race, and each configuration number has one winner",
    concurrent,
    four
  ),
  shardedService("S5-18", "ConcurrentUnreliable: concurrent administrators race on a lossy network", concurrent, {
    ...four,
    unreliable: true
  }),

  shardedService(
    "S5-19",
    "PartitionControllerJoin: a join completes without the controller's partitioned leader, whose return changes nothing",
    function*(s) {
      const { world } = s
      const client = yield* s.client()
      yield* s.join(1)
      const values = yield* s.fill(client)
      const num = yield* stalledChange(s, "join")
      const former = yield* s.controllerLeader()
      world.disconnect(former)
      const late = yield* world.within(
        former,
        world.program(former)!.shards.wishes()!.grant({ type: "leave", groups: [2] })
      )
      s.expect(
        late.type === "notDone" || late.type === "unknown",
        `the partitioned leader attempts a change without success, not ${JSON.stringify(late)}`
      )
      yield* s.controllerLeader(former)
      s.up(2)
      yield* s.settled()
      s.expect((yield* s.query).num === num, "the next leader has the join")
      const extended = yield* s.extend(client, values, "+")
      world.connect(former)
      yield* Effect.sleep(2000)
      s.expect((yield* s.query).num === num && world.isSettled, "the former leader changes nothing")
      yield* s.check(client, extended)
    },
    { groups: [3, 3] }
  ),

  shardedService(
    "S5-20",
    "PartitionRecoveryReliableNoClerk: another controller server completes the work of a partitioned one",
    partitions(4, false),
    { groups: [3, 3] }
  ),
  shardedService(
    "S5-21",
    "PartitionRecoveryUnreliableNoClerk: the controller recovers from a partition on a lossy network",
    partitions(2, false),
    { groups: [3, 3], unreliable: true }
  ),
  shardedService(
    "S5-22",
    "PartitionRecoveryReliableClerks: the controller recovers from a partition while clients append",
    partitions(4, true),
    {
      groups: [3, 3]
    }
  ),

  shardedService(
    "S5-23",
    "PartitionRecoveryUnreliableClerks: the controller recovers from a partition while clients run on a lossy network",
    function*(s) {
      yield* s.join(1)
      const workload = new RandomKeys(s.chance, yield* s.clients(5), keysOfShards(1, "r"))
      const work = yield* begin((isOver) => workload.run(isOver, 100))
      yield* recoveries(s, 3)
      yield* work.end
      yield* workload.check
      s.expectEvents("lost", "connectionsLost", "shardsMoved")
      return `${workload.count} operations`
    },
    { groups: [3, 3], unreliable: true }
  )
]
