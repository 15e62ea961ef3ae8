// Goal: on a slow disk all clients share one fsync, and gathering costs little where its assumptions are false.
// Method: virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { long } from "../../../support/long.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member, VirtualCluster } from "./virtualCluster.ts"

interface Hardware {
  readonly saveMs?: number
  readonly leaderSaveMs?: number
  readonly linkMs?: number
}

/** Returns the leader of an idle cluster, which has timed its disk. By default a lone write takes 10.2 ms. */
const settle = Effect.fnUntraced(function*(
  { leader, members }: VirtualCluster<number>,
  { linkMs = 0.1, saveMs = 10, leaderSaveMs = saveMs }: Hardware = {}
) {
  const first = yield* leader()
  for (const member of members) Object.assign(member, { saveMs, delay: () => linkMs })
  first.saveMs = leaderSaveMs
  for (let n = 0; n < 8; n++) yield* Effect.andThen(first.replica.ask(0), Effect.sleep(5 * leaderSaveMs))
  return first
})

const latency = Effect.fnUntraced(function*({ now }: VirtualCluster<number>, { replica }: Member<number>) {
  const start = now()
  expect((yield* replica.ask(1)).type).toBe("replied")
  return now() - start
})

/** The latencies of clients that each write `writes` times, after pauses of up to 2 ms. */
const closedLoop = Effect.fnUntraced(function*(write: Effect.Effect<number>, clients: number, writes: number) {
  const chance = new Chance(1)
  const latencies: Array<number> = []
  const once = Effect.gen(function*() {
    yield* Effect.sleep(chance.between(0, 2))
    latencies.push(yield* write)
  })
  yield* Effect.replicateEffect(Effect.replicateEffect(once, writes), clients, { concurrency: "unbounded" })
  return latencies
})

/** The latencies of writes that arrive at random, whatever the replies. */
const openLoop = Effect.fnUntraced(function*(write: Effect.Effect<number>, meanGapMs: number, writes: number) {
  const chance = new Chance(2)
  const arrive = Effect.suspend(() => Effect.delay(Effect.forkChild(write), chance.between(0, 2 * meanGapMs)))
  return yield* Fiber.joinAll(yield* Effect.replicateEffect(arrive, writes))
})

const mean = (values: ReadonlyArray<number>): number => values.reduce((sum, n) => sum + n) / values.length

/** A batch of four clients, which do not write again. */
const burst = ({ replica }: Member<number>): Effect.Effect<unknown> =>
  Effect.replicateEffect(replica.ask(0), 4, { concurrency: "unbounded" })

/** Starts a write that the leader holds for the clients of a burst. */
const heldWrite = Effect.fnUntraced(function*(leader: Member<number>) {
  yield* burst(leader)
  const { lastIndex } = yield* leader.replica.status
  const write = yield* Effect.forkDetach(leader.replica.ask(1))
  yield* Effect.sleep(1)
  expect(yield* leader.replica.status).toMatchObject({ lastIndex, waiting: 1 })
  return write
})

test.each([2, 64])("%i clients share one fsync", (clients) =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const write = latency(cluster, yield* settle(cluster))
    expect(mean(yield* closedLoop(write, clients, 30))).toBeLessThan(12)
  }))

test("occasional writers do not keep regular clients from sharing an fsync", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const write = latency(cluster, yield* settle(cluster))
    yield* Effect.forkChild(openLoop(write, 100, 20))
    expect(mean(yield* closedLoop(write, 8, 100))).toBeLessThan(13)
  }))

test("a lone client never waits, and each write costs each server one save", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const write = latency(cluster, yield* settle(cluster))
    const saves = Effect.forEach(cluster.members, ({ replica }) => Effect.map(replica.status, (one) => one.saves))
    const before = yield* saves
    expect(Math.max(...yield* closedLoop(write, 1, 50))).toBeCloseTo(10.2)
    yield* Effect.sleep(500)
    expect(yield* saves).toEqual(before.map((count) => count + 50))
  }))

test.each<readonly [string, Hardware, number]>([
  ["half an fsync on a slow disk", {}, 5],
  ["no time on a fast disk", { saveMs: 2 }, 0],
  ["half a commit if the leader has the slowest disk", { leaderSaveMs: 200 }, 5.1],
  ["no time if only the leader's disk is slow", { saveMs: 1, leaderSaveMs: 200 }, 0],
  ["until 100 ms after the last proposal on a very slow disk", { saveMs: 90 }, 9.8]
])(
  "for clients that do not return, a write waits %s",
  (_, hardware, waitMs) =>
    onVirtualCluster(counter, {}, function*(cluster) {
      const leader = yield* settle(cluster, hardware)
      const alone = yield* latency(cluster, leader)
      yield* burst(leader)
      expect(yield* latency(cluster, leader)).toBeCloseTo(alone + waitMs)
      expect(yield* latency(cluster, leader)).toBeCloseTo(alone)
    })
)

// Without gathering, a write takes two fsyncs on average, and three at most.
test(
  "open-loop arrivals suspend gathering, which resumes for clients that return",
  long,
  () =>
    onVirtualCluster(counter, {}, function*(cluster) {
      const write = latency(cluster, yield* settle(cluster))
      const latencies = yield* openLoop(write, 2, 5000)
      expect(mean(latencies)).toBeLessThan(21)
      expect(Math.max(...latencies)).toBeLessThan(50.3)
      expect(latencies.slice(2500).filter((ms) => ms > 30.3).length).toBeLessThan(50)
      expect(mean((yield* closedLoop(write, 4, 320)).slice(-100))).toBeLessThan(12)
    })
)

test("a slow network suspends gathering", long, () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const write = latency(cluster, yield* settle(cluster, { linkMs: 25 }))
    expect(mean(yield* openLoop(write, 60, 500))).toBeLessThan(66)
  }))

test("a read does not wait for a held write", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const leader = yield* settle(cluster)
    yield* heldWrite(leader)
    const start = cluster.now()
    expect(yield* leader.replica.read("linearizable", (sum) => sum)).toEqual({ type: "replied", reply: 0 })
    expect(cluster.now() - start).toBeCloseTo(0.2)
  }))

test("a held write is redirected when the disks of the leader and a follower stall", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const leader = yield* settle(cluster)
    const write = yield* heldWrite(leader)
    for (const { disk } of [leader, cluster.members.find((one) => one !== leader)!]) disk.closeUnsafe()
    expect(yield* Fiber.join(write)).toMatchObject({ type: "notLeader" })
  }))

test("a held write is redirected when the leader changes", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const leader = yield* settle(cluster)
    const next = cluster.members.find((one) => one !== leader)!
    const write = yield* heldWrite(leader)
    yield* leader.replica.transfer(next.id)
    expect(yield* Fiber.join(write)).toEqual({ type: "notLeader", leader: next.id })
    expect(yield* next.replica.ask(0)).toEqual({ type: "replied", reply: 0 })
  }))

test("a held write is redirected when the server shuts down", () => {
  const write = onVirtualCluster(counter, {}, function*(cluster) {
    return yield* heldWrite(yield* settle(cluster))
  })
  expect(write.pollUnsafe()).toMatchObject({ value: { type: "notLeader" } })
})
