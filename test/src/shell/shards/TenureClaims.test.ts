// Goal: a group that starts again empty never serves its predecessor's shards, and works once the predecessor was
// removed. Method: the production sharding tasks on fake logs, on virtual time. `withoutIdentities.json` has the entries
// that servers without group identities (before 0.3.0) write, by step. No code can write them again.
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { describe, expect, test } from "vitest"
import type { Wish } from "../../../../src/shards/Configs.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { InMemoryCluster } from "./InMemoryCluster.ts"
import { Controller } from "./InMemoryController.ts"
import { LogInMemory } from "./InMemoryGroups.ts"
import recorded from "./withoutIdentities.json" with { type: "json" }

const join = (...groups: ReadonlyArray<number>): Wish => ({ type: "join", groups })
const leave = (...groups: ReadonlyArray<number>): Wish => ({ type: "leave", groups })

const all = { 1: 1, 2: 1, 3: 1, 4: 1 }
const lower = { 1: 1, 2: 1 }
const upper = { 3: 1, 4: 1 }

type Story = (cluster: InMemoryCluster) => Generator<Effect.Effect<unknown, never, Scope.Scope>, void, never>

/** Runs the story on groups 1 (`a`) and 2 (`b`), after these joins, with one key in each shard. */
const after = (joins: ReadonlyArray<Wish>, story: Story): void =>
  runVirtually(Effect.gen(function*() {
    const cluster = new InMemoryCluster()
    yield* cluster.startController()
    yield* cluster.start("a", 1)
    yield* cluster.start("b", 2)
    for (const wish of joins) yield* cluster.change(wish)
    cluster.fill("a")
    cluster.fill("b")
    expect([cluster.keysAt("a"), cluster.keysAt("b")]).toEqual([lower, upper])
    yield* Effect.gen(() => story(cluster))
  }))

/** Runs the story after an upgrade of the controller and both groups, whose logs have the entries of these steps. */
const afterUpgrade = (steps: ReadonlyArray<typeof recorded.together.joined>, story: Story): void =>
  runVirtually(Effect.gen(function*() {
    const cluster = new InMemoryCluster()
    const logs = { controller: new Controller(), a: new LogInMemory(1, "a"), b: new LogInMemory(2, "b") }
    for (const [name, log] of Object.entries(logs)) {
      for (const value of steps.flatMap((step) => step[name])) log.apply(value)
    }
    expect([logs.a.state.identity, logs.b.state.identity]).toEqual([undefined, undefined])
    cluster.logs.set("a", logs.a).set("b", logs.b)
    yield* cluster.startController(logs.controller)
    yield* Effect.gen(() => story(cluster))
  }))

/** The start of a story in which `a` runs and `b` is stopped: while group 2 has its shards, or after it has left. */
const today = (...joins: ReadonlyArray<Wish>) => (step: "joined" | "left", story: Story): void =>
  after(joins, function*(cluster) {
    if (step === "left") yield* cluster.change(leave(2))
    yield* cluster.stop("b")
    yield* story(cluster)
  })

const earlier = ({ joined, left }: typeof recorded.later): ReturnType<typeof today> => (step, story) =>
  afterUpgrade(step === "left" ? [joined, left] : [joined], function*(cluster) {
    yield* cluster.start("a", 1)
    yield* story(cluster)
  })

describe.each([
  ["of the first configuration", today(join(1, 2))],
  ["that joined later", today(join(1), join(2))],
  ["of the first configuration of an earlier version", earlier(recorded.together)],
  ["that joined later under an earlier version", earlier(recorded.later)]
])("a group %s", (_, once) => {
  test("is removed, starts empty, has no shard, and gets its keys when it joins", () =>
    once("left", function*(cluster) {
      yield* cluster.start("c", 2)
      yield* cluster.settle
      expect([cluster.keysAt("a"), cluster.keysAt("c"), cluster.refusalOf("c")]).toEqual([all, {}, undefined])
      expect(yield* cluster.objection(join(2))).toBeUndefined()
      yield* cluster.change(join(2))
      expect([cluster.keysAt("a"), cluster.keysAt("c")]).toEqual([lower, upper])
    }))

  test("is removed, and joins again before its new log starts", () =>
    once("left", function*(cluster) {
      yield* cluster.change(join(2))
      yield* cluster.start("c", 2)
      yield* cluster.settle
      expect([cluster.keysAt("a"), cluster.keysAt("c")]).toEqual([lower, upper])
      expect(cluster.logs.get("a")!.state.leaving).toEqual([])
    }))

  test("starts empty while it holds shards, is refused, and goes on with its original data", () =>
    once("joined", function*(cluster) {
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
    once("left", function*(cluster) {
      yield* cluster.start("b", 2)
      yield* cluster.change(join(2))
      expect([cluster.keysAt("a"), cluster.keysAt("b")]).toEqual([lower, upper])
    }))
})

test("a former log that returns does not enter its successor's tenure", () =>
  after([join(1, 2)], function*(cluster) {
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
  after([join(1, 2)], function*(cluster) {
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
  after([join(1, 2)], function*(cluster) {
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
  after([join(1, 2)], function*(cluster) {
    yield* cluster.start("c", 3)
    yield* cluster.stop("c")
    yield* cluster.change(join(3))
    yield* cluster.change(leave(3))
    yield* cluster.start("c", 3)
    yield* cluster.settle
    expect({ ...cluster.keysAt("a"), ...cluster.keysAt("b") }).toEqual(all)
  }))

test("a log of an earlier version gets an inherited identity, and a new log does not", () =>
  afterUpgrade([recorded.together.joined], function*(cluster) {
    yield* cluster.start("a", 1)
    yield* cluster.start("c", 3)
    yield* cluster.settle
    expect(["a", "c"].map((id) => cluster.logs.get(id)!.state.identity?.inherited)).toEqual([true, false])
  }))

test("a group that lagged behind a join of an earlier version enters its tenure after the upgrade", () =>
  afterUpgrade(Object.values(recorded.together), function*(cluster) {
    expect(cluster.keysAt("b")).toEqual({})
    yield* cluster.start("a", 1)
    yield* cluster.start("b", 2)
    yield* cluster.settle
    expect(cluster.keysAt("b")).toEqual(upper)
  }))

test("a log of an earlier version claims its present tenure, which a log from before that join then cannot enter", () =>
  afterUpgrade([recorded.later.joined], function*(cluster) {
    yield* cluster.start("b", 2)
    yield* cluster.settle
    yield* cluster.stop("b")
    const outdated = new LogInMemory(2, "c")
    outdated.apply(recorded.later.joined.b[0]!)
    cluster.logs.set("c", outdated)
    yield* cluster.start("c", 2)
    yield* cluster.settle
    expect(outdated.state.config.num).toBe(1)
    expect(cluster.refusalOf("c")).toContain("joined in configuration 2 with other data")
  }))

test("a controller that starts empty while groups still run makes no configuration", () =>
  after([join(1, 2)], function*(cluster) {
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
