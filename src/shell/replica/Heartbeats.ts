/**
 * Heartbeats that bypass the queues. A leader's latest heartbeat may be stuck behind a large batch on its way to a disk
 * or to the peer, which would then start an election. So the leader resends an earlier heartbeat. That is safe, because
 * messages may be duplicated and delayed. The reply shows the leader only that the peer is alive.
 */
import { lastIndex } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import type { Parcel } from "../Transport.ts"

interface Heartbeat {
  readonly parcel: Parcel
  readonly term: number
  readonly prevLogIndex: number
}

export class Heartbeats {
  /** By peer: a heartbeat that was sent and is not known to be acknowledged, and the latest one that is. */
  readonly #unacknowledged = new Map<ServerId, Heartbeat>()
  readonly #acknowledged = new Map<ServerId, Heartbeat>()

  /** Records the heartbeats among messages that are sent for the first time. */
  leave(parcels: ReadonlyArray<Parcel>): void {
    for (const parcel of parcels) {
      const { message } = parcel
      // The first message of a term carries the term's no-op, and counts as a heartbeat.
      if (message.type !== "AppendEntriesRequest" || message.entries.some(({ type }) => type === "command")) continue
      const { dest, prevLogIndex, term } = message
      // The earliest heartbeat is kept: under load, a later one is always ahead of the acknowledged index.
      if (this.#unacknowledged.get(dest)?.term !== term)
        this.#unacknowledged.set(dest, { parcel: { ...parcel, again: true }, term, prevLogIndex })
    }
  }

  /** The heartbeats that the leader `s` can resend at once. `isSaving`: its new messages wait for an fsync. */
  again(s: Server, isSaving: boolean): ReadonlyArray<Parcel> {
    if (s.role !== "leader") return []
    for (const [j, heartbeat] of this.#unacknowledged) {
      if (heartbeat.term === s.currentTerm && heartbeat.prevLogIndex > s.matchIndex[j]!) continue
      this.#unacknowledged.delete(j)
      this.#acknowledged.set(j, heartbeat)
    }
    return s.members.flatMap((j) => {
      const heartbeat = [this.#acknowledged.get(j), this.#unacknowledged.get(j)].find((candidate) =>
        candidate !== undefined && isSafeToResend(candidate, s, j)
      )
      return heartbeat !== undefined && (isSaving || s.matchIndex[j]! < lastIndex(s.log)) ? [heartbeat.parcel] : []
    })
  }
}

/**
 * Whether `j` is known to accept the heartbeat, or to reject it while the leader `s` already probes an earlier index.
 */
const isSafeToResend = ({ prevLogIndex, term }: Heartbeat, s: Server, j: ServerId): boolean =>
  term === s.currentTerm
  && (prevLogIndex <= s.matchIndex[j]! || (!s.pipelined.includes(j) && prevLogIndex >= s.nextIndex[j]!))
