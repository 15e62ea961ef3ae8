/** Whether an entry is committed, and whether the server that holds it knows so. */
import type { Entry, Index, Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"

export const commitTexts = {
  known: "committed, and this server knows it",
  unknown: "committed, but this server does not know it yet",
  no: "not committed"
} as const

export type CommitStatus = keyof typeof commitTexts

/**
 * The status of `entry`, which `s` holds at index `k`. An entry is committed from the step in which some server's
 * commitIndex covers it. The run's history keeps that fact for the invariants, so no crash erases it.
 */
export const commitStatus = (m: RaftMoment, s: Server, k: Index, entry: Entry): CommitStatus => {
  if (k <= s.commitIndex && !m.down.has(s.id)) return "known"
  const committed = m.ghost.committed[k - 1]?.entry
  return committed?.term === entry.term && committed.value === entry.value ? "unknown" : "no"
}
