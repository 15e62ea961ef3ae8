/**
 * What still has to go to one peer: the newest messages only. Raft asks again for what it needs, so a peer that is slow
 * or away costs a bounded amount of memory, and is sent little stale news when it is back.
 */
import { longestFrame } from "./Frames.ts"

/** The most that waits. */
export interface OutboxLimits {
  readonly messages: number
  readonly bytes: number
}

/** For a peer that is connected, and takes its time. */
export const whileConnected: OutboxLimits = { messages: 4096, bytes: longestFrame }
/** Without a connection: what is said at a start, and just before one is back. */
export const whileAway: OutboxLimits = { messages: 64, bytes: 2 ** 20 }

export class Outbox<A> {
  /** How many were dropped, ever. */
  dropped = 0
  readonly #weigh: (one: A) => number
  #limits = whileAway
  #waiting: Array<A | undefined> = []
  /** Where the oldest one is; those before it are gone. */
  #first = 0
  #bytes = 0

  /** `weigh`: about how many bytes one takes. */
  constructor(weigh: (one: A) => number) {
    this.#weigh = weigh
  }

  get length(): number {
    return this.#waiting.length - this.#first
  }

  get limits(): OutboxLimits {
    return this.#limits
  }

  set limits(limits: OutboxLimits) {
    this.#limits = limits
    this.#dropOldest()
  }

  /** Of the oldest; 0: there is none. */
  get nextWeight(): number {
    return this.length === 0 ? 0 : this.#weigh(this.#waiting[this.#first]!)
  }

  add(one: A): void {
    this.#waiting.push(one)
    this.#bytes += this.#weigh(one)
    this.#dropOldest()
  }

  /** The oldest. */
  take(): A | undefined {
    if (this.length === 0) return undefined
    const one = this.#waiting[this.#first]!
    this.#waiting[this.#first++] = undefined
    this.#bytes -= this.#weigh(one)
    // Their places are given up together, now and then: to move the others up each time would be quadratic.
    if (this.#first >= 1024 || this.length === 0) {
      this.#waiting.splice(0, this.#first)
      this.#first = 0
    }
    return one
  }

  #dropOldest(): void {
    while (this.length > this.#limits.messages || this.#bytes > this.#limits.bytes) {
      this.take()
      this.dropped++
    }
  }
}
