/** The four timers of a server, and how Raft steps affect them. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Random from "effect/Random"
import type { Step } from "../../raft/Message.ts"
import { lastIndex, sizeOf } from "../../raft/Server.ts"
import type { Server } from "../../raft/Server.ts"
import { keepTimer, now } from "../../wire/Timer.ts"
import type { Timer } from "../../wire/Timer.ts"
import type { Configuration } from "../Configuration.ts"

/**
 * `election`: the server has heard no leader for long, and campaigns. `contact`: the leader may be gone, and candidates are
 * heard again. `heartbeat` and `quorum` are a leader's.
 */
export type TimerName = "election" | "heartbeat" | "contact" | "quorum"

export interface Timers {
  /** Randomized anew each time (5.2). */
  readonly startElection: () => void
  /** `led`: whether the server was the leader before the step. */
  readonly follow: (led: boolean, step: Step) => void
  /** Whether what a timer has announced still counts for `s`: it may have been set anew, or stopped, since. */
  readonly ranOut: (timer: TimerName, epoch: number, s: Server) => boolean
  /** What lets them run. */
  readonly run: ReadonlyArray<Effect.Effect<never>>
}

/**
 * Bytes a millisecond that a follower has on its disk at the least: so much longer a leader waits for answers. A follower says
 * nothing more while it saves a large batch.
 */
export const slowestDisk = 2_000

/** A timer that is so many milliseconds late was held up with all else here: messages that came in time are still to be read. */
const late = 20
/** Then it has so many milliseconds until they are. */
export const catchingUp = 50

export const keepTimers = (
  { electionTimeout, heartbeatInterval, settings }: Configuration,
  clock: Clock.Clock,
  random: Random.Random,
  announce: (timer: TimerName, epoch: number) => Effect.Effect<unknown>
): Timers => {
  const timer = (name: TimerName): Timer =>
    keepTimer(clock, (epoch, lateMs) =>
      lateMs > late && name !== "heartbeat" ? Effect.delay(announce(name, epoch), catchingUp) : announce(name, epoch))
  const timers: Record<TimerName, Timer> = {
    election: timer("election"),
    heartbeat: timer("heartbeat"),
    contact: timer("contact"),
    quorum: timer("quorum")
  }
  const startElection = (): void => {
    const { max, min } = electionTimeout
    timers.election.set(min + (max - min) * random.nextDoubleUnsafe())
  }
  /** Since when a leader counts who answers. */
  let countsSince = 0
  const startCounting = (): void => {
    countsSince = now(clock)
    timers.quorum.set(electionTimeout.max)
  }
  return {
    startElection,
    follow: (led, { resetElectionTimer, server }) => {
      const leads = server.role === "leader"
      if (leads && !led) {
        timers.election.stop()
        timers.contact.stop()
        timers.heartbeat.set(heartbeatInterval)
        if (settings.checkQuorum) startCounting()
      }
      if (led && !leads) {
        timers.heartbeat.stop()
        timers.quorum.stop()
      }
      if (!leads && (led || resetElectionTimer)) startElection()
      if (server.leaderContact && resetElectionTimer) timers.contact.set(electionTimeout.min)
    },
    ranOut: (name, epoch, { commitIndex, log }) => {
      if (timers[name].epoch !== epoch) return false
      if (name === "heartbeat") timers.heartbeat.set(heartbeatInterval)
      if (name === "quorum") {
        const patience = electionTimeout.max + sizeOf(log, commitIndex + 1, lastIndex(log)) / slowestDisk
        const left = countsSince + patience - now(clock)
        if (left >= 1) {
          timers.quorum.set(left)
          return false
        }
        startCounting()
      }
      return true
    },
    run: Object.values(timers).map(({ run }) => run)
  }
}
