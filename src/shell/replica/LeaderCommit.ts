/**
 * The leader's commit index, as far as a server knows it. The server's own is lower while its log lacks those entries.
 *
 * Two kinds of message understate the index. A snapshot chunk shows only the end of the snapshot. The first messages
 * after a start may be copies of a heartbeat from before the stop (`Heartbeats.ts`), which overtake the current ones.
 * A copy keeps the number of its step, so the index is current once a higher number arrives in a later turn.
 */
import { lastIndex } from "../../raft/Server.ts"
import type { Index, Server, Term } from "../../raft/Server.ts"
import type { Parcel } from "../Transport.ts"

/** A step of the leader of a term. */
interface LeaderStep {
  readonly term: Term
  readonly number: number
}

export class LeaderCommit {
  index: Index = 0
  isCurrent: boolean
  /** Until the index is current: the latest step that the server has heard of, and the same before this turn. */
  #latest: LeaderStep = { term: 0, number: 0 }
  #earlier: LeaderStep = this.#latest

  /** A server with an empty log has accepted no heartbeat before this start. */
  constructor({ log }: Server) {
    this.isCurrent = lastIndex(log) === 0
  }

  /** Takes a message of the server's current term. */
  record({ message: m, number }: Parcel): void {
    if (m.type === "InstallSnapshotRequest") {
      this.index = Math.max(this.index, m.lastIncludedIndex)
      this.isCurrent = false
      this.#earlier = this.#latest = { term: m.term, number }
    } else if (m.type === "AppendEntriesRequest") {
      this.index = Math.max(this.index, m.leaderCommit)
      if (this.isCurrent) return
      this.isCurrent = m.term === this.#earlier.term && number > this.#earlier.number
      if (m.term !== this.#latest.term || number > this.#latest.number) this.#latest = { term: m.term, number }
    }
  }

  /** Runs at the end of a turn. */
  proceed({ commitIndex, role }: Server): void {
    this.#earlier = this.#latest
    this.index = Math.max(this.index, commitIndex)
    if (role === "leader") this.isCurrent = true
  }
}
