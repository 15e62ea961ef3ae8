import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { describe, expect, it } from "vitest"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { written } from "../../../../src/kv/Map.ts"
import { InitKV } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { recordOf } from "../../../../src/shards/LegacyLocks.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { elsewhere, FakeReplica, many, serveFake, settle, withWatches } from "./FakeReplica.ts"
import { TestWatcher } from "./TestWatcher.ts"

const noLeader: Answer<never> = { type: "notLeader", leader: null, reason: "the disk of s1 is stalled" }

describe("the views of a watch", () => {
  it("have the keys under the prefix, and no reserved key", () =>
    withWatches(function*(watch, replica) {
      replica.write([["a", "1"], ["ab", "2"], ["b", "3"], [recordOf("0.1"), "[]"]])
      const watchers = ["", "a", "ab", "abc", "\0"].map((prefix) => new TestWatcher(watch, prefix))
      yield* settle
      replica.write([["ab", null], [recordOf("0.1"), null]])
      yield* settle
      expect(watchers.map(({ views }) => views)).toEqual([
        [{ a: "1", ab: "2", b: "3" }, { a: "1", b: "3" }],
        [{ a: "1", ab: "2" }, { a: "1" }],
        [{ ab: "2" }, {}],
        [{}],
        [{}]
      ])
    }))

  it("begin with an empty view if the request wants no listing", () =>
    withWatches(function*(watch, replica) {
      replica.write([["a", "1"]])
      const watcher = new TestWatcher(watch, "", { lists: false })
      yield* settle
      replica.write([["b", "2"]])
      yield* settle
      expect(watcher.views).toEqual([{}, { b: "2" }])
    }))

  it("do not go back when a notice arrives after a read of a later state", () =>
    withWatches(function*(watch, replica) {
      replica.write([["a", "1"]])
      const { index, state } = replica
      replica.write([["a", "2"]])
      const watcher = new TestWatcher(watch, "")
      yield* settle
      replica.notify(state, index)
      yield* settle
      expect(watcher.views).toEqual([{ a: "2" }])
    }))

  it("have only the real changes after a snapshot, which shares nothing with the state before", () =>
    withWatches(function*(watch, replica) {
      replica.write(many("k", 3000, "v"))
      const watcher = new TestWatcher(watch, "k")
      yield* settle
      const data = written(Table.empty, [...many("k", 2999, "v"), ["k0", "w"]])
      replica.apply({ kv: { ...InitKV, data, restored: { epoch: 7, offset: 0 } } })
      yield* settle
      expect(watcher.changes.slice(3000).toSorted()).toEqual([["k0", "w"], ["k2999", null]])
      expect(watcher.parts.at(-1)).toMatchObject({ isLast: true, epoch: 7 })
    }))

  it("are shared by watchers of one prefix, also if these open at different states", () =>
    withWatches(function*(watch, replica) {
      const watchers: Array<TestWatcher> = []
      for (const n of [1, 2, 3]) {
        watchers.push(new TestWatcher(watch, "a"))
        yield* settle
        replica.write([["a", `${n}`]])
      }
      yield* settle
      expect(new Set(watchers.map(({ parts }) => parts.at(-1))).size).toBe(1)
      expect(watchers[0]!.parts.at(-1)!.changes).toEqual([["a", "3"]])
    }))

  it.each([1, 2, 3])(
    "are real states, in order, up to the last, whenever connections are full: seed %i",
    (seed) =>
      withWatches(function*(watch, replica) {
        const chance = new Chance(seed)
        const prefixes = ["", "k1", "k2", "k22"]
        const states = [replica.state!.kv.data]
        const watchers: Array<readonly [string, TestWatcher]> = []
        for (let step = 0; step < 150; step++) {
          const value = () => chance.below(3) === 0 ? null : `${step}`.padEnd(chance.below(2) * 20_000)
          replica.write(Array.from({ length: chance.below(12) }, () => [`k${chance.below(60)}`, value()]))
          states.push(replica.state!.kv.data)
          const prefix = prefixes[chance.below(4)]!
          if (step % 10 === 0) watchers.push([prefix, new TestWatcher(watch, prefix, { room: 1 + chance.below(3) })])
          for (const [, watcher] of watchers) if (chance.below(4) === 0) watcher.resume(1 + chance.below(3))
          yield* chance.below(4) === 0 ? Effect.sleep(100) : Effect.yieldNow
        }
        for (const [, watcher] of watchers) watcher.resume()
        yield* settle
        for (const [prefix, { views }] of watchers) {
          const expected = states.map((data) => Table.entries(data).filter(([key]) => key.startsWith(prefix)))
          let at = 0
          const isViewOf = (view: Record<string, string>, entries: (typeof expected)[number]) =>
            Object.keys(view).length === entries.length && entries.every(([key, value]) => view[key] === value)
          for (const view of views)
            at = expected.findIndex((entries, n) => at >= 0 && n >= at && isViewOf(view, entries))
          expect(at).toBeGreaterThan(0)
          expect(isViewOf(views.at(-1)!, expected.at(-1)!)).toBe(true)
        }
      })
  )
})

