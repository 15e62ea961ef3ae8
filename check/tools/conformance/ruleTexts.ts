/** The rules by which lines are judged, as the Raft paper words them. */
export const ruleTexts = {
  currentTerm: "Figure 2, State: \"latest term server has seen (initialized to 0 on first boot, increases monotonically)\", on disk",
  votedFor: "Figure 2, State: \"candidateId that received vote in current term\", on disk: one vote a term",
  log: "Figure 2, State: log[] is \"updated on stable storage before responding to RPCs\"",
  commitIndex: "Figure 2, State: commitIndex \"increases monotonically\"; only a line with \"restart\": true may have less",
  lastApplied: "Figure 2, State: lastApplied \"increases monotonically\"; only a restart may lower it",
  "Fig2.A1": "Figure 2, All servers: apply the next entry only \"if commitIndex > lastApplied\"",
  "Fig2.A2": "Figure 2, All servers: \"If RPC request or response contains term T > currentTerm: set currentTerm = T\"; so no entry is of a later term. \"last\" is [index, term]",
  "Fig2.RV2": "Figure 2, RequestVote 2: grant the vote if \"candidate's log is at least as up-to-date as receiver's log\"",
  "Fig2.C2": "Figure 2, Candidates: \"If votes received from majority of servers: become leader\"",
  "Fig2.AE2": "Figure 2, AppendEntries 2: \"Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm\"",
  "Fig2.AE3": "Figure 2, AppendEntries 3: \"If an existing entry conflicts with a new one\", and only then, \"delete the existing entry and all that follow it\"",
  "Fig2.AE4": "Figure 2, AppendEntries 4: \"Append any new entries not already in the log\": those that a leader sends",
  "Fig2.AE5": "Figure 2, AppendEntries 5: \"set commitIndex = min(leaderCommit, index of last new entry)\"",
  "Fig2.L4": "Figure 2, Leaders: commit N only if \"a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm\"",
  "Diss.4.1": "Raft dissertation, 4.1: a change of the members begins only once the one before is committed",
  ElectionSafety: "Figure 3, Election Safety: \"at most one leader can be elected in a given term\"",
  LeaderAppendOnly: "Figure 3, Leader Append-Only: \"a leader never overwrites or deletes entries in its log; it only appends new entries\"",
  LogMatching: "Figure 3, Log Matching: entries with the same index and term are the same",
  LeaderCompleteness: "Figure 3, Leader Completeness: what is committed \"will be present in the logs of the leaders for all higher-numbered terms\"",
  StateMachineSafety: "Figure 3, State Machine Safety: no two servers apply different entries at an index"
} as const

export type RuleText = keyof typeof ruleTexts
