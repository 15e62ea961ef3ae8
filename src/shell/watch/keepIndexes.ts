/**
 * Keeps a `KeyIndex` for each shard of a server, off the path of writes.
 *
 * Each server keeps its keys sorted in segments of up to 8,192. It updates them every 100 ms, plus 200 ms for each
 * million keys. A listing applies the writes since then, and needs one binary search in each segment. The index takes 8
 * bytes for each key. An overwritten key of up to 32 bytes keeps its first copy there, which takes up to 48 bytes more.
 * A longer key has no copy, and its overwrite costs as a new key does.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Shard } from "../../shards/Configs.ts"
import { startTask } from "../../wire/Tasks.ts"
import { KeyIndex } from "./KeyIndex.ts"
import type { WatchSource } from "./WatchSource.ts"
import { sliceCost } from "./Worker.ts"

/** The pause between two updates. An index keeps the state of its last update alive, so the pause is short. */
const pauseMs = 100
/** An update looks at every shard and every segment, so a large store needs a longer pause. */
const pauseMsPerShard = 0.1
const pauseMsPerKey = 0.0002

export const keepIndexes = Effect.fnUntraced(function*(
  stores: WatchSource<unknown>["stores"]
): Effect.fn.Return<(shard: Shard) => KeyIndex, never, Scope.Scope> {
  const indexes = new Map<Shard, KeyIndex>()
  const indexOf = (shard: Shard): KeyIndex => indexes.getOrInsertComputed(shard, () => new KeyIndex())
  let keys = 0
  const update = Effect.gen(function*() {
    yield* Effect.sleep(pauseMs + Math.floor(pauseMsPerShard * indexes.size + pauseMsPerKey * keys))
    const current = yield* stores
    for (const shard of indexes.keys()) if (!current.has(shard)) indexes.delete(shard)
    keys = current.values().reduce((sum, { kv }) => sum + kv.data.size, 0)
    let spent = 0
    for (const [shard, { kv }] of current) {
      for (const cost of indexOf(shard).update(kv.data)) {
        if ((spent += cost) < sliceCost) continue
        spent = 0
        yield* Effect.yieldNow
      }
    }
  })
  yield* startTask(Effect.forever(update, { disableYield: true }), "key indexing")
  return indexOf
})
