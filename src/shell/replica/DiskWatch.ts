/**
 * Detects a stalled disk. Raft assumes that a save either completes or fails, but an fsync can also hang. A server
 * with a stalled disk must fall silent like a crashed one, so that the other servers elect a leader.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import { keepTimer, now } from "../../wire/Timer.ts"
import type { Timer } from "../../wire/Timer.ts"
import { catchingUp, slowestDisk } from "./Timers.ts"

interface Write {
  readonly startedAt: number
  readonly timeoutMs: number
}

export interface DiskWatchOptions {
  readonly id: ServerId
  readonly clock: Clock.Clock
  /** The time that a small write may take. A large write gets more. */
  readonly timeoutMs: number
  /** Runs once at the start of each stall. */
  readonly onStall: Effect.Effect<void>
}

export class DiskWatch {
  readonly #options: DiskWatchOptions
  readonly #timer: Timer
  readonly #pending = new Set<Write>()
  /** The time of the latest completed write. A disk that completes some writes is slow, not stalled. */
  #completedAt = -Infinity
  #stalledSince: number | undefined

  constructor(options: DiskWatchOptions) {
    this.#options = options
    this.#timer = keepTimer(options.clock, (_, lateMs) => this.#expired(lateMs))
  }

  get isStalled(): boolean {
    return this.#stalledSince !== undefined
  }

  /** For how long no write has completed, while the disk is stalled. */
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
      const { clock, timeoutMs } = this.#options
      const pending: Write = { startedAt: now(clock), timeoutMs: timeoutMs + bytes / slowestDisk }
      this.#pending.add(pending)
      if (!this.isStalled) this.#arm(pending.startedAt)
      return Effect.flatMap(write, () => this.#completed(pending))
    })
  }

  #arm(time: number): void {
    let deadline = Infinity
    for (const write of this.#pending) {
      deadline = Math.min(deadline, Math.max(write.startedAt, this.#completedAt) + write.timeoutMs)
    }
    if (deadline < Infinity) this.#timer.set(deadline - time)
  }

  #completed(write: Write): Effect.Effect<void> {
    const { stalledMs } = this
    this.#pending.delete(write)
    this.#stalledSince = undefined
    this.#completedAt = now(this.#options.clock)
    this.#arm(this.#completedAt)
    return stalledMs === undefined
      ? Effect.void
      : this.#log(Effect.logInfo(`the disk responds again after ${stalledMs} ms`))
  }

  #expired(lateMs: number): Effect.Effect<void> {
    const [oldest] = this.#pending
    if (oldest === undefined || this.isStalled) return Effect.void
    // The process was paused, and has yet to see the writes that completed meanwhile.
    if (lateMs > catchingUp) return Effect.sync(() => this.#timer.set(catchingUp))
    this.#stalledSince = Math.max(oldest.startedAt, this.#completedAt)
    const warning = `the disk is stalled: no write has completed for ${this.stalledMs} ms. `
      + "This server does not lead, and passes requests to other servers, until the disk responds"
    return Effect.andThen(this.#options.onStall, this.#log(Effect.logWarning(warning)))
  }

  #log(line: Effect.Effect<void>): Effect.Effect<void> {
    return Effect.annotateLogs(line, { server: this.#options.id })
  }
}
