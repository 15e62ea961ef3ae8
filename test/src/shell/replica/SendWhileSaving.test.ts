// Goal: a write waits for one fsync, and is acknowledged only once a majority of disks has it. Method: virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"
import type { Member, VirtualCluster } from "./virtualCluster.ts"

/** An idle cluster whose messages take 1 ms, and whose fsyncs take 20 ms. */
const settle = Effect.fnUntraced(function*({ leader, members }: VirtualCluster<number>) {
  const first = yield* leader()
  for (const member of members) member.saveMs = 20
  yield* Effect.sleep(200)
  return { first, followers: members.filter((one) => one !== first) }
})

const latency = Effect.fnUntraced(function*({ now }: VirtualCluster<number>, { replica }: Member<number>) {
  const start = now()
  expect(yield* replica.ask(1)).toMatchObject({ type: "replied" })
  return now() - start
})

test.each([[{}, 22], [{ sendWhileSaving: false }, 42]])(
  "with %j, a write takes %i ms: a round trip, and its fsyncs in sequence",
  (changes, ms) =>
    onVirtualCluster(counter, changes, function*(cluster) {
      const { first } = yield* settle(cluster)
      expect(yield* latency(cluster, first)).toBeCloseTo(ms, 0)
    })
)

test("a leader's slow disk delays neither writes nor reads", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const { first } = yield* settle(cluster)
    first.saveMs = 500
    for (let n = 1; n <= 5; n++) {
      expect(yield* latency(cluster, first)).toBeCloseTo(22, 0)
      const start = cluster.now()
      expect(yield* first.replica.read("linearizable", (sum) => sum)).toEqual({ type: "replied", reply: n })
      expect(cluster.now() - start).toBeLessThan(5)
    }
  }))

test("an entry on one follower's disk is neither acknowledged nor read until the leader has saved it too", () =>
  onVirtualCluster(counter, {}, function*(cluster) {
    const { first, followers } = yield* settle(cluster)
    first.disk.closeUnsafe()
    followers[0]!.disk.closeUnsafe()
    const write = yield* Effect.forkChild(first.replica.ask(7))
    yield* Effect.sleep(200)
    expect(write.pollUnsafe()).toBeUndefined()
    expect(yield* first.replica.read("linearizable", (sum) => sum)).toEqual({ type: "replied", reply: 0 })
    first.disk.openUnsafe()
    const start = cluster.now()
    expect(yield* Fiber.join(write)).toEqual({ type: "replied", reply: 7 })
    // The save itself commits the entry: no heartbeat is needed.
    expect(cluster.now() - start).toBeCloseTo(20, 0)
  }))

test.each(["maxBatchBytes", "maxUncommittedBytes"])(
  "a leader stays within %s of its disk, and one batch",
  (limit) =>
    onVirtualCluster(counter, { settings: { ...servedSettings, [limit]: 200 } }, function*(cluster) {
      const { first } = yield* settle(cluster)
      for (const member of cluster.members) member.saveMs = 0
      first.disk.closeUnsafe()
      let acknowledged = 0
      const writes = yield* Effect.forkChild(Effect.repeat(
        Effect.map(first.replica.ask(1_000_000), () => ++acknowledged),
        { until: (count) => count === 100 }
      ))
      yield* Effect.sleep(400)
      expect(acknowledged).toBeGreaterThan(0)
      expect(acknowledged).toBeLessThanOrEqual(200 / "1000000".length + 1)
      first.disk.openUnsafe()
      yield* Fiber.join(writes)
      expect(yield* first.replica.read("linearizable", (sum) => sum)).toEqual({ type: "replied", reply: 100_000_000 })
    })
)

test("a write that is larger than a batch waits for one fsync too", () =>
  onVirtualCluster(counter, { settings: { ...servedSettings, maxUncommittedBytes: 1 } }, function*(cluster) {
    const { first } = yield* settle(cluster)
    const start = cluster.now()
    yield* first.replica.ask(1_000_000)
    expect(cluster.now() - start).toBeCloseTo(22, 0)
  }))

test("a sole voter that stops in order answers the writes that it is saving", () => {
  const answers: Array<unknown> = []
  onVirtualCluster(counter, { servers: ["s1"] }, function*(cluster) {
    const { first } = yield* settle(cluster)
    // One turn of the loop applies fewer entries than these.
    for (let n = 0; n < 600; n++) {
      yield* Effect.forkDetach(Effect.map(first.replica.ask(1), ({ type }) => answers.push(type)))
    }
    yield* Effect.sleep(5)
  })
  expect(answers).toEqual(Array(600).fill("replied"))
})

test("servers may differ in the setting, and each one leads by its own", () =>
  onVirtualCluster(counter, (id) => ({ sendWhileSaving: id !== "s2" }), function*(cluster) {
    let { first: leader } = yield* settle(cluster)
    const found: Record<string, number> = {}
    for (const member of cluster.members) {
      if (member !== leader) yield* leader.replica.transfer(member.id)
      leader = member
      yield* Effect.sleep(300)
      found[member.id] = Math.round(yield* latency(cluster, member))
    }
    expect(found).toEqual({ s1: 22, s2: 42, s3: 22 })
    for (const { replica } of cluster.members)
      expect(yield* replica.read("follower", (sum) => sum)).toEqual({ type: "replied", reply: 3 })
  }))
