/** Recovery of a two-server cluster: one server continues after the other's disk is lost. Twin of spec/Alone.tla. */
import type { Step } from "./Message.ts"
import { Configuration, InForce, IsQuorum, lastIndex, Meet, replaceAfter, Voters } from "./Server.ts"
import type { Server } from "./Server.ts"

/**
 * Whether every quorum includes `s`. If so, `s` has every acknowledged entry, because it took part in each commit.
 * During a membership change the result is false: the other servers may have reached the new configuration, which may
 * not need `s`.
 */
export const IsIndispensable = (s: Server): boolean => {
  const now = InForce(s)
  return Voters(now).includes(s.id) && now.voters.length === 1 && !IsQuorum(s, Voters(now).filter((j) => j !== s.id))
}

/**
 * An operator makes the stopped server `s` the only voter, because the other server has lost its disk. That server
 * stays as a learner until it is replaced. No other server can lead in the term of the new entry, since it would need
 * the vote of `s`. The result is `undefined` if `s` is already the only voter, or may lack an acknowledged entry.
 */
export const GoOnAlone = (s: Server): Step | undefined => {
  const now = InForce(s)
  const others = Voters(now).filter((j) => j !== s.id)
  if (others.length === 0 || !IsIndispensable(s)) return undefined
  const term = s.currentTerm + 1
  const value = JSON.stringify(Configuration([[s.id]], [...now.learners, ...others].toSorted(), now.places))
  const log = replaceAfter(s.log, lastIndex(s.log), [{ term, type: "configuration", value }])
  return { server: Meet({ ...s, currentTerm: term, votedFor: s.id, log }), sends: [], resetElectionTimer: true }
}
