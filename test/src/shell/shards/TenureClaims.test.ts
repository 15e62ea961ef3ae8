// Goal: a group that starts again empty never serves its predecessor's shards, and works once the predecessor was
// removed. Method: the production sharding tasks on fake logs, on virtual time.
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { describe, expect, test } from "vitest"
import type { Wish } from "../../../../src/shards/Configs.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { InMemoryCluster } from "./InMemoryCluster.ts"

const join = (...groups: ReadonlyArray<number>): Wish => ({ type: "join", groups })
const leave = (...groups: ReadonlyArray<number>): Wish => ({ type: "leave", groups })

const all = { 1: 1, 2: 1, 3: 1, 4: 1 }
const lower = { 1: 1, 2: 1 }
const upper = { 3: 1, 4: 1 }

type Story = (cluster: InMemoryCluster) => Generator<Effect.Effect<unknown, never, Scope.Scope>, void, never>

/** Runs the story on groups 1 (`a`) and 2 (`b`), after these joins, with one key in each shard. */
const after = (joins: ReadonlyArray<Wish>, older: ReadonlyArray<string>, story: Story): void =>
  runVirtually(Effect.gen(function*() {
    const cluster = new InMemoryCluster()
    for (const id of older) cluster.older.add(id)
    yield* cluster.startController()
    yield* cluster.start("a", 1)
    yield* cluster.start("b", 2)
    for (const wish of joins) yield* cluster.change(wish)
    cluster.fill("a")
    cluster.fill("b")
    expect([cluster.keysAt("a"), cluster.keysAt("b")]).toEqual([lower, upper])
    yield* Effect.gen(() => story(cluster))
  }))

const everyone = ["s1", "a", "b"]

describe.each([
  ["of the first configuration", [join(1, 2)], []],
  ["that joined later", [join(1), join(2)], []],
  ["of the first configuration of an earlier version", [join(1, 2)], everyone],
  ["that joined later under an earlier version", [join(1), join(2)], everyone]
])("a group %s", (_, joins, older) => {
  test("is removed, starts empty, has no shard, and gets its keys when it joins", () =>
    after(joins, older, function*(cluster) {
      yield* cluster.change(leave(2))
      yield* cluster.stop("b")
      cluster.older.clear()
      yield* cluster.start("c", 2)
      yield* cluster.settle
      expect([cluster.keysAt("a"), cluster.keysAt("c"), cluster.refusalOf("c")]).toEqual([all, {}, undefined])
      expect(yield* cluster.objection(join(2))).toBeUndefined()
      yield* cluster.change(join(2))
      expect([cluster.keysAt("a"), cluster.keysAt("c")]).toEqual([lower, upper])
    }))

  test("is removed, and joins again before its new log starts", () =>
    after(joins, older, function*(cluster) {
      yield* cluster.change(leave(2))
      yield* cluster.stop("b")
      cluster.older.clear()
      yield* cluster.change(join(2))
      yield* cluster.start("c", 2)
      yield* cluster.settle
      expect([cluster.keysAt("a"), cluster.keysAt("c")]).toEqual([lower, upper])
      expect(cluster.logs.get("a")!.state.leaving).toEqual([])
    }))

  test("starts empty while it holds shards, is refused, and goes on with its original data", () =>
    after(joins, older, function*(cluster) {
      yield* cluster.stop("b")
      cluster.older.clear()
      yield* cluster.start("c", 2)
      yield* cluster.settle
      expect(cluster.keysAt("c")).toEqual({})
      expect(cluster.refusalOf("c")).toMatch(/^group 2 has started empty.*lockstep restore$/)
      expect(yield* cluster.objection(leave(1))).toEqual({ type: "notDone", reason: cluster.refusalOf("c") })
      yield* cluster.stop("c")
      yield* cluster.start("b", 2)
      yield* cluster.change(leave(2))
      expect(cluster.keysAt("a")).toEqual(all)
    }))

  test("leaves, and joins again with its own log", () =>
    after(joins, older, function*(cluster) {
      yield* cluster.change(leave(2))
      cluster.older.clear()
      yield* cluster.change(join(2))
      expect([cluster.keysAt("a"), cluster.keysAt("b")]).toEqual([lower, upper])
    }))
})

