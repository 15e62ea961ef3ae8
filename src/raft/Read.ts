/**
 * Linearizable reads that bypass the log (8, diss. 6.4). The Raft core stores no read state: the caller keeps the
 * result of `ReadIndex`, and checks here when it may reply. Twin of spec/Read.tla.
 */
import { KnowsCommitted } from "./Commit.ts"
import { IsQuorum } from "./Server.ts"
import type { Index, Server, ServerId, Term } from "./Server.ts"

/**
 * A read that has begun at `leader`. Once it is `Confirmed`, any server that has applied the first `index` entries may
 * serve it.
 */
export interface Read {
  readonly leader: ServerId
  readonly term: Term
  readonly index: Index
  readonly round: number
}

/** Diss. 6.4: starts a read at `s`; `undefined` if `s` is not the leader, or does not know yet what is committed. */
export const ReadIndex = (s: Server): Read | undefined =>
  s.role !== "leader" || !KnowsCommitted(s)
    ? undefined
    : { leader: s.id, term: s.currentTerm, index: s.commitIndex, round: s.round }

/** The leader `s`, and the servers whose latest acknowledged heartbeat round satisfies `fits`. */
const answering = (s: Server, fits: (round: number) => boolean): ReadonlyArray<ServerId> => [
  s.id,
  ...Object.keys(s.answered).filter((j) => fits(s.answered[j]!))
]

/** Whether `s` was still the leader when the read began: a quorum has acknowledged a later heartbeat round. */
export const Confirmed = (s: Server, read: Read): boolean =>
  s.role === "leader" && s.currentTerm === read.term && IsQuorum(s, answering(s, (round) => round > read.round))

/**
 * Diss. 6.4.1: whether `s`, whose clock shows `now`, may serve reads at its commit index without a confirmation. The
 * lease holds if a quorum has acknowledged a round so recent that none of its servers can vote for another leader yet.
 */
export const HoldsLease = (s: Server, now: number): boolean =>
  s.role === "leader" && !s.handedOver && KnowsCommitted(s)
  && IsQuorum(s, answering(s, (round) => now < round + (s.settings.lease ?? 0)))
