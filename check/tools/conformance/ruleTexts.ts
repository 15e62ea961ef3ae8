/** The rules by which lines are judged, each with its place in the Raft paper. */
export const ruleTexts = {
  currentTerm: "Figure 2, State: currentTerm starts at 0, never decreases, and is saved to disk",
  votedFor: "Figure 2, State: a server votes for one candidate in a term, and saves that vote to disk",
  log: "Figure 2, State: a server saves log[] to disk before it replies",
  commitIndex: 'Figure 2, State: commitIndex never decreases; only a line with "restart": true may have less',
  lastApplied: "Figure 2, State: lastApplied never decreases; only a restart may lower it",
  "Fig2.A1": "Figure 2, All servers: a server applies only committed entries",
  "Fig2.A2": "Figure 2, All servers: a server adopts any later term that it sees, so no entry is of a later term. "
    + '"last" is [index, term]',
  "Fig2.RV2": "Figure 2, RequestVote 2: a candidate gets a vote only if its log is not behind the voter's",
  "Fig2.C2": "Figure 2, Candidates: a candidate wins once a majority has voted for it",
  "Fig2.AE2": "Figure 2, AppendEntries 2: a follower accepts entries only if its log matches just before them",
  "Fig2.AE3": "Figure 2, AppendEntries 3: a follower deletes a conflicting entry and all after it, and no others",
  "Fig2.AE4": "Figure 2, AppendEntries 4: a follower adds only the missing entries that a leader sends",
  "Fig2.AE5": "Figure 2, AppendEntries 5: commitIndex rises to leaderCommit, but not past the request's last entry",
  "Fig2.L4": "Figure 2, Leaders: a leader commits index N only if N is of its own term and a majority has stored it",
  "Diss.4.1": "Raft dissertation, 4.1: a change of the members begins only once the one before is committed",
  ElectionSafety: "Figure 3, Election Safety: no term has two leaders",
  LeaderAppendOnly: "Figure 3, Leader Append-Only: while a server leads, its log only grows",
  LogMatching: "Figure 3, Log Matching: entries with the same index and term are the same",
  LeaderCompleteness: "Figure 3, Leader Completeness: a leader holds all entries committed in earlier terms",
  StateMachineSafety: "Figure 3, State Machine Safety: no two servers apply different entries at an index"
} as const

export type RuleText = keyof typeof ruleTexts

/**
 * Rules about one kind of step. A state cannot violate them: a rule above detects the wrong state, and a report cites
 * one of these if it knows the step. Figure 13's rules 2 to 4 concern chunks, which no state shows.
 */
export const citedTexts = {
  "Fig2.AE1": "Figure 2, AppendEntries 1: a server rejects a request of an earlier term",
  "Fig13.IS1": "Figure 13, InstallSnapshot 1: a server rejects a snapshot from the leader of an earlier term",
  "Fig13.IS5": "Figure 13, InstallSnapshot 5: a follower saves the snapshot as sent, and only in place of an older one",
  "Fig13.IS6": "Figure 13, InstallSnapshot 6: a follower that has the snapshot's last entry keeps all that follows it",
  "Fig13.IS7": "Figure 13, InstallSnapshot 7: a follower that lacks the snapshot's last entry discards its whole log",
  "Fig13.IS8": "Figure 13, InstallSnapshot 8: the state machine continues from the snapshot's state and index",
  Compaction: "Section 7: a snapshot replaces exactly the applied entries up to its index, and is saved with that "
    + "index and its term"
} as const

export type CitedRule = keyof typeof citedTexts
