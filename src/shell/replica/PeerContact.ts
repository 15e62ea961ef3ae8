/** When a server last heard from each peer. Status and the guard of membership changes read it; no Raft rule does. */
import type { Message } from "../../raft/Message.ts"
import { IsQuorum } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"

export class PeerContact {
  readonly #now: () => number
  readonly #windowMs: number
  readonly #heardAt = new Map<ServerId, number>()

  /** `windowMs`: for how long a message counts as recent. */
  constructor(now: () => number, windowMs: number) {
    this.#now = now
    this.#windowMs = windowMs
  }

  /** `s`: the server after it has handled the message. A peer that campaigns neither leads nor follows. */
  record(s: Server, { source, term, type }: Message): void {
    const counts = s.role === "follower"
      ? type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
      : type.endsWith("Response")
    if (counts && term === s.currentTerm) this.#heardAt.set(source, this.#now())
  }

  /** The server itself, and the peers that it has heard from after `since`: by default, recently. */
  responding(s: Server, since: number = this.#now() - this.#windowMs): ReadonlyArray<ServerId> {
    return [s.id, ...[...this.#heardAt].flatMap(([id, at]) => at > since ? [id] : [])]
  }

  unresponsive(s: Server): ReadonlyArray<ServerId> {
    const responding = this.responding(s)
    return s.members.filter((id) => !responding.includes(id))
  }

  /**
   * `leader`, if the server has recently heard from it or, being the leader, from a quorum. The term does not tell:
   * with PreVote, an isolated server stays in its term.
   */
  liveLeader(s: Server, leader: ServerId | null): ServerId | null {
    const responding = this.responding(s)
    return leader !== null && (leader === s.id ? IsQuorum(s, responding) : responding.includes(leader)) ? leader : null
  }
}
