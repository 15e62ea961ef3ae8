/**
 * One round of linearizable reads (diss. 6.4), from its start until it yields the index that its reads must wait for.
 * A leader collects confirmations. Any other server asks its leader for the index. Twin of spec/ReadRound.tla.
 */
import { ReadIndex } from "./Read.ts"
import type { Read } from "./Read.ts"
import type { Index, Server, ServerId, Term } from "./Server.ts"
import { ConfirmedBy } from "./Vouch.ts"

export interface ReadRound {
  /** Unique among the server's rounds. Replies repeat it. */
  readonly number: number
  readonly term: Term
  /** At a leader: its `ReadIndex` when the round began, and the servers that have confirmed it since, sorted. */
  readonly read: Read | null
  readonly vouchers: ReadonlyArray<ServerId>
  /** At any other server: the index that the leader replied with. */
  readonly told: Index | null
}

/** A new round at `s`; `undefined` while `s` leads and has not committed an entry of its term. */
export const BeginRound = (s: Server, number: number): ReadRound | undefined => {
  const read = ReadIndex(s) ?? null
  if (s.role === "leader" && read === null) return undefined
  return { number, term: s.currentTerm, read, vouchers: [], told: null }
}

/** The round after `j` has confirmed the leader; `undefined` if the reply is to another round, and so may be older. */
export const Vouched = (round: ReadRound, j: ServerId, term: Term, number: number): ReadRound | undefined =>
  round.read === null || round.term !== term || round.number !== number
    ? undefined
    : { ...round, vouchers: [...new Set([...round.vouchers, j])].sort() }

/** The round after the leader has replied with an index; `undefined` if the reply is to another round. */
export const Told = (round: ReadRound, number: number, index: Index): ReadRound | undefined =>
  round.read !== null || round.number !== number ? undefined : { ...round, told: index }

/** The round's reads may see any state after this many entries; `undefined` while the round is not confirmed. */
export const RoundIndex = (s: Server, round: ReadRound): Index | undefined => {
  if (round.read === null) return round.told ?? undefined
  return ConfirmedBy(s, round.read, round.vouchers) ? round.read.index : undefined
}
