/**
 * A client's view of a prefix, merged from the views of its shards. It holds two tables that share their structure,
 * the current one and the one that the consumer saw last. A slow consumer therefore costs no queue.
 */
import * as Table from "../kv/Table.ts"
import type { Shard } from "../shards/Configs.ts"
import { Entries } from "./Entries.ts"
import type { KeyChange } from "./WatchEvents.ts"

export interface WatchChange {
  readonly key: string
  /** `null`: the key was deleted, or has expired. */
  readonly value: string | null
}

export interface WatchUpdate {
  /** All keys under the prefix, sorted by key. Later updates leave this map unchanged. */
  readonly entries: ReadonlyMap<string, string>
  /** The differences from the previous update, sorted by key. The first update has every entry here. */
  readonly changes: ReadonlyArray<WatchChange>
  /** Whether the cluster was restored or rebuilt since the previous update. The entries may then be older. */
  readonly restored: boolean
}

/** One complete view of a shard. */
export interface ShardView {
  readonly changes: ReadonlyArray<KeyChange>
  /** Whether `changes` is the whole listing, as on a new connection. */
  readonly isListing: boolean
  readonly epoch: number
}

export class PrefixView {
  readonly #shards = new Map<Shard | undefined, { readonly keys: Set<string>; epoch: number }>()
  #current: Table.Table<string, string> = Table.empty
  #shown: Table.Table<string, string> | undefined
  #isRestored = false

  /** Whether a shard's epoch has changed since the last `take`. */
  get isRestored(): boolean {
    return this.#isRestored
  }

  apply(shard: Shard | undefined, { changes, epoch, isListing }: ShardView): void {
    const known = this.#shards.getOrInsertComputed(shard, () => ({ keys: new Set(), epoch }))
    if (known.epoch !== epoch) this.#isRestored = true
    known.epoch = epoch
    if (isListing) {
      const listed = new Set(changes.map(([key]) => key))
      for (const key of known.keys) if (!listed.has(key)) this.#write(known.keys, key, null)
    }
    for (const [key, value] of changes) this.#write(known.keys, key, value)
  }

  /** The update since the previous call; `undefined`: there is nothing new. The first call always has an update. */
  take(): WatchUpdate | undefined {
    const isFirst = this.#shown === undefined
    const restored = this.#isRestored && !isFirst
    const changes = Array.from(
      Table.changes(this.#shown ?? Table.empty, this.#current),
      ([key, value = null]): WatchChange => ({ key, value })
    ).sort((a, b) => a.key < b.key ? -1 : 1)
    this.#shown = this.#current
    this.#isRestored = false
    if (!isFirst && !restored && changes.length === 0) return undefined
    return { entries: new Entries(this.#current), changes, restored }
  }

  #write(keys: Set<string>, key: string, value: string | null): void {
    if (value === null) keys.delete(key)
    else keys.add(key)
    this.#current = value === null ? Table.remove(this.#current, key) : Table.set(this.#current, key, value)
  }
}
