// Goal: an admin request is refused if a group could not take its shards. Method: the production sharding tasks on fake
// logs, on virtual time. Each of the four shards has one key of two bytes.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { change } from "../../../../src/shards/Configs.ts"
import { receiversOf } from "../../../../src/shell/shards/GroupProbe.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { InMemoryCluster } from "./InMemoryCluster.ts"

const join = (...groups) => ({ type: "join", groups })
const leave = (...groups) => ({ type: "leave", groups })
const move = (shard, group) => ({ type: "move", shard, group })

const objection = (type: string, text: string) => ({ type, reason: expect.stringContaining(text) })

/** Groups 1 (`a`) and 2 (`b`) have two shards each, and group 3 (`c`) has not joined. */
const withGroups = (story): void =>
  runVirtually(Effect.gen(function*() {
    const cluster = new InMemoryCluster()
    yield* cluster.startController()
    for (const [n, id] of ["a", "b", "c"].entries()) yield* cluster.start(id, n + 1)
    yield* cluster.change(join(1, 2))
    cluster.fill("a")
    cluster.fill("b")
    yield* Effect.gen(() => story(cluster))
  }))

test("the groups that must run are those that join or gain a shard", () => {
  const config = { num: 1, groups: [1, 2], holder: [1, 2] }
  const receivers = [join(3), move(1, 2), leave(2)].map((wish) => receiversOf(config, change(config, wish)))
  expect(receivers).toEqual([[3], [2], [1]])
})

test("join, leave and move are refused if the shards would reach the quota of their group", () =>
  withGroups(function*(cluster) {
    cluster.measurements.set("a", { quotaBytes: 8 }).set("c", { quotaBytes: 2 })
    expect(yield* cluster.objection(move(3, 1))).toBeUndefined()
    expect(yield* cluster.objection(leave(2)))
      .toEqual(objection("refused", "group 1 has no room: its shards would have 8 bytes, and its quota is 8"))
    expect(yield* cluster.objection(join(3))).toEqual(objection("refused", "group 3 has no room"))
    yield* cluster.change(move(3, 1))
    expect(yield* cluster.objection(move(4, 1))).toEqual(objection("refused", "group 1 has no room"))
    // A full group may give shards away.
    cluster.measurements.set("a", { quotaBytes: 1 })
    expect(yield* cluster.objection(move(1, 2))).toBeUndefined()
  }))

test("a shard needs its share of the heap that its group has estimated", () =>
  withGroups(function*(cluster) {
    cluster.measurements.set("a", { memory: { estimatedBytes: 6000, limitBytes: 10_000 } })
    cluster.measurements.set("b", { memory: { estimatedBytes: 7000, limitBytes: 20_000 } })
    expect(yield* cluster.objection(move(3, 1))).toBeUndefined()
    expect(yield* cluster.objection(leave(1))).toBeUndefined()
    expect(yield* cluster.objection(leave(2))).toEqual(
      objection("refused", "13000 bytes of heap, and its limit is 10000")
    )
  }))

test("a shard counts for its group before it has arrived there", () =>
  withGroups(function*(cluster) {
    cluster.measurements.set("a", { quotaBytes: 8 })
    cluster.alters = (text) => text.startsWith("piece") ? "{}" : text
    yield* cluster.change(move(3, 1))
    expect(cluster.keysAt("a")).toEqual({ 1: 1, 2: 1 })
    expect(yield* cluster.objection(move(4, 1))).toEqual(objection("refused", "would have 8 bytes"))
  }))

test("a group that is down stops only the requests that give it shards, or that move its shards", () =>
  withGroups(function*(cluster) {
    yield* cluster.change(join(3))
    yield* cluster.stop("c")
    expect(yield* cluster.objection(move(1, 2))).toBeUndefined()
    expect(yield* cluster.objection(move(1, 3))).toEqual(objection("notDone", "no leader of group 3 responds"))
    expect(yield* cluster.objection(leave(3))).toEqual(objection("notDone", "no running group has shard 4"))
  }))

test("a group that has joined while it was down can leave, since its shards are still at their source", () =>
  withGroups(function*(cluster) {
    yield* cluster.stop("c")
    yield* cluster.change(join(3))
    expect(yield* cluster.objection(leave(3))).toBeUndefined()
  }))
