/**
 * Leadership confirmation for reads (diss. 6.4): a server confirms that it has helped elect no leader of a later term.
 * Neither the request nor the reply changes a server's state. Twin of spec/Vouch.tla.
 */
import { ReadIndex } from "./Read.ts"
import type { Read } from "./Read.ts"
import { IsQuorum } from "./Server.ts"
import type { Index, Server, ServerId, Term } from "./Server.ts"

/**
 * Whether `s` confirms the leader of this term. A confirmation states a fact about the past and promises nothing, so it
 * need not wait for an fsync, and stays true whatever a crash loses.
 */
export const Vouches = (s: Server, term: Term): boolean => s.currentTerm === term

/**
 * Whether `s` was still the leader when the read began: each server of a quorum has since confirmed it, or acknowledged
 * a later heartbeat round.
 */
export const ConfirmedBy = (s: Server, read: Read, vouchers: ReadonlyArray<ServerId>): boolean =>
  s.role === "leader" && s.currentTerm === read.term
  && IsQuorum(s, [
    ...new Set([s.id, ...vouchers, ...Object.keys(s.answered).filter((j) => s.answered[j]! > read.round)])
  ])

/**
 * The read index for a read at `j`, which has confirmed the leader of `term` since the read began. A server that has
 * applied that index may serve the read. In a cluster of three, the leader `s` needs no further confirmation. The
 * result is `undefined` if the confirmation of `j` is not enough.
 */
export const Ticket = (s: Server, j: ServerId, term: Term): Index | undefined => {
  const read = ReadIndex(s)
  return read !== undefined && read.term === term && ConfirmedBy(s, read, [j]) ? read.index : undefined
}
