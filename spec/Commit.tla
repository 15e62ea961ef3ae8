------------------------------- MODULE Commit -------------------------------
(* What is committed, and applying it (5.3, 5.4.2).                         *)
(* Twin of src/raft/Commit.ts.                                              *)
EXTENDS Message

\* Fig2.L4: the leader advances commitIndex to an entry of its own term that a majority has stored (5.3, 5.4).
\* Entries of earlier terms are never committed by counting (Figure 8).
AdvanceCommitIndex(s) ==
  LET stored(n) == {j \in s.members : s.matchIndex[j] >= n}
      committed == {n \in s.commitIndex + 1 .. lastIndex(s.log) :
                      /\ termAt(s.log, n) = s.currentTerm
                      /\ IsQuorum(s, stored(n))}
  IN IF committed = {} THEN s ELSE [s EXCEPT !.commitIndex = Max(committed)]

\* Whether the leader s knows of everything that is committed: it does once an entry of its own term is (8, diss. 6.4).
KnowsCommitted(s) == termAt(s.log, s.commitIndex) = s.currentTerm

\* Fig2.A1: a server applies the next committed entry that it has not applied yet (5.3).
Apply(s) ==
  IF s.lastApplied >= s.commitIndex THEN None ELSE
  Step([s EXCEPT !.lastApplied = @ + 1], {}, FALSE)
=============================================================================
