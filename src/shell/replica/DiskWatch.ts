/**
 * Detects a stalled disk. Raft assumes that a save either completes or fails, but an fsync can also hang. A server
 * with a stalled disk must fall silent like a crashed one, so that the other servers elect a leader.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { keepTimer, now } from "../../wire/Timer.ts"
import type { Timer } from "../../wire/Timer.ts"
import { catchingUp, slowestDisk } from "./Timers.ts"

/** Each write has its own deadline: the fsync of one file can hang while writes to another complete. */
interface Write {
  readonly startedAt: number
  readonly deadline: number
}

export interface DiskWatchOptions {
  readonly clock: Clock.Clock
  /** The time that a small write may take. A large write gets more. */
  readonly timeoutMs: number
  /** Runs once at the start of each stall. */
  readonly onStall: () => void
  readonly log: (line: Effect.Effect<void>) => void
}

export class DiskWatch {
  readonly #options: DiskWatchOptions
  readonly #timer: Timer
  /** A save and a staged snapshot at most, by their deadlines. */
  readonly #pending: Array<Write> = []
  #stalledSince: number | undefined

  constructor(options: DiskWatchOptions) {
    this.#options = options
    this.#timer = keepTimer(options.clock, (_, lateMs) => Effect.sync(() => this.#expired(lateMs)))
  }

  get isStalled(): boolean {
    return this.#stalledSince !== undefined
  }

  /** For how long a write has been pending, while the disk is stalled. */
  get stalledMs(): number | undefined {
    return this.#stalledSince === undefined ? undefined : Math.round(now(this.#options.clock) - this.#stalledSince)
  }

  /** The fiber of the watch's timer. */
  get run(): Effect.Effect<never> {
    return this.#timer.run
  }

  /** Runs a write of about `bytes` bytes under the watch. A failed write stops the server, and needs no bookkeeping. */
  watch<E>(bytes: number, write: Effect.Effect<void, E>): Effect.Effect<void, E> {
    return Effect.suspend(() => {
      const startedAt = now(this.#options.clock)
      const pending: Write = { startedAt, deadline: startedAt + this.#options.timeoutMs + bytes / slowestDisk }
      if (this.#pending.push(pending) > 1) this.#pending.sort((a, b) => a.deadline - b.deadline)
      if (this.#pending[0] === pending) this.#timer.set(pending.deadline - startedAt)
      return Effect.map(write, () => this.#completed(pending))
    })
  }

  #completed(write: Write): void {
    this.#pending.splice(this.#pending.indexOf(write), 1)
    const [next] = this.#pending
    const remainingMs = next === undefined ? Infinity : next.deadline - now(this.#options.clock)
    if (next !== undefined) this.#timer.set(remainingMs)
    if (!this.isStalled || remainingMs <= 0) return
    this.#options.log(Effect.logInfo(`the disk responds again after ${this.stalledMs} ms`))
    this.#stalledSince = undefined
  }

  #expired(lateMs: number): void {
    const [first] = this.#pending
    if (first === undefined || this.isStalled || first.deadline > now(this.#options.clock) + 1) return
    // The process was paused, and has yet to see the writes that completed meanwhile.
    if (lateMs > catchingUp) return this.#timer.set(catchingUp)
    this.#stalledSince = first.startedAt
    this.#options.onStall()
    const warning = `the disk is stalled: a write has been pending for ${this.stalledMs} ms. `
      + "This server does not lead, and passes requests to other servers, until the disk responds"
    this.#options.log(Effect.logWarning(warning))
  }
}
