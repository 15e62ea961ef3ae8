------------------------------ MODULE Unsaved -------------------------------
(* A leader sends entries while it saves them (diss. 10.2.1). The rules of  *)
(* Figure 2 assume that a step is saved before anything observes it. These  *)
(* rules replace that assumption for the entries that a leader appends.     *)
(* Twin of src/raft/Unsaved.ts.                                             *)
EXTENDS Raft

\* The step of s, for a leader that has yet to save what the step appends: the leader does not count itself for the new
\* entries, and so commits nothing. Any other step is unchanged.
Uncounted(s, step) ==
  LET l == step.server
  IN IF s.role # "leader" \/ l.role # "leader" \/ lastIndex(l.log) <= lastIndex(s.log)
     THEN Step(l, step.sends, step.resetElectionTimer) ELSE
     Step([l EXCEPT !.matchIndex[s.id] = s.matchIndex[s.id], !.commitIndex = s.commitIndex],
          {IF m.type = "AppendEntriesRequest" THEN [m EXCEPT !.leaderCommit = s.commitIndex] ELSE m : m \in step.sends},
          step.resetElectionTimer)

\* The disk of s has a log whose last entry has this index and term. If s wrote that entry as the leader that it still
\* is, s now counts itself for it.
CountSaved(s, index, term) ==
  IF s.role # "leader" \/ term # s.currentTerm \/ index <= s.matchIndex[s.id] \/ index > lastIndex(s.log) THEN None ELSE
  Step(AdvanceCommitIndex([s EXCEPT !.matchIndex[s.id] = index]), {}, FALSE)

\* Whether the messages of s may leave before s is saved, when the last entry on its disk has this term. The disk then
\* has the term, the vote and the first entry of this leader, and lacks only entries that the leader has not counted.
MaySendUnsaved(s, term) == s.role = "leader" /\ term = s.currentTerm
=============================================================================
