/** Membership as administrators see it, and the outcomes of their change requests. */
import { ConfigurationIsCommitted } from "../../raft/Membership.ts"
import { InForce, lastIndex, Voters } from "../../raft/Server.ts"
import type { Configuration, Index, Places, Server, ServerId } from "../../raft/Server.ts"

/** The requested membership: all voters and learners. `places` has the addresses that are new. */
export interface Wish {
  readonly voters: ReadonlyArray<ServerId>
  readonly learners: ReadonlyArray<ServerId>
  readonly places?: Places
  /** The leader first checks that the change does not depend on servers that are down: see `riskOf`. */
  readonly guarded?: boolean
}

/**
 * The outcome of a membership change or a leadership transfer.
 * - `done`: a majority has the requested configuration; or, for a transfer, another server leads.
 * - `notLeader`: this server is not the leader, and nothing was changed.
 * - `refused`: nothing was changed, for the given reason.
 * - `unknown`: the change has begun, and this server cannot tell its outcome. A retry is safe.
 */
export type Changed =
  | { readonly type: "done"; readonly configuration: Configuration }
  | { readonly type: "notLeader"; readonly leader: ServerId | null }
  | { readonly type: "refused" | "unknown"; readonly reason: string }

export interface MembersStatus {
  /** The configuration in force. It is a joint configuration while a change is in progress. */
  readonly configuration: Configuration
  /** Whether the latest configuration is joint, or is not known to be committed. */
  readonly changing: boolean
  /** On a leader: the learners that have all but the last few entries. */
  readonly caughtUp: ReadonlyArray<ServerId>
}

/** The number of entries that a caught-up server may lack. That many can be in flight to it under load. */
const maxLagEntries = 1024

/** Whether a server whose log agrees up to `matchIndex` has all but the last few entries. */
export const isCaughtUp = (matchIndex: Index | undefined, last: Index): boolean =>
  matchIndex !== undefined && matchIndex > 0 && matchIndex + maxLagEntries >= last

/** Why a change of the voters is unsafe if only `responding` are up; `undefined` if it is safe. */
export const riskOf = (
  from: Configuration,
  to: Wish,
  responding: ReadonlyArray<ServerId>
): string | undefined => {
  const silentIn = (ids: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> => ids.filter((j) => !responding.includes(j))
  const explain = (ids: ReadonlyArray<ServerId>, effect: string): string =>
    `${ids.join(", ")} ${ids.length === 1 ? "does" : "do"} not respond, so ${effect} (--force overrides this check)`
  const old = Voters(from)
  const promoted = to.voters.filter((j) => !old.includes(j))
  if (promoted.length === 0 && to.voters.length === old.length) return undefined
  if (silentIn(promoted).length > 0)
    return explain(silentIn(promoted), "the change would give a vote to a stopped server")
  // Joint consensus needs a majority of the old voters, too.
  const withoutQuorum = [to.voters, old].find((ids) => 2 * silentIn(ids).length >= ids.length)
  return withoutQuorum
    && explain(silentIn(withoutQuorum), `the change would leave ${withoutQuorum.join(", ")} without a quorum`)
}

export const membersStatus = (s: Server): MembersStatus => {
  const configuration = InForce(s)
  return {
    configuration,
    changing: configuration.voters.length > 1 || !ConfigurationIsCommitted(s),
    caughtUp: s.role !== "leader"
      ? []
      : configuration.learners.filter((j) => isCaughtUp(s.matchIndex[j], lastIndex(s.log)))
  }
}
