/**
 * Leadership confirmation for reads (diss. 6.4): a server confirms that it has helped elect no leader of a later term.
 * Neither the request nor the reply changes a server's state. Twin of spec/Vouch.tla.
 */
import { ReadIndex } from "./Read.ts"
import type { Read } from "./Read.ts"
import { IsQuorum } from "./Server.ts"
import type { Index, Server, ServerId, Term } from "./Server.ts"

/**
 * Whether `s` vouches for the leader of this term. That is about what has been, and promises nothing: so it may leave while `s` saves
 * something, and whatever a crash takes back.
 */
export const Vouches = (s: Server, term: Term): boolean => s.currentTerm === term

/** Whether `s` still led when the read had begun: each of a quorum has vouched for it since, or answered a later round of heartbeats. */
export const ConfirmedBy = (s: Server, read: Read, vouchers: ReadonlyArray<ServerId>): boolean =>
  s.role === "leader" && s.currentTerm === read.term
  && IsQuorum(s, [...new Set([s.id, ...vouchers, ...Object.keys(s.answered).filter((j) => s.answered[j]! > read.round)])])

/**
 * Who has applied so many entries may answer a read of `j`, which has vouched for the leader of `term` since the read began: of three
 * servers the leader `s` need ask nobody else. `undefined`: that isn't enough.
 */
export const Ticket = (s: Server, j: ServerId, term: Term): Index | undefined => {
  const read = ReadIndex(s)
  return read !== undefined && read.term === term && ConfirmedBy(s, read, [j]) ? read.index : undefined
}
