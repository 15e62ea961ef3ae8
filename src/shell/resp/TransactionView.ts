/**
 * The reads and buffered writes of commands on the store. The writes take effect later, atomically, and only if
 * everything that was read is unchanged.
 */
import { lastingFrom } from "../../kv/expiringKeys.ts"
import type { Operation, Said, Swap } from "../../kv/Map.ts"
import { Conditional } from "../../kv/WatchedKeys.ts"
import type { Bytes } from "../../wire/Resp.ts"
import type { WatchedKeys } from "./WatchedKeys.ts"

/** The values that were read from the store; null: absent. With expiry times, the format is that of `lastingText`. */
export type Seen = ReadonlyMap<Bytes, string | null>

/** Whether each connection's watched keys were unchanged at a time after the values were read. */
export type Checks = ReadonlyMap<WatchedKeys, boolean>

export class View {
  /** The keys that commands have read but that are not fetched yet. Any result that used them is invalid. */
  readonly unseen = new Set<Bytes>()
  /** Likewise, the watched keys that `isUnchanged` was asked for. */
  readonly unchecked = new Set<WatchedKeys>()
  readonly #seen: Seen
  readonly #checks: Checks
  /** The watched keys on which the result depends. */
  readonly #watched: Array<WatchedKeys> = []
  readonly #hasExpiryTimes: boolean
  readonly #from = new Map<Bytes, string | null>()
  readonly #to = new Map<Bytes, string | null>()
  /** The new TTLs; null keeps a key's TTL. A written key without an entry has no expiry. */
  readonly #ttls = new Map<Bytes, number | null>()
  /** The expiry times on which the result depends. */
  readonly #until = new Map<Bytes, number | null>()
  #readsExpiryTimes: boolean
  #writtenBytes = 0

  constructor(seen: Seen, hasExpiryTimes = false, checks: Checks = new Map()) {
    this.#checks = checks
    this.#seen = seen
    this.#hasExpiryTimes = hasExpiryTimes
    this.#readsExpiryTimes = hasExpiryTimes
  }

  /** Whether the result depends on expiry times. */
  get readsExpiryTimes(): boolean {
    return this.#readsExpiryTimes
  }

  /** The total length of the values that are to be written. */
  get writtenBytes(): number {
    return this.#writtenBytes
  }

  /** The key's value, including the writes of earlier commands; null if the key is absent. */
  get(key: Bytes): string | null {
    const buffered = this.#to.get(key)
    if (buffered !== undefined) return buffered
    const seen = this.#seen.get(key)
    if (seen === undefined) {
      this.unseen.add(key)
      return null
    }
    const value = seen !== null && this.#hasExpiryTimes ? lastingFrom(seen).value : seen
    this.#from.set(key, value)
    return value
  }

  /** Whether none of the keys has changed since WATCH, nor by an earlier command on this view. */
  isUnchanged(watched: WatchedKeys): boolean {
    const check = this.#checks.get(watched)
    if (check === undefined) this.unchecked.add(watched)
    if (check === false || watched.sightings.keys().some((key) => this.#to.has(key) || this.#ttls.has(key)))
      return false
    this.#watched.push(watched)
    return true
  }

  /** Writes a value; null deletes the key. `ttlMs` is the new TTL: null keeps the TTL, and `undefined` removes it. */
  set(key: Bytes, value: string | null, ttlMs?: number | null): void {
    // A TTL that an earlier command has set or removed stays in effect.
    const isWritten = this.#to.has(key) || this.#ttls.has(key)
    this.#writtenBytes += (value?.length ?? 0) - (this.#to.get(key)?.length ?? 0)
    this.#to.set(key, value)
    if (value === null || ttlMs === undefined) this.#ttls.delete(key)
    else if (ttlMs !== null || !isWritten) this.#ttls.set(key, ttlMs)
  }

  /** The remaining TTL of an existing key, in milliseconds; null if the key has no expiry. */
  left(key: Bytes): number | null {
    const ttlMs = this.#ttls.get(key)
    if (typeof ttlMs === "number") return ttlMs
    if (ttlMs === undefined && this.#to.has(key)) return null
    const seen = this.#seen.get(key)
    if (seen === null) {
      // The key has no TTL only as long as it stays absent.
      this.#from.set(key, null)
      return null
    }
    if (seen === undefined || !this.#hasExpiryTimes) {
      this.#readsExpiryTimes = true
      this.unseen.add(key)
      return null
    }
    const { end, time } = lastingFrom(seen)
    this.#until.set(key, end)
    return end === null ? null : Math.max(0, end - time)
  }

  /** Sets the TTL of an existing key. */
  last(key: Bytes, ttlMs: number): void {
    this.#ttls.set(key, ttlMs)
  }

  /** The keys on whose values the result depends. */
  get keysRead(): ReadonlyArray<Bytes> {
    return [...new Set([...this.#from.keys(), ...this.unseen])]
  }

  /**
   * The operation that commits the writes, whose reply is false on a conflict; `undefined` if nothing was written. A write
   * that changes no value is part of it, because WATCH notices that write.
   */
  get operation(): Operation | undefined {
    const [from, to, until] = [[...this.#from], [...this.#to], [...this.#until]]
    const lives = [...this.#ttls].filter(([key, ttlMs]) => ttlMs !== null || this.#from.get(key) !== null)
    if (to.length === 0 && lives.length === 0) return undefined
    const swap: Swap = {
      op: "swap",
      from,
      to,
      ...lives.length === 0 ? {} : { lives },
      ...until.length === 0 ? {} : { until }
    }
    if (this.#watched.length > 0)
      return Conditional(swap, this.#watched.flatMap(({ sightings }) => [...sightings.values()]))
    return (lives.length === 0 && until.length === 0 ? this.#ofOneKey(from, to) : undefined) ?? swap
  }

  #ofOneKey(from: ReadonlyArray<Said>, to: ReadonlyArray<Said>): Operation | undefined {
    const [[key, after] = []] = to
    if (key === undefined || after === undefined || to.length > 1 || from.length > 1) return undefined
    if (from.length === 0) return after === null ? undefined : { op: "put", key, value: after }
    return from[0]![0] === key && (from[0]![1] ?? after) !== null
      ? { op: "cas", key, from: from[0]![1], to: after } as Operation
      : undefined
  }
}
