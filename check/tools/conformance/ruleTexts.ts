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
  "Fig2.AE3": "Figure 2, AppendEntries 3: a follower truncates its log only where a leader's entry has another term",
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
