import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { written } from "../../../../src/kv/Map.ts"
import { Advance, InitKV } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { Commit } from "../../../../src/shards/Intents.ts"
import { EmptyLedger, withIntent } from "../../../../src/shards/Ledger.ts"
import type { Store } from "../../../../src/shards/Ledger.ts"
import { lockOf, lockText } from "../../../../src/shards/LegacyLocks.ts"
import { settle, withWatches } from "./FakeReplica.ts"
import { TestWatcher } from "./TestWatcher.ts"

const converted: Store = { kv: InitKV, ledger: EmptyLedger }

const prepared = ({ kv, ledger }: Store, id: string, key: string): Store => ({
  kv,
  ledger: withIntent(ledger, id, { held: [[key, null]], to: [[key, id]], lives: [], timeoutMs: 200 })
})

describe("the first view of a watch", () => {
  it("waits for the intents under its prefix at the read, and for no other", () =>
    withWatches(function*(watch, replica) {
      const atRead = prepared(prepared(converted, "first", "a"), "outside", "b")
      replica.apply(atRead)
      const watcher = new TestWatcher(watch, "a")
      yield* Effect.sleep(1000)
      expect(watcher.parts).toEqual([{ changes: [], isLast: false, epoch: 0 }])
      replica.apply(prepared(Commit(atRead, "first"), "second", "a"))
      yield* settle
      expect(watcher.views).toEqual([{ a: "first" }])
    }))

  it("waits for a lock of the lock protocol, and has it recovered", () =>
    withWatches(function*(watch, replica) {
      const lock = (id: string) => lockText({ id, home: "h", to: [id] })
      replica.write([[lockOf("a"), lock("first")], [lockOf("b"), lock("outside")]])
      const watcher = new TestWatcher(watch, "a")
      yield* settle
      expect([watcher.views, [...replica.locked]]).toEqual([[], ["a"]])
      replica.write([["a", "first"], [lockOf("a"), lock("second")]])
      yield* settle
      expect(watcher.views).toEqual([{ a: "first" }])
    }))

  it("waits until the log has removed the keys that were overdue at the read", () =>
    withWatches(function*(watch, replica) {
      const ends = Table.tableOf([["a", 100], ["b", 300]], (end) => end)
      const kv = { ...InitKV, data: written(Table.empty, [["a", "1"], ["b", "2"]]), ends }
      replica.apply({ kv })
      replica.elapsed = 200
      const watcher = new TestWatcher(watch, "")
      yield* settle
      replica.apply({ kv: Advance(kv, 250) })
      yield* settle
      expect(watcher.views).toEqual([{ b: "2" }])
    }))

  it("does not wait for ever", () =>
    withWatches(function*(watch, replica) {
      replica.apply(prepared(converted, "stuck", "a"))
      const watcher = new TestWatcher(watch, "a")
      yield* Effect.sleep(32_000)
      expect([watcher.views, watcher.ending]).toEqual([[], { type: "busy", locked: true }])
    }))
})
