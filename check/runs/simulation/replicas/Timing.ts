/**
 * Whether a server's timers keep their promises: nothing runs out sooner than it was set to, nor much later. Raft is safe
 * whatever the timers do, so no other property would notice.
 */
import { Eligible } from "../../../../src/raft/Election.ts"
import { IsQuorum } from "../../../../src/raft/Server.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import type { TakenStep } from "../../../../src/shell/replica/Observer.ts"
import { catchingUp } from "../../../../src/shell/replica/Timers.ts"

type TimerAction = "TimeoutAction" | "LeaderContactLostAction" | "HeartbeatTimeoutAction" | "CheckQuorumAction"

/** The timer's step is due at the earliest and at the latest so many milliseconds after it was set. */
type Bounds = readonly [least: number, most: number]

/**
 * Between setting a timer and showing the step that did, or between the two ends of its waiting, a fiber may stand still:
 * a part of the time will do, and some more is no harm. A timer that was held up lets messages be read first.
 */
const enough = 0.5
const slack = 30 + catchingUp

/** A moment, in milliseconds of the machine's clock: what it shows, and of that what it didn't skip, nor the machine stand still. */
export interface Moment {
  readonly now: number
  readonly awake: number
}

/** One life of a server. */
export class Timing {
  readonly #bounds: Readonly<Record<TimerAction, Bounds>>
  readonly #checkQuorum: boolean
  /** Since when each timer has been set; those that aren't are left out. */
  readonly #set: Map<TimerAction, Moment>
  /** When the server was last a quorum alone with no reply to forget: a check of the quorum is no step then. */
  #aloneAt = -Infinity

  constructor({ electionTimeout: { max, min }, heartbeatInterval, settings: { checkQuorum } }: Configuration, now: Moment) {
    this.#bounds = {
      TimeoutAction: [min, max],
      LeaderContactLostAction: [min, min],
      // Reads begin rounds of heartbeats of their own.
      HeartbeatTimeoutAction: [0, heartbeatInterval],
      CheckQuorumAction: [max, max]
    }
    this.#checkQuorum = checkQuorum
    this.#set = new Map([["TimeoutAction", now]])
  }

  /** The step is taken now; what came too early, or didn't come, if anything. */
  step({ action, before, step: { resetElectionTimer, server: s } }: TakenStep, now: Moment): string | undefined {
    // Nor is a server without a vote in a hurry. (Before a restart, a server doesn't know what is committed.)
    if (action !== "RestartAction" && !Eligible(before)) this.#set.delete("TimeoutAction")
    if (before.recentActive.length === 0 && IsQuorum(before, [before.id])) this.#aloneAt = now.awake
    const wrong = this.#early(action, now) ?? this.#overdue(now)
    const [leads, led] = [s.role === "leader", before.role === "leader" && action !== "RestartAction"]
    if (leads && !led) {
      this.#set.delete("TimeoutAction")
      this.#set.set("HeartbeatTimeoutAction", now)
      // The timer also runs while the leader is alone: its check becomes a step once the cluster has grown.
      if (this.#checkQuorum) this.#set.set("CheckQuorumAction", now)
    }
    if (led && !leads) {
      this.#set.delete("HeartbeatTimeoutAction")
      this.#set.delete("CheckQuorumAction")
    }
    if (leads && (action === "HeartbeatTimeoutAction" || action === "CheckQuorumAction")) this.#set.set(action, now)
    if (!leads && (led || resetElectionTimer)) this.#set.set("TimeoutAction", now)
    if (!s.leaderContact) this.#set.delete("LeaderContactLostAction")
    else if (resetElectionTimer) this.#set.set("LeaderContactLostAction", now)
    return wrong === undefined ? undefined : `${s.id}: ${wrong}`
  }

  #early(action: string, { now }: Moment): string | undefined {
    if (!(action in this.#bounds)) return undefined
    const since = this.#set.get(action as TimerAction)
    if (since === undefined) return `${action}, although its timer is not set`
    const [least] = this.#bounds[action as TimerAction]
    return now - since.now < enough * least ? `${action} after ${(now - since.now).toFixed(3)} ms` : undefined
  }

  #overdue({ awake }: Moment): string | undefined {
    for (const [action, since] of this.#set) {
      const waited = awake - (action === "CheckQuorumAction" ? Math.max(since.awake, this.#aloneAt) : since.awake)
      if (waited > this.#bounds[action][1] + slack) return `no ${action} within ${waited.toFixed(3)} ms`
    }
    return undefined
  }
}
