/**
 * The choice of a successor when nobody names one. A leader proposes nothing until it has applied its log, so a
 * successor that replays would stop all writes until its replay ends.
 */
import { Voters } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { ReplicaStatus } from "./Replicated.ts"

type Followers = Pick<ReplicaStatus, "replayingFollowers" | "unresponsive">

/** The candidates that do not replay, if one of those responds. Otherwise a leader that must leave has no choice. */
export const preferredOf = (
  candidates: ReadonlyArray<ServerId>,
  { replayingFollowers = [], unresponsive = [] }: Followers
): ReadonlyArray<ServerId> => {
  const ready = candidates.filter((j) => !replayingFollowers.includes(j))
  return ready.some((j) => !unresponsive.includes(j)) ? ready : candidates
}

/**
 * The candidates that replay, if no other one responds: a leader that can stay should wait for one of them. By default,
 * all other voters are candidates.
 */
export const awaitedSuccessors = (
  leader: Followers & Pick<ReplicaStatus, "configuration" | "id">,
  candidates: ReadonlyArray<ServerId> = Voters(leader.configuration).filter((j) => j !== leader.id)
): ReadonlyArray<ServerId> =>
  preferredOf(candidates, leader).filter((j) => leader.replayingFollowers?.includes(j) === true)
