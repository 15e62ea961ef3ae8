import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { watchMetrics } from "../../../../src/shell/watch/WatchMetrics.ts"
import { sliceCost, watchShare, Worker } from "../../../../src/shell/watch/Worker.ts"
import type { Task } from "../../../../src/shell/watch/Worker.ts"
import { nowMs } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { long } from "../../../support/long.ts"
import { runSmall } from "../resp/SmallServer.ts"
import { many, settle, withWatches } from "./FakeReplica.ts"
import { TestWatcher } from "./TestWatcher.ts"

describe("the limits of watches", () => {
  it("refuse a watch beyond the maximum number, until another has closed", () =>
    withWatches(function*(watch) {
      const before = { ...watchMetrics }
      const [first, , third] = [1, 2, 3].map(() => new TestWatcher(watch, ""))
      expect(third!.ending).toEqual({
        type: "notLeader",
        leader: null,
        reason: "the server has its limit of 2 watches"
      })
      expect(watchMetrics).toEqual({ ...before, open: before.open + 2, refused: before.refused + 1 })
      first!.handle.close()
      const fourth = new TestWatcher(watch, "")
      yield* settle
      expect([fourth.views, watchMetrics.open]).toEqual([[{}], before.open + 2])
    }, { watches: 2 }))

  it("refuse a long prefix", () =>
    withWatches(function*(watch) {
      const watchers = [1024, 1025].map((length) => new TestWatcher(watch, "k".repeat(length)))
      yield* settle
      expect(watchers.map(({ ending }) => ending))
        .toEqual([undefined, { type: "refused", reason: "ERR prefix of more than 1024 bytes" }])
    }))

  it("give a slow watcher one merged view, and do not delay the others", () =>
    withWatches(function*(watch, replica) {
      const [slow, fast] = [new TestWatcher(watch, "", { room: 1 }), new TestWatcher(watch, "")]
      for (const value of ["1", "2", "3"]) {
        yield* settle
        replica.write([["a", value]])
      }
      yield* settle
      expect(fast.views).toHaveLength(4)
      slow.resume()
      yield* settle
      expect(slow.views).toEqual([{}, { a: "3" }])
    }))

  it("end a watcher whose connection stays full, and keep one that reads now and then", () =>
    withWatches(function*(watch) {
      const before = watchMetrics.endedByLag
      const [never, seldom] = [new TestWatcher(watch, "", { room: 1 }), new TestWatcher(watch, "", { room: 1 })]
      yield* Effect.sleep(29_000)
      expect(never.ending).toBeUndefined()
      seldom.resume(1)
      yield* Effect.sleep(4000)
      expect([never.ending, seldom.ending, watchMetrics.endedByLag]).toEqual([{ type: "busy" }, undefined, before + 1])
    }))

  it("end the oldest watchers when all slow ones together retain too much memory", () =>
    withWatches(function*(watch, replica) {
      const watchers: Array<TestWatcher> = []
      for (const value of ["1", "2", "3", "4"]) {
        replica.write([["k", value.repeat(40_000)]])
        watchers.push(new TestWatcher(watch, "k", { room: 1 }))
        yield* settle
      }
      replica.write([["k", null]])
      yield* Effect.sleep(1100)
      expect(watchers.map(({ ending }) => ending?.type)).toEqual(["busy", "busy", undefined, undefined])
    }, { lagBytes: 100_000 }))

  it("count old states in the memory budget, and release all of it", () =>
    withWatches(function*(watch, replica, { budget }) {
      replica.write([["k", "v".repeat(40_000)]])
      const watcher = new TestWatcher(watch, "k", { room: 1 })
      yield* settle
      replica.write([["k", null]])
      yield* Effect.sleep(1100)
      expect(budget.held).toBeGreaterThan(40_000)
      watcher.handle.close()
      expect(budget.held).toBe(0)
    }))

  it("log dropped watchers, in one line for many", () =>
    withWatches(function*(watch, _, { log }) {
      for (const count of [80, 1]) {
        Array.from({ length: count }, () => new TestWatcher(watch, "a\n", { room: 1 }))
        yield* Effect.sleep(33_000)
      }
      const line = 'dropped a slow watcher: the watch of "a\\n" was not read for 30000 ms'
      expect(log).toEqual([line, `${line} (and 79 more since the last such line)`])
    }))

  it(
    "list a small prefix of a large store in a few slices, also beside a long listing",
    long,
    () =>
      withWatches(function*(watch, replica) {
        replica.write([...many("k", 50_000, "v"), ...many("k2/", 10, "v")])
        yield* Effect.sleep(200)
        const all = new TestWatcher(watch, "k")
        while (all.parts.length === 0) yield* Effect.yieldNow
        const few = new TestWatcher(watch, "k2/")
        for (let turn = 0; turn < 8; turn++) yield* Effect.yieldNow
        expect([few.changes.length, few.views.length, all.views.length]).toEqual([10, 1, 0])
      })
  )

  it("count the old state of a full watcher whose own keys do not change", () =>
    withWatches(function*(watch, replica) {
      replica.write([...many("a", 3, "v".repeat(70_000)), ["b", "v".repeat(200_000)]])
      const watcher = new TestWatcher(watch, "a", { room: 1 })
      yield* Effect.sleep(2000)
      expect([watcher.parts.length, watcher.ending]).toEqual([1, undefined])
      replica.write([["b", null]])
      yield* Effect.sleep(1100)
      expect(watcher.ending).toEqual({ type: "busy" })
    }, { lagBytes: 100_000 }))

  it("count the parts that wait in full connections, each once", () =>
    withWatches(function*(watch, replica) {
      replica.write(many("k", 100, "v"))
      const together = Array.from({ length: 10 }, () => new TestWatcher(watch, "k", { room: 1 }))
      const apart: Array<TestWatcher> = []
      while (apart.length < 3) {
        yield* settle
        apart.push(new TestWatcher(watch, "k", { room: 1 }))
      }
      yield* Effect.sleep(1100)
      expect(together.filter(({ ending }) => ending !== undefined)).toEqual([])
      expect(apart.map(({ ending }) => ending?.type)).toEqual([undefined, "busy", "busy"])
    }, { lagBytes: 40_000 }))

  it("let watchers that stopped at different points of a listing share the remaining work", () =>
    withWatches(function*(watch, replica) {
      replica.write(many("k", 40, "v".repeat(20_000)))
      const watchers = [1, 3, 5].map((room) => new TestWatcher(watch, "k", { room }))
      yield* settle
      for (const watcher of watchers) watcher.resume()
      yield* settle
      expect(watchers.map(({ changes, views }) => [changes.length, views.length])).toEqual([[40, 1], [40, 1], [40, 1]])
      expect(new Set(watchers.map(({ parts }) => parts.at(-1))).size).toBe(1)
    }))

  it("split a listing into small parts, and let other work run between slices of the scan and of the delivery", () =>
    withWatches(function*(watch, replica) {
      replica.write(many("k", 10_000, "v".repeat(100)))
      const turnsUntil = Effect.fnUntraced(function*(isDone: () => boolean) {
        let turns = 0
        for (; !isDone(); turns++) yield* Effect.yieldNow
        return turns
      })
      const whole = new TestWatcher(watch, "k")
      expect(yield* turnsUntil(() => whole.view !== undefined)).toBeGreaterThan(3)
      const sparse = new TestWatcher(watch, "k123")
      yield* settle
      const inside = new TestWatcher(watch, "k")
      const crowd = Array.from({ length: 1000 }, () => new TestWatcher(watch, "other"))
      yield* settle
      expect(Object.keys(inside.view!)).toHaveLength(10_000)
      expect(Math.max(...inside.parts.map(({ changes }) => changes.length * 100))).toBeLessThan(80 * 1024)
      expect(sparse.parts).toHaveLength(1)
      replica.write([["other", "1"]])
      expect(yield* turnsUntil(() => crowd.every(({ views }) => views.length === 2))).toBeGreaterThan(3)
    }))
})

describe("the share of CPU time for watches", () => {
  /** The time of rest in a job of 1,000 slices. Each takes a millisecond, half of it in a microtask. */
  const restMs = (writes: number): number =>
    runSmall(Effect.gen(function*() {
      const clock = yield* Clock.Clock
      let workedMs = 0
      const monotonicTimeNanosUnsafe = () => clock.monotonicTimeNanosUnsafe() + BigInt(workedMs * 1e6)
      const worker = new Worker({ ...clock, monotonicTimeNanosUnsafe })
      worker.add(function*(): Task {
        for (;;) {
          workedMs += 0.5
          queueMicrotask(() => workedMs += 0.5)
          yield sliceCost
        }
      }())
      const startedAt = yield* nowMs
      for (let slice = 0; slice < 1000; slice++) {
        if (slice < writes) worker.noteWrite()
        yield* Effect.andThen(worker.step, Effect.yieldNow)
      }
      return (yield* nowMs) - startedAt
    }))

  it("is limited while writes go on", () => {
    expect(1000 / (1000 + restMs(1000))).toBeCloseTo(watchShare, 1)
  })

  it("is not limited after a lone write", () => {
    expect(restMs(1)).toBeLessThan(5)
  })
})
