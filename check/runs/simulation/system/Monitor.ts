/**
 * Watches the groups' applied states, without being a client. The monitor notes when shards are frozen and keys are
 * held by transactions, and how long each key with a TTL stays in memory.
 */
import * as Effect from "effect/Effect"
import * as Table from "../../../../src/kv/Table.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import type { Violation } from "../../fuzz/Run.ts"
import type { ExpiryDelays } from "./ExpiryDelays.ts"
import type { SystemWorld } from "./SystemWorld.ts"

const intervalMs = 40

/** A key with one expiry time, as long as the monitor has seen it. */
interface Sighting {
  readonly key: string
  /** What was left of the TTL at the first sight, at most. */
  readonly ttlMs: number
  readonly first: number
  last: number
}

/** The keys that transactions hold. */
export const heldKeys = ({ ledger }: Content): ReadonlyArray<string> => Table.keys(ledger?.owners ?? Table.empty)

export class Monitor {
  readonly #world: SystemWorld
  readonly #delays: ExpiryDelays
  readonly #sightings = new Map<string, Sighting>()
  readonly #earliest = new Map<Shard, number>()
  readonly #holders = new Map<Shard, GroupId>()

  constructor(world: SystemWorld, delays: ExpiryDelays) {
    this.#world = world
    this.#delays = delays
  }

  readonly run: Effect.Effect<never> = Effect.forever(Effect.map(Effect.sleep(intervalMs), () => this.#look()))

  #look(): void {
    const world = this.#world
    const { now, served } = world
    for (let shard = 1; shard <= world.shards; shard++) {
      const found = served.get(shard)
      if (found === undefined) {
        this.#delays.ofShard(shard, now - intervalMs, now + intervalMs)
        continue
      }
      const { content, group } = found
      const { ends = Table.empty, time } = content.kv
      if ((this.#holders.get(shard) ?? group) !== group) {
        world.happens("migrations")
        if (ends.size > 0) world.happens("migrationsWithTtl")
      }
      this.#holders.set(shard, group)
      // The earliest expiry that the shard had at the last look has passed.
      if ((this.#earliest.get(shard) ?? Infinity) < time) world.happens("keysExpired")
      this.#earliest.set(shard, ends.size === 0 ? Infinity : ends.least)
      if (heldKeys(content).length > 0) world.happens("seen.intents")
      for (const key of heldKeys(content)) this.#delays.ofKey(key, now - intervalMs, now + intervalMs)
      for (const [key, end] of Table.entries<string, number>(ends)) {
        const name = `${world.restores.length} ${end} ${key}`
        this.#sightings.getOrInsert(name, { key, ttlMs: Math.max(0, end - time), first: now, last: now }).last = now
      }
    }
  }

  /** EventuallyGone: an expired key leaves the state, whether or not a client reads it. */
  get violation(): Violation | undefined {
    for (const { first, key, last, ttlMs } of this.#sightings.values()) {
      const deadline = this.#delays.deadline(key, first, ttlMs)
      if (last <= deadline) continue
      const detail = `${key} had ${ttlMs} ms left at ${first.toFixed(0)} and was due by ${deadline.toFixed(0)}`
      return { property: "EventuallyGone", detail: `${detail}, but was still stored at ${last.toFixed(0)}` }
    }
    return undefined
  }
}
