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
})
