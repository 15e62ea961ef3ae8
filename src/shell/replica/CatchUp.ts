/**
 * Tracks followers that are behind their leader. The leader postpones compaction for a follower that receives a
 * snapshot, and both sides report a follower that does not catch up. No Raft rule reads this state.
 */
import * as Effect from "effect/Effect"
import type { Message } from "../../raft/Message.ts"
import type { Index, Server, ServerId, Term } from "../../raft/Server.ts"
import { snapshotSize } from "./Compaction.ts"
import type { ReplicaStatus } from "./Replicated.ts"
import { slowestDisk } from "./Timers.ts"

interface Progress {
  heardAt: number
  /** The leader's latest known commit index. */
  committed: Index
  /** The leader's commit index at the time `since`. The follower should reach it within the timeout. */
  target: Index
  since: number
  isLagging: boolean
  /** The follower has acknowledged a snapshot chunk, and has not been sent all applied entries since. */
  isInTransfer: boolean
}

export class CatchUp {
  readonly #now: () => number
  readonly #timeoutMs: number
  #term: Term = 0
  /** A leader tracks its followers, and a follower tracks itself. */
  readonly #followers = new Map<ServerId, Progress>()
  readonly #log: (line: Effect.Effect<void>) => void

  /** `timeoutMs`: the time in which a follower must reach a commit index, and for which it may be silent. */
  constructor(now: () => number, timeoutMs: number, log: (line: Effect.Effect<void>) => void) {
    this.#log = log
    this.#now = now
    this.#timeoutMs = timeoutMs
  }

  /** `s`: the server after it has handled the message. */
  record(s: Server, m: Message): void {
    if (m.term !== s.currentTerm) return
    if (m.term !== this.#term) this.#followers.clear()
    this.#term = m.term
    if (m.type === "AppendEntriesRequest") this.#track(s.id, s.lastApplied, m.leaderCommit)
    else if (m.type === "InstallSnapshotRequest") this.#track(s.id, s.lastApplied, m.lastIncludedIndex)
    else if (m.type === "AppendEntriesResponse" || m.type === "InstallSnapshotResponse") {
      if (s.role !== "leader" || !s.members.includes(m.source)) return
      const follower = this.#track(m.source, s.matchIndex[m.source]!, s.commitIndex)
      if (s.pipelined.includes(m.source) && s.nextIndex[m.source]! > s.lastApplied) follower.isInTransfer = false
      else if (m.type === "InstallSnapshotResponse") follower.isInTransfer = true
    }
  }

  #track(id: ServerId, reached: Index, committed: Index): Progress {
    const time = this.#now()
    let follower = this.#followers.get(id)
    if (follower === undefined) {
      follower = { heardAt: time, committed, target: committed, since: time, isLagging: false, isInTransfer: false }
      this.#followers.set(id, follower)
    }
    // A follower that returns after an absence gets the full time.
    if (time - follower.heardAt > this.#timeoutMs) follower.since = time
    follower.heardAt = time
    follower.committed = Math.max(follower.committed, committed)
    const isOverdue = time - follower.since > this.#timeoutMs
    const hasReached = reached >= follower.target
    if (isOverdue !== follower.isLagging && (isOverdue || hasReached)) {
      follower.isLagging = isOverdue
      this.#log(
        isOverdue
          ? Effect.logWarning(
            `${id} does not catch up: it is at index ${reached} of ${follower.committed}. Check its link and its disk`
          )
          : Effect.logInfo(`${id} has caught up`)
      )
    }
    if (hasReached) {
      follower.target = follower.committed
      follower.since = time
    }
    return follower
  }

  /** Whether a new snapshot of the leader `s` would restart a transfer, or force another one on its receiver. */
  isTransferring(s: Server): boolean {
    if (s.role !== "leader" || s.currentTerm !== this.#term) return false
    for (const [id, { heardAt, isInTransfer }] of this.#followers) {
      if (!isInTransfer || !s.members.includes(id)) continue
      // A follower is silent while it saves the snapshot.
      if (this.#now() - heardAt <= this.#timeoutMs + snapshotSize(s.snapshot) / slowestDisk) return true
    }
    return false
  }

  status(s: Server): Pick<ReplicaStatus, "catchingUp" | "lagging"> {
    const since = this.#now() - this.#timeoutMs
    const lagging = [...this.#followers].flatMap(([id, { heardAt, isLagging }]) =>
      isLagging && heardAt >= since ? [id] : []
    )
    if (s.role !== "leader") return lagging.includes(s.id) ? { catchingUp: true } : {}
    const members = s.currentTerm === this.#term ? lagging.filter((id) => s.members.includes(id)) : []
    return members.length === 0 ? {} : { lagging: members }
  }
}
