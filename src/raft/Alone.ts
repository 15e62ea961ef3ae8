/** Recovery of a two-server cluster: one server continues after the other's disk is lost. Twin of spec/Alone.tla. */
import type { Step } from "./Message.ts"
import { Configuration, InForce, IsQuorum, lastIndex, Meet, replaceAfter, Voters } from "./Server.ts"
import type { Server } from "./Server.ts"

/**
 * Whether nobody can commit anything without `s`. Then it also has all that was acknowledged: who is in every quorum has taken part in
 * each. On the way to another configuration nobody can tell: the others may have arrived there, where `s` isn't needed.
 */
export const IsIndispensable = (s: Server): boolean => {
  const now = InForce(s)
  return Voters(now).includes(s.id) && now.voters.length === 1 && !IsQuorum(s, Voters(now).filter((j) => j !== s.id))
}

/**
 * An operator lets `s` go on alone, which has stopped, since the other one has lost its disk. That stays as a learner, to be replaced.
 * Nobody else can lead in the term of the new entry: it would take a vote of `s`. `undefined`: `s` is alone, or may lack something.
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
