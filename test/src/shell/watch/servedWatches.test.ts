import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import type { Front } from "../../../../src/client/Frontend.ts"
import { shardOfBytes } from "../../../../src/shards/shardOf.ts"
import { runSmall, shards, startSmallServer, topologies } from "../resp/SmallServer.ts"
import { TestWatcher } from "./TestWatcher.ts"

describe.each(topologies)("the front end of a server: %s", (topology) => {
  it("lists a prefix, and then reports writes, transactions, deletions and expiry", () => {
    runSmall(Effect.gen(function*() {
      let front!: Front["Service"]
      const send = yield* (yield* startSmallServer(topology, (found) => front = found)).connect
      const keys = Array.from({ length: 8 }, (_, n) => `a/${n}`)
      const isWatched = (key: string) => topology === "unsharded" || shardOfBytes(key, shards) === 1
      const [first, second, ...others] = keys.filter(isWatched) as [string, string]
      yield* send("MSET", first, "old", "b", "outside")
      const watcher = new TestWatcher(front.watch!, "a/", { shard: topology === "unsharded" ? undefined : 1 })
      yield* Effect.sleep(50)
      expect(watcher.views).toEqual([{ [first]: "old" }])

      yield* send("MSET", ...keys.flatMap((key) => [key, "new"]))
      yield* send("DEL", second, ...others)
      yield* send("PEXPIRE", first, "200")
      yield* Effect.sleep(50)
      expect(watcher.view).toEqual({ [first]: "new" })
      yield* Effect.sleep(5000)
      expect(watcher.changes).toContainEqual([second, null])
      expect(watcher.changes.at(-1)).toEqual([first, null, true])
      expect(watcher.ending).toBeUndefined()
    }))
  })

  it("gives subscribers an event for each write, and none for a command that writes no value", () => {
    runSmall(Effect.gen(function*() {
      let front!: Front["Service"]
      const send = yield* (yield* startSmallServer(topology, (found) => front = found)).connect
      const heard: Array<string> = []
      const hear = ([key, value, expired]) => heard.push(`${key} ${expired ? "expired" : value ?? "deleted"}`)
      for (const shard of topology === "unsharded" ? [undefined] : [1, 2])
        front.watch!({ prefix: "", shard, lists: false }, { send: ({ changes }) => !changes.forEach(hear), end() {} })
      expect(shardOfBytes("a", shards)).not.toBe(shardOfBytes("b", shards))
      const script = [
        ["SET a on", "a on"],
        ["SET a off; SET a on", "a on"],
        ["SET b held; DEL b", "b deleted"],
        ["MULTI; SET b held; DEL b; EXEC", "b deleted"],
        ["MSET a on b on", "a on, b on"],
        ["SET a other NX", ""],
        ["DEL none", ""],
        ["DEL b none nothing", "b deleted"],
        ["EXPIRE a 100", ""],
        ["PERSIST a", ""],
        ["INCR n", "n 1"],
        ["INCR n; DECR n", "n 1"],
        ["SET b brief PX 5", "b brief, b expired"],
        ["FLUSHDB", "a deleted, n deleted"],
        ["FLUSHDB", ""]
      ]
      const found = yield* Effect.forEach(
        script,
        Effect.fnUntraced(function*([commands]) {
          yield* Effect.sleep(50)
          yield* send.pipeline(commands.split("; ").map((command) => command.split(" ")))
          yield* Effect.sleep(2000)
          return [commands, heard.splice(0).toSorted().join(", ")]
        })
      )
      expect(found).toEqual(script)
    }))
  })
})
