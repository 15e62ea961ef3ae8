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
  replica.apply({ kv: keys.length === 0 ? kv : { ...kv, data, ends } })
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
      expect([heard, late, watcher.changes]).toEqual([[expired("a"), expired("a")], [], []])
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