describe("a watch", () => {
  it("ends with a redirect, and reports no deletions, when its shard leaves", () =>
    withWatches(function*(watch, replica) {
      replica.write([["a", "1"]])
      const before = new TestWatcher(watch, "")
      yield* settle
      replica.apply(undefined)
      const after = new TestWatcher(watch, "")
      yield* settle
      expect([before.views, before.ending, after.views, after.ending]).toEqual([[{ a: "1" }], elsewhere, [], elsewhere])
    }))

  it("ends with the refusal of its opening read if that read fails", () =>
    withWatches(function*(watch, replica) {
      replica.refusal = noLeader
      const watcher = new TestWatcher(watch, "")
      yield* settle
      expect([watcher.parts, watcher.ending]).toEqual([[], noLeader])
    }))

  it("survives an election, and one probe serves all watchers", () =>
    withWatches(function*(watch, replica) {
      const watchers = ["a", "b", "c"].map((prefix) => new TestWatcher(watch, prefix))
      yield* Effect.sleep(3100)
      expect([replica.reads, watchers[0]!.parts.length]).toEqual([3 + 4, 1 + 4])
      replica.refusal = noLeader
      yield* Effect.sleep(2000)
      expect(watchers[0]!.parts.length).toBe(1 + 4)
      replica.refusal = undefined
      yield* Effect.sleep(5000)
      expect(watchers.map(({ ending }) => ending)).toEqual([undefined, undefined, undefined])
    }))

  it.each([[noLeader, noLeader], ["silent", { type: "notLeader", leader: null }]] as const)(
    "ends when probes keep failing: %o",
    (refusal, ending) =>
      withWatches(function*(watch, replica) {
        const watcher = new TestWatcher(watch, "")
        replica.refusal = refusal
        yield* Effect.sleep(3100)
        expect(watcher.ending).toEqual(ending)
      })
  )

  it("survives a pause of the process", () =>
    runVirtually(Effect.gen(function*() {
      const clock = yield* Clock.Clock
      let pausedNanos = 0n
      const paused: Clock.Clock = {
        ...clock,
        sleep: clock.sleep.bind(clock),
        monotonicTimeNanosUnsafe: () => clock.monotonicTimeNanosUnsafe() + pausedNanos
      }
      const watcher = new TestWatcher(
        yield* Effect.provideService(serveFake(new FakeReplica()), Clock.Clock, paused),
        ""
      )
      yield* settle
      pausedNanos = 10_000_000_000n
      yield* Effect.sleep(1000)
      expect([watcher.parts.length, watcher.ending]).toEqual([2, undefined])
    })))

  it("survives if it opens while failed probes end the other watches", () =>
    withWatches(function*(watch, replica) {
      let reopened: TestWatcher | undefined
      const end = (): void => {
        replica.refusal = undefined
        reopened = new TestWatcher(watch, "")
      }
      watch({ prefix: "", lists: true }, { send: () => true, end })
      const other = new TestWatcher(watch, "")
      replica.refusal = "silent"
      yield* Effect.sleep(10_000)
      expect([other.ending?.type, reopened?.views, reopened?.ending]).toEqual(["notLeader", [{}], undefined])
    }))

  it("leaves no subscription and no probe when it ends", () =>
    withWatches(function*(watch, replica) {
      expect(replica.listeners.size).toBe(0)
      const [early, late] = [new TestWatcher(watch, ""), new TestWatcher(watch, "")]
      early.handle.close()
      yield* settle
      late.handle.close()
      yield* Effect.sleep(5000)
      expect([replica.listeners.size, replica.reads, early.parts, late.ending]).toEqual([0, 2, [], undefined])
    }))

  it("ends when the server stops", () => {
    const [watch, watcher] = runVirtually(
      Effect.map(serveFake(new FakeReplica()), (watch) => [watch, new TestWatcher(watch, "")] as const)
    )
    const stops = { type: "notLeader", leader: null, reason: "the server stops" }
    expect([watcher.ending, new TestWatcher(watch, "").ending]).toEqual([stops, stops])
  })

  it("ends after an internal error, and later watches work", () => {
    const lines: Array<unknown> = []
    const logger = Logger.layer([Logger.make(({ message }) => lines.push(message))])
    runVirtually(Effect.provide(
      Effect.gen(function*() {
        const watch = yield* serveFake(new FakeReplica())
        const throwing = new TestWatcher(watch, "", { room: 0 })
        yield* settle
        const later = new TestWatcher(watch, "")
        yield* settle
        expect([throwing.ending?.type, later.views]).toEqual(["notLeader", [{}]])
      }),
      logger
    ))
    expect(`${lines}`).toContain("all watches have ended after an internal error")
  })
})
