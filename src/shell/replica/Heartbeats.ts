/**
 * Heartbeats that bypass the queues. A leader's latest heartbeat may be stuck behind a large batch on its way to a disk
 * or to the peer, which would then start an election. So the leader resends an earlier heartbeat. That is safe, because
 * messages may be duplicated and delayed. The reply shows the leader only that the peer is alive.
 */
import { lastIndex } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import type { Parcel } from "../Transport.ts"

interface Beat {
  readonly parcel: Parcel
  readonly term: number
  readonly prevLogIndex: number
}

export class Heartbeats {
  /** By peer, one that has left and isn't known to be answered, and the latest that is. */
  readonly #left = new Map<ServerId, Beat>()
  readonly #agreed = new Map<ServerId, Beat>()

  /** These leave for the first time. */
  leave(parcels: ReadonlyArray<Parcel>): void {
    for (const parcel of parcels) {
      const { message } = parcel
      // The first word of a term has the no-op that opens it.
      if (message.type !== "AppendEntriesRequest" || message.entries.some(({ type }) => type === "command")) continue
      const { dest, prevLogIndex, term } = message
      // The first of them: under load, a later one is always ahead of what is answered.
      if (this.#left.get(dest)?.term !== term) this.#left.set(dest, { parcel: { ...parcel, again: true }, term, prevLogIndex })
    }
  }

  /** What the leader `s` can say at once; `isSaving`: what it says else waits for its disk. */
  again(s: Server, isSaving: boolean): ReadonlyArray<Parcel> {
    if (s.role !== "leader") return []
    for (const [j, beat] of this.#left) {
      if (beat.term === s.currentTerm && beat.prevLogIndex > s.matchIndex[j]!) continue
      this.#left.delete(j)
      this.#agreed.set(j, beat)
    }
    return s.members.flatMap((j) => {
      const beat = [this.#agreed.get(j), this.#left.get(j)].find((one) => one !== undefined && saysNothingNew(one, s, j))
      return beat !== undefined && (isSaving || s.matchIndex[j]! < lastIndex(s.log)) ? [beat.parcel] : []
    })
  }
}

/** Whether `j` is known to agree with it; or to refuse it, while the leader `s` already looks further back. */
const saysNothingNew = ({ prevLogIndex, term }: Beat, s: Server, j: ServerId): boolean =>
  term === s.currentTerm
  && (prevLogIndex <= s.matchIndex[j]! || (!s.pipelined.includes(j) && prevLogIndex >= s.nextIndex[j]!))
