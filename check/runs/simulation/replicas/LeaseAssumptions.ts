/**
 * What the proof of leases assumes of a server's timers, on the server's own monotonic clock. `Timing.ts` allows a timer
 * some slack, and these checks allow none.
 *
 * - `IsSilenceOver`: A server times out, or gives up its leader, only a whole `electionTimeout.min` after the last step
 *   that reset its election timer and left it in contact with a leader.
 * - `IsPast`: A leader's round is at most one tick ahead of its clock.
 */
import type * as Clock from "effect/Clock"
import type { TakenStep } from "../../../../src/shell/replica/Observer.ts"
import { amount } from "../../../tools/pages/text.ts"

/** Rounds count ticks, which are tenths of a millisecond. */
const nanosPerTick = 100_000
const nanosPerMs = 1_000_000

export interface LeaseAssumptionsOptions {
  /** `electionTimeout.min`. */
  readonly silenceMs: number
  /** The clock that the replica reads. */
  readonly clock: Clock.Clock
  readonly count: (what: string) => void
  readonly violate: (property: string, detail: string) => void
}

/** The checks for one replica, from its start until it stops or crashes. */
export class LeaseAssumptions {
  readonly #options: LeaseAssumptionsOptions
  #startedAt = 0n
  #silentSince = 0n

  constructor(options: LeaseAssumptionsOptions) {
    this.#options = options
  }

  #now(): bigint {
    return this.#options.clock.monotonicTimeNanosUnsafe()
  }

  /** The replica has loaded its state, and starts now. */
  start(): void {
    this.#startedAt = this.#silentSince = this.#now()
  }

  /** The replica shows each step by the end of its next turn, and a timeout or a reset before any time has passed. */
  step({ action, before, step: { resetElectionTimer, server } }: TakenStep): void {
    const { count, silenceMs, violate } = this.#options
    if (action === "TimeoutAction" || action === "LeaderContactLostAction") {
      count("checked.IsSilenceOver")
      const waitedMs = Number(this.#now() - this.#silentSince) / nanosPerMs
      if (waitedMs < silenceMs)
        violate("IsSilenceOver", `${server.id} takes ${action} after ${waitedMs} of ${silenceMs} ms`)
    }
    if (resetElectionTimer && server.leaderContact) this.#silentSince = this.#now()
    if (server.role === "leader" && server.round !== before.round) {
      count("checked.IsPast")
      const ticks = Math.floor(Number(this.#now() - this.#startedAt) / nanosPerTick)
      if (server.round > ticks + 1)
        violate("IsPast", `${server.id} begins round ${server.round} after ${amount(ticks, "tick")}`)
    }
  }
}
