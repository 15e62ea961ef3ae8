------------------------------ MODULE Helpers -------------------------------
(* Where a rule of src/raft calls a helper function, the proof reads the     *)
(* helper's TLA+ counterpart. This module justifies that for the helpers     *)
(* that have loops: it has an invariant for each loop.                       *)
EXTENDS Link

\* An axiom: sizeOf is a sum of numbers that are not negative. The tests evaluate it on real logs.
SizesAddUp(log, from, ends) ==
  \A a, b \in ends :
    /\ a < from => sizeOf(log, from, a) = 0
    /\ b = from => sizeOf(log, from, b) = Size(entryAt(log, b))
    /\ b = a + 1 /\ from <= b => sizeOf(log, from, b) = sizeOf(log, from, a) + Size(entryAt(log, b))
    /\ a <= b => sizeOf(log, from, a) <= sizeOf(log, from, b)

-----------------------------------------------------------------------------
(* The invariant of the loop in a function f is fLoop. Its parameters are    *)
(* variables of f. A wrong invariant can make the proof fail, but not pass.  *)

\* The counter k has begun at `from`, and is at most one step past `to`.
Counts(k, from, to) == k = from \/ (from < k /\ k <= to + 1)

entriesFromLoop(log, from, to, k, entries) == Counts(k, from, to) /\ entries = entriesFrom(log, from, k - 1)

sizeOfLoop(log, from, to, k, size) == Counts(k, from, to) /\ size = sizeOf(log, from, k - 1)

batchEndLoop(s, next, last, end, size) ==
  /\ Counts(end, next, last - 1)
  /\ size = sizeOf(s.log, next, end)
  /\ end = next \/ size <= Settings.maxBatchBytes

ReplicateLoop(s, j, next, sends) == Replicates(s, j, [nextIndex |-> next, sends |-> sends])
=============================================================================
