/** One server's view of a comparison of states at a log index, and its verdict. Twin of spec/Digests.tla. */
import { Voters } from "../../raft/Server.ts"
import type { Configuration, Index, ServerId } from "../../raft/Server.ts"

export interface Round {
  readonly index: Index
  /** The known digests of the state after the entry at `index`, with this server's own once it is computed. */
  readonly digests: Readonly<Record<ServerId, string>>
}

export const NoRound: Round = { index: 0, digests: {} }

/** The leader names an index. A server that has applied a later entry no longer has that state. */
export const Name = (round: Round, index: Index, lastApplied: Index): Round =>
  index === round.index || index < lastApplied ? round : { index, digests: {} }

/** Server `j` has this digest at `index` (Digest.SameIndex). It replaces an earlier one: `j` may have been repaired. */
export const Hear = (round: Round, j: ServerId, index: Index, digest: string): Round =>
  index === round.index ? { index, digests: { ...round.digests, [j]: digest } } : round

/** Whether a majority of the voters has this digest; of both halves, if the configuration is joint (Digest.Majority). */
export const HasMajority = ({ digests }: Round, { voters }: Configuration, digest: string): boolean =>
  voters.every((half) => 2 * half.filter((j) => digests[j] === digest).length > half.length)

/**
 * - `agrees`, `differs`: a majority has one digest, and the server has that one, or another.
 * - `disputed`: two voters differ, and no digest has a majority so far.
 * - `open`: too little is known. Silence is never evidence (Digest.Evidence).
 */
export type Verdict = "agrees" | "differs" | "disputed" | "open"

/** The verdict of server `i`. `configuration` is the one at the round's index, which is the same on every server. */
export const Verdict = (round: Round, configuration: Configuration, i: ServerId): Verdict => {
  const own = round.digests[i]
  if (own === undefined) return "open"
  const ofVoters = [...new Set(Voters(configuration).flatMap((j) => round.digests[j] ?? []))]
  const majority = ofVoters.find((digest) => HasMajority(round, configuration, digest))
  if (majority !== undefined) return majority === own ? "agrees" : "differs"
  return ofVoters.length > 1 ? "disputed" : "open"
}

/** Whether a server refuses writes. A dispute outlasts rounds, and ends only when a majority agrees (Digest.Resume). */
export const Refuses = (refused: boolean, verdict: Verdict): boolean =>
  verdict === "disputed" || (refused && verdict !== "agrees")
