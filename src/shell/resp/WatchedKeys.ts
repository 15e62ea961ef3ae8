/** The keys that one connection watches with Redis's WATCH, and its hold on them at their leaders. */
import * as Effect from "effect/Effect"
import type { KeyAccess, Refusal } from "../../client/Gateway.ts"
import { trackMode } from "../../client/ReadMode.ts"
import { sightingFrom } from "../../client/trackedReads.ts"
import { IsUnchanged } from "../../kv/WatchedKeys.ts"
import type { Sighting } from "../../kv/WatchedKeys.ts"
import type { Shard } from "../../shards/Configs.ts"
import type { Bytes } from "../../wire/Resp.ts"

export interface WatchedKeysOptions {
  /** The id of the hold, which is unique in the cluster. */
  readonly id: string
  readonly shardOf: (key: Bytes) => Shard | undefined
  readonly untrack: (id: string) => void
}

export class WatchedKeys {
  /** Each key as its first WATCH has seen it. */
  readonly sightings: Map<Bytes, Sighting> = new Map()
  /** The total length of the keys. */
  bytes = 0
  readonly #options: WatchedKeysOptions
  #isReleased = false

  constructor(options: WatchedKeysOptions) {
    this.#options = options
  }

  /** Watches more keys, which are distinct. After a refusal, none of them is watched. */
  add(access: KeyAccess, keys: ReadonlyArray<Bytes>, timeoutMs: number): Effect.Effect<void, Refusal> {
    return Effect.map(this.#read(access, keys, timeoutMs), (sightings) => {
      for (const sighting of sightings) {
        this.sightings.set(sighting.key, sighting)
        this.bytes += sighting.key.length
      }
    })
  }

  /** Whether each key was unchanged from its WATCH until this call. */
  isUnchanged(access: KeyAccess, timeoutMs: number): Effect.Effect<boolean, Refusal> {
    return Effect.map(
      this.#read(access, [...this.sightings.keys()], timeoutMs),
      (sightings) => sightings.every((latest) => IsUnchanged(this.sightings.get(latest.key)!, latest))
    )
  }

  release(): void {
    this.#isReleased = true
    this.#options.untrack(this.#options.id)
  }

  #read(
    { read }: KeyAccess,
    keys: ReadonlyArray<Bytes>,
    timeoutMs: number
  ): Effect.Effect<ReadonlyArray<Sighting>, Refusal> {
    const { id, shardOf } = this.#options
    const ofShard = (part: ReadonlyArray<Bytes>): Effect.Effect<ReadonlyArray<Sighting>, Refusal> =>
      Effect.map(read(part, timeoutMs, trackMode(id)), (texts) => part.map((key, n) => sightingFrom(key, texts[n]!)))
    const parts = [...Map.groupBy(keys, shardOf).values()]
    const all = parts.length === 1
      ? ofShard(parts[0]!)
      : Effect.map(Effect.forEach(parts, ofShard, { concurrency: "unbounded" }), (some) => some.flat())
    // The connection may end during the read, whose next attempt then opens the hold again.
    return Effect.ensuring(all, Effect.sync(() => this.#isReleased && this.release()))
  }
}