test("a former log that returns does not enter its successor's tenure", () =>
  after([join(1, 2)], [], function*(cluster) {
    yield* cluster.change(leave(2))
    yield* cluster.stop("b")
    yield* cluster.start("c", 2)
    yield* cluster.change(join(2))
    yield* cluster.start("b", 2)
    yield* cluster.settle
    expect([cluster.keysAt("b"), cluster.keysAt("c")]).toEqual([{}, upper])
    expect(cluster.logs.get("b")!.state.config.num).toBe(2)
    expect(cluster.refusalOf("b")).toContain("configuration 3")
  }))

test("a former log that still runs cannot claim a tenure once the cluster files name other servers", () =>
  after([join(1, 2)], [], function*(cluster) {
    yield* cluster.change(leave(2))
    yield* cluster.start("c", 2)
    yield* cluster.stop("c")
    yield* cluster.change(join(2))
    expect(cluster.refusalOf("b")).toContain("the controller knows other servers")
    yield* cluster.start("c", 2)
    yield* cluster.settle
    expect([cluster.keysAt("b"), cluster.keysAt("c")]).toEqual([{}, upper])
  }))

test("a shard that was frozen for a lost log is kept, and its successor does not report it as arrived", () =>
  after([join(1, 2)], [], function*(cluster) {
    yield* cluster.stop("b")
    const { config } = yield* cluster.change({ type: "move", shard: 1, group: 2 })
    // The source freezes the shard, as if the target had reported that it is ready just before it was lost.
    cluster.logs.get("a")!.enter({ type: "reconfigure", config })
    yield* cluster.change(leave(2))
    yield* cluster.start("c", 2)
    yield* cluster.settle
    expect(cluster.logs.get("c")!.state.config.num).toBe(3)
    expect(cluster.logs.get("a")!.state.leaving).toMatchObject([{ shard: 1, num: 2 }])
  }))

test("a group that first starts after it has joined and left passes its shards on", () =>
  after([join(1, 2)], [], function*(cluster) {
    yield* cluster.start("c", 3)
    yield* cluster.stop("c")
    yield* cluster.change(join(3))
    yield* cluster.change(leave(3))
    yield* cluster.start("c", 3)
    yield* cluster.settle
    expect({ ...cluster.keysAt("a"), ...cluster.keysAt("b") }).toEqual(all)
  }))

test("a group gets an identity when its servers are upgraded, and not before", () =>
  after([join(1, 2)], everyone, function*(cluster) {
    const identities = () => ["a", "b"].map((id) => cluster.logs.get(id)!.state.identity?.inherited)
    expect(identities()).toEqual([undefined, undefined])
    cluster.older.delete("a")
    yield* cluster.settle
    expect(identities()).toEqual([true, undefined])
  }))

test("a group that lagged behind a join of an earlier version enters its tenure after the upgrade", () =>
  after([join(1, 2)], everyone, function*(cluster) {
    yield* cluster.change(leave(2))
    yield* cluster.stop("b")
    yield* cluster.change(join(2))
    cluster.older.clear()
    yield* cluster.start("b", 2)
    yield* cluster.settle
    expect(cluster.keysAt("b")).toEqual(upper)
  }))

test("a new log under a used group number is refused until the controller is upgraded", () =>
  after([join(1, 2)], everyone, function*(cluster) {
    yield* cluster.change(leave(2))
    yield* cluster.stop("b")
    yield* cluster.start("c", 2)
    yield* cluster.settle
    expect([cluster.logs.get("c")!.entries, cluster.refusalOf("c")]).toEqual([[], expect.stringContaining("upgraded")])
    cluster.older.clear()
    yield* cluster.change(join(2))
    expect(cluster.keysAt("c")).toEqual(upper)
  }))

test("a controller that starts empty while groups still run makes no configuration", () =>
  after([join(1, 2)], [], function*(cluster) {
    yield* cluster.stop("s1")
    const empty = yield* cluster.startController()
    // The restarted process has no cached configuration, and knows only that of its group.
    yield* cluster.stop("a")
    yield* cluster.stop("b")
    yield* cluster.start("a", 1)
    yield* cluster.start("c", 3)
    yield* cluster.settle
    expect(yield* cluster.change(join(3))).toEqual({
      type: "refused",
      reason: expect.stringContaining("the controller has lost its data")
    })
    expect([empty.made, cluster.keysAt("c")]).toEqual([0, {}])
  }))
