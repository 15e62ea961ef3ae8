import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import type { KeyChange, Watch } from "../../../../src/client/WatchEvents.ts"
import { written } from "../../../../src/kv/Map.ts"
import { Advance } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { type FakeReplica, settle, withWatches } from "./FakeReplica.ts"
import { TestWatcher } from "./TestWatcher.ts"

/** A subscriber whose connection is always full. */
const subscribe = (watch: Watch, prefix: string = ""): ReadonlyArray<KeyChange> => {
  const heard: Array<KeyChange> = []
  watch({ prefix, lists: false }, { send: ({ changes }) => heard.push(...changes) < 0, end() {} })
  return heard
}

/** One entry: the earlier keys expire, and these are set with a TTL. */
const entry = (replica: FakeReplica, ...keys: ReadonlyArray<string>): void => {
  const kv = Advance(replica.state!.kv, replica.state!.kv.time + 2)
  const ends = Table.tableOf(keys.map((key) => [key, kv.time + 1]), (end) => end)
  const data = written(kv.data, keys.map((key) => [key, "v"]))
  replica.apply({ kv: keys.length === 0 ? kv : { ...kv, data, ends } }, keys)
}

const expired = (key: string): KeyChange => [key, null, true]

describe("a subscriber", () => {
  it("is notified of each expiry once, although its connection is full", () =>
    withWatches(function*(watch, replica) {
      const heard = subscribe(watch)
      for (const keys of [["a"], ["b"], []]) {
        yield* Effect.sleep(2000)
        entry(replica, ...keys)
      }
      yield* settle
      expect(heard).toEqual([["a", "v"], expired("a"), ["b", "v"], expired("b")])
    }))

  it("is notified of keys that were set and expired between two views, which a watcher does not see", () =>
    withWatches(function*(watch, replica) {
      const [heard, watcher] = [subscribe(watch, "a"), new TestWatcher(watch, "a")]
      yield* settle
      for (const keys of [[], ["a", "b"], ["a"], []]) entry(replica, ...keys)
      const late = subscribe(watch)
      yield* settle
      expect([heard, late, watcher.changes]).toEqual([[["a", "v"], expired("a"), ["a", "v"], expired("a")], [], []])
    }))

  it("is notified of a key that one entry expires and sets to the same value", () =>
    withWatches(function*(watch, replica) {
      entry(replica, "a")
      const heard = subscribe(watch)
      yield* settle
      entry(replica, "a")
      yield* settle
      expect(heard).toEqual([expired("a"), ["a", "v"]])
    }))

  it("is notified of all expiries that occur while a mass expiry is sent", () =>
    withWatches(function*(watch, replica) {
      const heard = subscribe(watch)
      yield* settle
      entry(replica, ...Array.from({ length: 5000 }, (_, n) => `mass${n}`))
      for (let n = 0; n <= 20; n++, yield* Effect.yieldNow) entry(replica, `timer${n}`)
      yield* settle
      expect(heard.filter(([, , hasExpired]) => hasExpired)).toHaveLength(5020)
    }))

  it("is notified of each change in order, although the keys have changed back", () =>
    withWatches(function*(watch, replica) {
      replica.write([["mode", "on"]])
      const heard = subscribe(watch)
      yield* settle
      const changes = [["mode", "off"], ["lock", "held"], ["mode", "on"], ["lock", null]]
      for (const change of changes) replica.write([change])
      yield* settle
      expect(heard).toEqual(changes)
    }))

  it("is notified of each key of a flush, although the key is set again", () =>
    withWatches(function*(watch, replica) {
      replica.write([["a", "v"], ["b", "v"]])
      const heard = subscribe(watch)
      yield* settle
      replica.apply({ kv: { ...replica.state.kv, data: Table.empty } })
      replica.write([["a", "v"]])
      yield* settle
      expect([heard.slice(0, 2).toSorted(), heard.slice(2)]).toEqual([[["a", null], ["b", null]], [["a", "v"]]])
    }))

  it("is notified of no entry before it is durable, and its first view waits for such an entry", () =>
    withWatches(function*(watch, replica) {
      const set = (key) => ({ kv: { ...replica.state.kv, data: written(replica.state.kv.data, [[key, "v"]]) } })
      const subscriber = new TestWatcher(watch, "", { lists: false })
      replica.applyUnsaved(set("before"), ["before"])
      yield* settle
      expect(subscriber.views).toEqual([])
      replica.notify(replica.state, replica.index)
      yield* settle
      replica.applyUnsaved(set("after"), ["after"])
      yield* settle
      expect(subscriber.views).toEqual([{}])
      replica.notify(replica.state, replica.index)
      yield* settle
      expect(subscriber.changes).toEqual([["after", "v"]])
    }))

  it("that is behind stays connected, and gets the last event of each key and kind", () =>
    withWatches(function*(watch, replica) {
      const heard = subscribe(watch)
      yield* settle
      for (let n = 1; n <= 20_000; n++) replica.write([["busy", n % 2 === 0 ? `${n}` : null], ["other", "v"]])
      yield* Effect.sleep(2000)
      replica.write([["last", "v"]])
      yield* settle
      expect(heard.length).toBeLessThan(400)
      expect(heard.slice(-4)).toEqual([["busy", null], ["busy", "20000"], ["other", "v"], ["last", "v"]])
    }, { lagBytes: 2 ** 20 }))

  it("costs the entries nothing once it has left, and neither does a watcher", () =>
    withWatches(function*(watch, replica) {
      const [subscriber, watcher] = [false, true].map((lists) => new TestWatcher(watch, "", { lists }))
      yield* settle
      replica.write([["a", "1"]])
      subscriber.handle.close()
      replica.write([["a", "2"]])
      yield* settle
      expect([replica.inspections, watcher.view]).toEqual([1, { a: "2" }])
    }))

  it.each(["a notice", "an entry"])(
    "is ended when %s follows a snapshot, and a watcher is not",
    (next) =>
      withWatches(function*(watch, replica) {
        const both = [false, true].map((lists) => new TestWatcher(watch, "", { lists }))
        yield* settle
        replica.index += 2
        if (next === "a notice") replica.notify(replica.state, replica.index)
        else entry(replica)
        yield* settle
        expect(both.map(({ ending }) => ending?.type)).toEqual(["notLeader", undefined])
      })
  )
})
