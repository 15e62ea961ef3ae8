/**
 * Decides when a leader proposes its queued requests. A full queue is proposed at once. Otherwise three rules apply:
 *
 * 1. Requests wait until they are as many as those in flight. Two batches of about half of the clients then alternate:
 *    the disks save one while the leader builds the next. A single client never waits. Several busy groups alternate
 *    with each other instead, so each has one larger batch.
 * 2. While most clients read, batches do not run back to back (`pauseForReads`).
 * 3. On a slow disk, alternating batches cost each write two fsyncs. The leader then *gathers*: it holds the queue until
 *    the clients in flight have had their replies and sent their next requests, so that all share one fsync.
 *
 * Gathering assumes that clients write again at once, and that the fsync is most of a write's time. `Payoff` suspends
 * it where that is false.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { keepTimer, now } from "../../wire/Timer.ts"
import type { Timer } from "../../wire/Timer.ts"

/** The queue is full when it has this many requests, or fills a message. */
const maxQueued = 1024
/**
 * A batch costs CPU time on every server, however few requests it has. So while reads outnumber the queued requests,
 * the pause between batches is `factor` times the duration of the latest batch, and at most `maxMs`. Reads are served
 * and more requests accumulate meanwhile.
 */
const pauseForReads = { factor: 2, maxMs: 20 }
/** A disk is slow if each of its latest `saves` took `minMs` or more. A busy event loop prolongs only some saves. */
const slowDisk = { saves: 8, minMs: 3 }
/** Gathering ends this many fsyncs after the previous proposal, and after `maxMs` at the latest. */
const gatherLimit = { fsyncs: 4, maxMs: 100 }
/** With nothing in flight, gathering also ends when no request has arrived for this share of an fsync. */
const maxSilence = 0.5
/** The time in which alternating batches serve every client once, in fsyncs: two, and the CPU time between them. */
const alternatingRound = 2.5
/** The balance of `Payoff`, in fsyncs. */
const credit = { initial: 2, max: 8 }
/** The length of a suspension, in batches. It doubles each time, until the balance reaches its maximum. */
const suspension = { min: 16, max: 512 }

/** The time that gathering has gained over alternating batches. A negative balance suspends gathering. */
class Payoff {
  #balance = credit.initial
  #batchesToSkip = 0
  #nextSuspension = suspension.min

  record(gain: number): void {
    this.#balance = Math.min(this.#balance + gain, credit.max)
    if (this.#balance === credit.max) this.#nextSuspension = suspension.min
    if (this.#balance >= 0) return
    this.#balance = credit.initial
    this.#batchesToSkip = this.#nextSuspension
    this.#nextSuspension = Math.min(2 * this.#nextSuspension, suspension.max)
  }

  /** Counts a batch, and returns whether gathering is suspended for it. */
  skips(): boolean {
    if (this.#batchesToSkip === 0) return false
    this.#batchesToSkip--
    return true
  }
}

/** The wait for the next batch. */
interface Gathering {
  readonly startedAt: number
  fsyncMs: number
  /** The most requests that were pending at once, which estimates the number of clients. */
  clients: number
  /** The time of the latest reply or request. `Infinity` while requests are in flight. */
  silentSince: number
  hasHeld: boolean
}

const deadlineOf = ({ fsyncMs, silentSince, startedAt }: Gathering): number =>
  Math.min(startedAt + gatherLimit.fsyncs * fsyncMs, startedAt + gatherLimit.maxMs, silentSince + maxSilence * fsyncMs)

export interface Backlog {
  readonly queued: number
  readonly fillsMessage: boolean
  readonly inFlight: number
  readonly reads: number
}

export class Batching {
  readonly #clock: Clock.Clock
  readonly #timer: Timer
  readonly #payoff = new Payoff()
  /** The durations of the latest saves, in milliseconds. */
  readonly #saves: Array<number> = Array.from({ length: slowDisk.saves }, () => 0)
  /** The times at which the latest batch was proposed, and at which its last request was applied. */
  #batchStartedAt = 0
  #batchEndedAt = 0
  #gathering: Gathering | undefined

  /** `wake` schedules a turn of the loop. */
  constructor(clock: Clock.Clock, wake: () => void) {
    this.#clock = clock
    this.#timer = keepTimer(clock, () => Effect.sync(wake))
  }

  /** The fiber of the timer that ends gathering. */
  get run(): Effect.Effect<never> {
    return this.#timer.run
  }

  /** Whether to propose the queue now. If gathering holds the queue, `wake` is called at its deadline. */
  isDue({ fillsMessage, inFlight, queued, reads }: Backlog): boolean {
    if (queued === 0) return false
    if (queued >= maxQueued || fillsMessage) return true
    if (this.#holds(queued)) return false
    if (queued >= inFlight + reads) return true
    const pauseMs = Math.min(pauseForReads.factor * (this.#batchEndedAt - this.#batchStartedAt), pauseForReads.maxMs)
    return inFlight === 0 && now(this.#clock) >= this.#batchEndedAt + pauseMs
  }

  #holds(queued: number): boolean {
    const gathering = this.#gathering
    if (gathering === undefined || queued >= gathering.clients) return false
    const remainingMs = deadlineOf(gathering) - now(this.#clock)
    if (remainingMs <= 0) return false
    gathering.hasHeld = true
    this.#timer.set(remainingMs)
    return true
  }

  /** Records the duration of a save on this server. */
  saved(milliseconds: number): void {
    this.#saves.shift()
    this.#saves.push(milliseconds)
  }

  /** Records a new request, with which `pending` client requests are queued or in flight. */
  queued(pending: number): void {
    const gathering = this.#gathering
    if (gathering === undefined) return
    gathering.clients = Math.max(gathering.clients, pending)
    gathering.silentSince = Math.max(gathering.silentSince, now(this.#clock))
  }

  /** Records a batch of `size` client requests, with which `pending` of them are in flight. */
  proposed(size: number, pending: number): void {
    const time = this.#batchStartedAt = now(this.#clock)
    if (size === 0) return
    if (this.#gathering?.hasHeld === true) {
      const { clients, fsyncMs, startedAt } = this.#gathering
      const spent = Math.min((time - startedAt) / fsyncMs, gatherLimit.fsyncs)
      this.#payoff.record(alternatingRound * size / clients - spent)
    }
    this.stopGathering()
    if (Math.min(...this.#saves) < slowDisk.minMs || this.#payoff.skips()) return
    const fsyncMs = this.#saves.reduce((sum, ms) => sum + ms) / slowDisk.saves
    this.#gathering = { startedAt: time, fsyncMs, clients: pending, silentSince: Infinity, hasHeld: false }
  }

  /** Records that the last request in flight is applied. */
  drained(): void {
    this.#batchEndedAt = now(this.#clock)
    const gathering = this.#gathering
    if (gathering === undefined) return
    gathering.silentSince = this.#batchEndedAt
    // Followers with faster disks commit a batch before the leader has saved it.
    gathering.fsyncMs = Math.min(gathering.fsyncMs, this.#batchEndedAt - gathering.startedAt)
    if (gathering.fsyncMs < slowDisk.minMs) this.stopGathering()
  }

  stopGathering(): void {
    if (this.#gathering?.hasHeld === true) this.#timer.stop()
    this.#gathering = undefined
  }
}
