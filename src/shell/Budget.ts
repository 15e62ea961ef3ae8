/**
 * The process's one budget for data in transit: requests, replies, fetched values, queues and socket buffers. The
 * replicated states and their logs have the rest of the heap (`heapShare.ts`).
 *
 * An argument counts with 256 more bytes. A connection may always hold 1/4,096 of the budget, at most 16 KiB. Redis
 * commands are admitted below half of the budget, or down to 1/32 while large commands take over a quarter of
 * `commandTimeout`. Session commands are admitted below the whole budget, and have their own queue. A queue has one
 * place for each 64 KiB of the budget. A partly read request may use a further quarter. Wholly read requests of each
 * kind have a reserve of half the budget beyond that. Stalled connections may keep 1/8.
 *
 * Two kinds of buffer outside the heap are limited separately: a paused connection has read up to 256 KiB ahead, and
 * forwarded commands for one server take up to the size of the budget.
 */
import * as Context from "effect/Context"
import { defaultLimits } from "../kv/Limits.ts"
import { heapShare, transitBytes } from "./heapShare.ts"

export interface BudgetOptions {
  /** The heap for the states and logs of all groups. */
  readonly heapBytes?: number
  /** What a connection may always hold, so that small commands are served while the budget is full. */
  readonly smallBytes?: number
  /** The time between two checks for stalled clients. */
  readonly periodMs?: number
}

/** The heap that is allowed for an argument on its way through views, replies and entries. */
const heapPerWord = 400

export class ByteBudget {
  readonly limit: number
  readonly heapBytes: number
  readonly smallBytes: number
  /** A connection whose next command cannot begin is read until more bytes than this wait. */
  readonly aheadBytes: number
  readonly periodMs: number
  /** The most arguments of a command or a transaction, and the most watched keys of a connection. */
  readonly maxWords: number
  /** The most bytes of values that a transaction makes. The memory guard admits less than this to a state. */
  readonly maxMadeBytes: number
  /** For each running replica, the heap that its state and its log need. */
  readonly replicas = new Set<() => number>()
  /** Each is called once, at the next release, and must only schedule its work. */
  readonly sleepers = new Set<() => void>()
  /** How often a request or a reply did not fit. */
  shortages = 0
  /** The heap of the keys that this process tracks for WATCH. It may reach `limit`, beside the data in transit. */
  watchedBytes = 0
  #held = 0

  constructor(limit: number, options: BudgetOptions = {}) {
    this.limit = limit
    this.heapBytes = options.heapBytes ?? heapShare(1)
    this.smallBytes = options.smallBytes ?? Math.min(limit / 4096, 16_384)
    this.aheadBytes = Math.min(limit / 512, 65_536)
    this.periodMs = options.periodMs ?? 2000
    this.maxWords = Math.floor(this.heapBytes / heapPerWord)
    this.maxMadeBytes = Math.min(Math.floor(this.heapBytes / 4), defaultLimits.reply)
  }

  get held(): number {
    return this.#held
  }

  get isFull(): boolean {
    return this.#held >= this.limit
  }

  /**
   * The limit for the values that commands read or make. No request announces their size, and one read may exceed the
   * whole budget, so they may also use the heap that the replicas leave.
   */
  get ceiling(): number {
    let spare = this.heapBytes
    for (const needed of this.replicas) spare -= needed()
    return Math.max(this.limit, this.limit / 2 + spare)
  }

  /** Whether a command may keep values of this size. The last ones that are admitted go beyond the ceiling. */
  admitsValues(bytes: number, ceiling?: number): boolean {
    if (bytes <= this.smallBytes || !this.isFull || this.#held < (ceiling ?? this.ceiling)) return true
    this.shortages++
    return false
  }

  /** Counts bytes that cannot be refused. Their holder needs a bound of its own, as Raft's traffic has its window. */
  take(bytes: number): void {
    this.#held += bytes
  }

  release(bytes: number): void {
    this.#held -= bytes
    if (this.sleepers.size === 0) return
    for (const wake of this.sleepers) wake()
    this.sleepers.clear()
  }
}

/** A simulation gives each of its servers a small budget of its own. */
export const Budget = Context.Reference<ByteBudget>("lockstep/shell/Budget", {
  defaultValue: () => new ByteBudget(transitBytes)
})
