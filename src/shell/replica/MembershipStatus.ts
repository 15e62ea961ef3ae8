/** Membership as administrators see it, and the outcomes of their change requests. */
import { ConfigurationIsCommitted } from "../../raft/Membership.ts"
import { InForce, lastIndex, Voters } from "../../raft/Server.ts"
import type { Configuration, Index, Places, Server, ServerId } from "../../raft/Server.ts"

/** All who are to take part. `places`: of those for whom that is new. */
export interface Wish {
  readonly voters: ReadonlyArray<ServerId>
  readonly learners: ReadonlyArray<ServerId>
  readonly places?: Places
  /** The leader first checks that the change does not depend on servers that are down: see `riskOf`. */
  readonly guarded?: boolean
}

/**
 * What has become of a wish.
 * - `done`: a majority has what was wished for; or, of leadership, another server leads.
 * - `notLeader`: this server doesn't lead, and nothing was changed.
 * - `refused`: nothing was changed, and why.
 * - `unknown`: it has begun, and this server can't tell how it ends. Whoever wishes the same again does no harm.
 */
export type Changed =
  | { readonly type: "done"; readonly configuration: Configuration }
  | { readonly type: "notLeader"; readonly leader: ServerId | null }
  | { readonly type: "refused" | "unknown"; readonly reason: string }

export interface MembersStatus {
  /** The one in force: of two groups of voters, if a change is under way. */
  readonly configuration: Configuration
  /** The latest configuration isn't committed, as far as the server knows, or isn't the last one of its change. */
  readonly changing: boolean
  /** As a leader: learners that have all but the last few entries. */
  readonly caughtUp: ReadonlyArray<ServerId>
}

/** Entries that a server may lack and count as caught up: so many are on their way to it under load. */
const lastFew = 1024

/** Whether a server whose log agrees up to `matchIndex` has all but the last few entries. */
export const isCaughtUp = (matchIndex: Index | undefined, last: Index): boolean =>
  matchIndex !== undefined && matchIndex > 0 && matchIndex + lastFew >= last

/** Why a change of the voters is unsafe if only `responding` are up; `undefined` if it is safe. */
export const riskOf = (from: Configuration, to: Wish, responding: ReadonlyArray<ServerId>): string | undefined => {
  const silentIn = (ids: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> => ids.filter((j) => !responding.includes(j))
  const blame = (ids: ReadonlyArray<ServerId>, effect: string): string =>
    `${ids.join(", ")} ${ids.length === 1 ? "does" : "do"} not respond, so ${effect} (--force overrides this check)`
  const old = Voters(from)
  const promoted = to.voters.filter((j) => !old.includes(j))
  if (promoted.length === 0 && to.voters.length === old.length) return undefined
  if (silentIn(promoted).length > 0) return blame(silentIn(promoted), "the change would give a vote to a stopped server")
  // Joint consensus needs a majority of the old voters, too.
  const short = [to.voters, old].find((ids) => 2 * silentIn(ids).length >= ids.length)
  return short && blame(silentIn(short), `the change would leave ${short.join(", ")} without a quorum`)
}

export const membersStatus = (s: Server): MembersStatus => {
  const configuration = InForce(s)
  return {
    configuration,
    changing: configuration.voters.length > 1 || !ConfigurationIsCommitted(s),
    caughtUp: s.role !== "leader" ? [] : configuration.learners.filter((j) => isCaughtUp(s.matchIndex[j], lastIndex(s.log)))
  }
}
