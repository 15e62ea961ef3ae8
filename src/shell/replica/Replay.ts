/**
 * Tracks whether a server replays the log. A replay begins when the server starts, and when it finds that it has missed
 * committed entries. A follower that only lags behind a busy leader does neither. No Raft rule reads this state.
 *
 * The leader commits more entries meanwhile, so a replay has rounds (diss. 4.2.1). Each round applies what was
 * committed when it began. The replay ends when nothing is left, or with a short round, during which little arrived. It
 * also ends with a round that is no shorter than the previous one: the server then only lags, as any follower may.
 */
import { lastIndex, termAt } from "../../raft/Server.ts"
import type { Index } from "../../raft/Server.ts"
import type { Parcel } from "../Transport.ts"
import { LeaderCommit } from "./LeaderCommit.ts"
import type { Steps } from "./Steps.ts"

type Progress = Pick<Steps<never>, "isRestoring" | "leader" | "server">

interface Round {
  readonly target: Index
  readonly since: number
  readonly previousMs: number
}

/** This round lasts until the server knows a target, and never counts as short. */
const firstRound: Round = { target: 0, since: -Infinity, previousMs: 0 }

export class Replay {
  readonly #steps: Progress
  readonly #now: () => number
  readonly #shortRoundMs: number
  readonly #commit: LeaderCommit
  /** Absent: the replay has ended. */
  #round: Round | undefined = firstRound

  constructor(steps: Progress, now: () => number, shortRoundMs: number) {
    this.#steps = steps
    this.#now = now
    this.#shortRoundMs = shortRoundMs
    this.#commit = new LeaderCommit(steps.server)
  }

  /**
   * Whether the replay may have entries left. A server without a leader reports that instead. Entries of earlier terms
   * count as committed, because a new leader's commit index is too low until its first entry commits.
   */
  get isInProgress(): boolean {
    const { isRestoring, leader, server: { currentTerm, lastApplied, log } } = this.#steps
    if (this.#round === undefined || leader === null) return false
    return isRestoring || !this.#commit.isCurrent || lastApplied < this.#commit.index
      || (lastApplied < lastIndex(log) && termAt(log, lastApplied + 1) !== currentTerm)
  }

  /** Runs after the server has handled the message. */
  record(parcel: Parcel): void {
    const { message: m } = parcel
    const { currentTerm, log } = this.#steps.server
    if (m.term !== currentTerm) return
    this.#commit.record(parcel)
    const showsGap = m.type === "AppendEntriesRequest" && Math.min(m.prevLogIndex, m.leaderCommit) > lastIndex(log)
    if (showsGap || m.type === "InstallSnapshotRequest") this.#round = firstRound
  }

  /** Runs in each turn of the loop, after entries are applied. */
  proceed(): void {
    if (this.#round === undefined) return
    const { isRestoring, leader, server } = this.#steps
    const { currentTerm, lastApplied, log } = server
    this.#commit.proceed(server)
    const knowsTarget = leader !== null && this.#commit.isCurrent && termAt(log, lastApplied) === currentTerm
    if (!knowsTarget || isRestoring || lastApplied < this.#round.target) return
    const time = this.#now()
    const tookMs = time - this.#round.since
    const hasStoppedGaining = this.#round !== firstRound && tookMs >= this.#round.previousMs
    const hasEnded = lastApplied >= this.#commit.index || tookMs <= this.#shortRoundMs || hasStoppedGaining
    this.#round = hasEnded ? undefined : { target: this.#commit.index, since: time, previousMs: tookMs }
  }
}
