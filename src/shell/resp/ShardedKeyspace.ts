/**
 * Keyspace commands in a sharded cluster. They read shard by shard, in pages. A shard is read wherever it
 * currently is, so a migration causes no missed keys.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Refusal } from "../../client/Gateway.ts"
import { asNotDone } from "../../client/ServerReads.ts"
import type { Shard } from "../../shards/Configs.ts"
import { openPartName, partIn, partName } from "../../shards/KeyListing.ts"
import type { Part } from "../../shards/KeyListing.ts"
import { lockedBy } from "../../shards/LegacyLocks.ts"
import type { Surroundings } from "./Command.ts"
import type { Bytes } from "../../wire/Resp.ts"

/** The number of cursor positions in a shard. */
const positions = 2 ** 32

/** The number of keys in one page. */
const pageSize = 10_000

/** Undecided keys in one read: few enough that their values fit a reply. */
const keysPerRead = 32

const presentAmong = (
  { gateway }: Surroundings,
  keys: ReadonlyArray<Bytes>
): Effect.Effect<ReadonlyArray<Bytes>, Refusal> =>
  Effect.map(
    Effect.forEach(
      Map.groupBy(keys, (_, n) => Math.floor(n / keysPerRead)).values(),
      (some) => Effect.map(gateway.read(some), (values) => some.filter((_, n) => values[n] !== null)),
      { concurrency: 16 }
    ),
    (found) => found.flat()
  )

/**
 * Under steady transactions, some key of a shard is always about to be created or deleted. The page does not wait for a
 * moment without one: such keys are read afterwards, which takes a bounded time.
 */
const partOf = Effect.fnUntraced(
  function*(server: Surroundings, shard: Shard, from: number, count: number): Effect.fn.Return<Part, Refusal> {
    const { keys, next, size } = partIn(
      yield* server.gateway.read([openPartName(shard, from, count)], undefined, "scan")
    )
    const undecided = keys.flatMap((name) => lockedBy(name) ?? [])
    if (undecided.length === 0)
      return { keys, next, size }
    const present = yield* presentAmong(server, undecided)
    const decided = keys.filter((name) => lockedBy(name) === undefined)
    return { keys: count === 0 ? decided : [...decided, ...present], next, size: size + present.length }
  }
)

/** A page of keys and the next cursor, which is 0 at the end. A cursor encodes a shard and a position in it. */
export const scanSharded = Effect.fnUntraced(
  function*(server: Surroundings, cursor: number, count: number): Effect.fn.Return<{
    readonly keys: ReadonlyArray<Bytes>
    readonly next: number
  }, Refusal> {
    const keys: Array<Bytes> = []
    let at = cursor
    while (at < server.front.shards! * positions) {
      const shard = Math.floor(at / positions) + 1
      const part = yield* partOf(server, shard, at % positions, count - keys.length)
      for (const key of part.keys) keys.push(key)
      at = part.next === null ? shard * positions : (shard - 1) * positions + part.next
      if (keys.length >= count) break
    }
    return { keys, next: at < server.front.shards! * positions ? at : 0 }
  }
)

/** Iterates over all keys, page by page. */
export const eachPart = Effect.fnUntraced(function*(
  server: Surroundings,
  use: (keys: ReadonlyArray<Bytes>) => void
): Effect.fn.Return<void, Refusal> {
  for (let shard = 1; shard <= server.front.shards!; shard++) {
    for (let from: number | null = 0; from !== null;) {
      const part: Part = yield* partOf(server, shard, from, pageSize)
      use(part.keys)
      from = part.next
    }
  }
})

/** A shard's size. If it counts keys that are due to expire, an entry of the log removes those first. */
const sizeOf = Effect.fnUntraced(function*(server: Surroundings, shard: Shard): Effect.fn.Return<number, Refusal> {
  const { keys: [overdue], size } = yield* partOf(server, shard, 0, 0)
  if (overdue === undefined) return size
  yield* Effect.mapError(server.gateway.execute({ op: "get", key: partName(shard, 0, 0) }), asNotDone)
  return (yield* partOf(server, shard, 0, 0)).size
})

/** The number of keys. Each shard is counted at a different moment. */
export const sizeSharded = (server: Surroundings): Effect.Effect<number, Refusal> =>
  Effect.map(
    Effect.forEach(Array.from({ length: server.front.shards! }, (_, n) => n + 1), (shard) => sizeOf(server, shard), {
      concurrency: 16
    }),
    (sizes) => sizes.reduce((sum, size) => sum + size, 0)
  )

/** A random key, if any exists. */
export const randomSharded = Effect.fnUntraced(
  function*(server: Surroundings): Effect.fn.Return<Bytes | undefined, Refusal> {
    const all = server.front.shards! * positions
    const cursor = yield* Random.nextIntBetween(0, all, { halfOpen: true })
    const after = yield* scanSharded(server, cursor, 1)
    return after.keys[0] ?? (yield* scanSharded(server, 0, 1)).keys[0]
  }
)
