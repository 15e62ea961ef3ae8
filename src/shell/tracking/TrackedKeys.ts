/** The versions of the watched keys of one replica. The rules are in src/kv/WatchedKeys.ts. */
import * as Effect from "effect/Effect"
import type * as Random from "effect/Random"
import type { ReadResult } from "../../client/Frontend.ts"
import { sightingText, versionsOf } from "../../client/trackedReads.ts"
import type { Operation, Swap } from "../../kv/Map.ts"
import type { KV } from "../../kv/Sessions.ts"
import { HasSkipped, Proposed, Sight } from "../../kv/WatchedKeys.ts"
import type { ConditionalSwap, Version } from "../../kv/WatchedKeys.ts"
import type { Index } from "../../raft/Server.ts"
import type { Shard } from "../../shards/Configs.ts"
import { amended } from "../replica/amendments.ts"
import type { AppliedEntry, Supervised } from "../replica/Replicated.ts"
import type { Holds } from "./Holds.ts"
import type { Written } from "./writtenKeys.ts"

interface Tracked {
  readonly shard: Shard
  version: number
  holds: number
}

/** The tracked keys that the first `entries` of a leader's unapplied entries write. */
interface WrittenAhead {
  readonly keys: Set<string>
  entries: number
}

export interface TrackedKeysOptions<State, Reply> {
  readonly holds: Holds
  readonly onApplied: Supervised<State, Reply>["onApplied"]
  readonly writtenBy: (applied: AppliedEntry<State, Reply>) => Written
  readonly random: (typeof Random.Random)["Service"]
}

const noRoom: ReadResult = Effect.succeed({
  type: "refused",
  reason: "OOM the leader has no room for more watched keys"
})

export class TrackedKeys<State, Reply> {
  readonly #options: TrackedKeysOptions<State, Reply>
  readonly #keys = new Map<string, Tracked>()
  /** The requests of one batch share the list of entries, so each entry is examined once. */
  readonly #ahead = new WeakMap<object, WrittenAhead>()
  /** Begins each version, so that no other replica and no other start has the same ones. */
  readonly #nonce: string
  #noticed: Index = 0
  #latestVersion = 0

  constructor(options: TrackedKeysOptions<State, Reply>) {
    this.#options = options
    this.#nonce = options.random.nextIntUnsafe().toString(36)
    options.onApplied((index, _, applied) => {
      if (this.#keys.size === 0) return
      this.#reach(index - 1)
      for (const key of this.#writtenBy(applied)) this.#keys.get(key)!.version = ++this.#latestVersion
      this.#noticed = index
    })
  }

  /** Tracks the keys for the hold, and returns their sightings in the state after `index` entries. */
  read(id: string, keys: ReadonlyArray<string>, shard: Shard, kv: KV, index: Index): ReadResult {
    const added = this.#options.holds.add(id, this, keys)
    if (added === undefined) return noRoom
    this.#reach(index)
    for (const key of added) {
      const tracked = this.#keys.get(key) ?? { shard, version: ++this.#latestVersion, holds: 0 }
      tracked.holds++
      this.#keys.set(key, tracked)
    }
    return keys.map((key) => sightingText(Sight(kv, key, this.#versionOf(key)!)))
  }

  drop(key: string): void {
    if (--this.#keys.get(key)!.holds === 0) this.#keys.delete(key)
  }

  /** The swap that the leader logs in place of this one, after these entries: see `Amend`. */
  proposed(swap: ConditionalSwap, lastApplied: Index, unapplied: ReadonlyArray<AppliedEntry<State, Reply>>): Swap {
    this.#reach(lastApplied)
    const ahead = this.#ahead.get(unapplied) ?? { keys: new Set(), entries: 0 }
    this.#ahead.set(unapplied, ahead)
    while (ahead.entries < unapplied.length)
      for (const key of this.#writtenBy(unapplied[ahead.entries++]!)) ahead.keys.add(key)
    return Proposed(swap, (key) => this.#versionOf(key), (key) => ahead.keys.has(key))
  }

  #versionOf(key: string): Version | null {
    const tracked = this.#keys.get(key)
    return tracked === undefined ? null : `${this.#nonce}.${tracked.version}`
  }

  #writtenBy(applied: AppliedEntry<State, Reply>): Iterable<string> {
    const written = this.#options.writtenBy(applied)
    return typeof written === "function"
      ? this.#keys.entries().filter(([key, { shard }]) => written(key, shard)).map(([key]) => key)
      : written.filter((key) => this.#keys.has(key))
  }

  /** The replica has applied `index` entries, perhaps by installing a snapshot. */
  #reach(index: Index): void {
    if (HasSkipped(this.#noticed, index)) {
      for (const tracked of this.#keys.values()) tracked.version = ++this.#latestVersion
    }
    this.#noticed = index
  }
}

/** The request with this operation, as a replica must get it. `withSwap` makes the same request with another operation. */
export const judged = <State, Request, Reply>(
  operation: Operation,
  request: Request,
  tracked: () => TrackedKeys<State, Reply>,
  withSwap: (swap: Swap) => Request
): Request =>
  versionsOf(operation).length === 0
    ? request
    : amended<State, Request, Reply>(
      request,
      (...log) => withSwap(tracked().proposed(operation as ConditionalSwap, ...log))
    )
