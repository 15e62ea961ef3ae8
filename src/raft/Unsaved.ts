/**
 * A leader sends entries while it saves them (diss. 10.2.1). The rules of Figure 2 assume that a step is saved before
 * anything observes it. These rules replace that assumption for the entries that a leader appends. A caller that saves
 * before it sends needs none of them. Twin of spec/Unsaved.tla.
 */
import { AdvanceCommitIndex } from "./Commit.ts"
import type { Message, Step } from "./Message.ts"
import { lastIndex } from "./Server.ts"
import type { Index, Server, Term } from "./Server.ts"

/**
 * The step of `s`, for a leader that has yet to save what the step appends: the leader does not count itself for the
 * new entries, and so commits nothing. Any other step is unchanged.
 */
export const Uncounted = (s: Server, step: Step): Step => {
  const l = step.server
  if (s.role !== "leader" || l.role !== "leader" || lastIndex(l.log) <= lastIndex(s.log)) return step
  return {
    server: { ...l, matchIndex: { ...l.matchIndex, [s.id]: s.matchIndex[s.id]! }, commitIndex: s.commitIndex },
    sends: step.sends.map((m): Message =>
      m.type === "AppendEntriesRequest" ? { ...m, leaderCommit: s.commitIndex } : m
    ),
    resetElectionTimer: step.resetElectionTimer
  }
}

/**
 * The disk of `s` has a log whose last entry has this index and term. If `s` wrote that entry as the leader that it
 * still is, `s` now counts itself for it.
 */
export const CountSaved = (s: Server, index: Index, term: Term): Step | undefined => {
  if (s.role !== "leader" || term !== s.currentTerm || index <= s.matchIndex[s.id]! || index > lastIndex(s.log)) {
    return undefined
  }
  const server = AdvanceCommitIndex({ ...s, matchIndex: { ...s.matchIndex, [s.id]: index } })
  return { server, sends: [], resetElectionTimer: false }
}

/**
 * Whether the messages of `s` may leave before `s` is saved, when the last entry on its disk has this term. The disk
 * then has the term, the vote and the first entry of this leader, and lacks only entries that the leader has not counted.
 */
export const MaySendUnsaved = (s: Server, term: Term): boolean => s.role === "leader" && term === s.currentTerm
