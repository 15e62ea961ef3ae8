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
 * `election`: the election timeout, after which the server starts an election. `contact`: the leader may have failed,
 * so the server considers vote requests again. `heartbeat` and `quorum` run only on a leader.
 */
export type TimerName = "election" | "heartbeat" | "contact" | "quorum"

export interface Timers {
  /** Restarts the election timer, with a new random timeout each time (5.2). */
  readonly startElection: () => void
  /** Lets a leader's next heartbeat follow in a millisecond, by when its clock allows a new round. */
  readonly hastenHeartbeat: () => void
  /** Updates the timers after a step. `wasLeader`: whether the server was the leader before the step. */
  readonly follow: (wasLeader: boolean, step: Step) => void
  /** Whether a timer's expiry is still valid for `s`. The timer may have been reset or stopped since. */
  readonly ranOut: (timer: TimerName, epoch: number, s: Server) => boolean
  /** The fibers of the timers. */
  readonly run: ReadonlyArray<Effect.Effect<never>>
}

/**
 * The lowest assumed write speed of a disk, in bytes per millisecond. A leader extends its timeouts accordingly,
 * because a follower is silent while it saves a large batch.
 */
export const slowestDisk = 2_000

/**
 * A timer that is later than this shows that the process was paused: messages that arrived in time are still unread.
 */
const maxLateMs = 20
/** The delay of such a timer in milliseconds, during which those messages are read. */
export const catchingUp = 50

export const keepTimers = (
  { electionTimeout, heartbeatInterval, settings }: Configuration,
  clock: Clock.Clock,
  random: Random.Random,
  onExpiry: (timer: TimerName, epoch: number) => void
): Timers => {
  const timer = (name: TimerName): Timer =>
    keepTimer(clock, (epoch, lateMs) => {
      const expire = Effect.sync(() => onExpiry(name, epoch))
      return lateMs > maxLateMs && name !== "heartbeat" ? Effect.delay(expire, catchingUp) : expire
    })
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
  /** The start of the leader's current CheckQuorum period. */
  let quorumCheckSince = 0
  const startQuorumCheck = (): void => {
    quorumCheckSince = now(clock)
    timers.quorum.set(electionTimeout.max)
  }
  return {
    startElection,
    hastenHeartbeat: () => timers.heartbeat.set(1),
    follow: (wasLeader, { resetElectionTimer, server }) => {
      const isLeader = server.role === "leader"
      if (isLeader && !wasLeader) {
        timers.election.stop()
        timers.contact.stop()
        timers.heartbeat.set(heartbeatInterval)
        if (settings.checkQuorum) startQuorumCheck()
      }
      if (wasLeader && !isLeader) {
        timers.heartbeat.stop()
        timers.quorum.stop()
      }
      if (!isLeader && (wasLeader || resetElectionTimer)) startElection()
      if (server.leaderContact && resetElectionTimer) timers.contact.set(electionTimeout.min)
    },
    ranOut: (name, epoch, { commitIndex, log }) => {
      if (timers[name].epoch !== epoch) return false
      if (name === "heartbeat") timers.heartbeat.set(heartbeatInterval)
      if (name === "quorum") {
        const timeoutMs = electionTimeout.max + sizeOf(log, commitIndex + 1, lastIndex(log)) / slowestDisk
        const remainingMs = quorumCheckSince + timeoutMs - now(clock)
        if (remainingMs >= 1) {
          timers.quorum.set(remainingMs)
          return false
        }
        startQuorumCheck()
      }
      return true
    },
    run: Object.values(timers).map(({ run }) => run)
  }
}
