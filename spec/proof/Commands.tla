------------------------------ MODULE Commands ------------------------------
(* Validity: a client has submitted each command in a log. The property is    *)
(* about single steps, so it needs no invariant beyond that of Safety.tla.    *)
(* A command enters a log only by a request, and keeps its index and its term *)
(* in every message and log. SnapshotIsFold extends that to snapshots.        *)
EXTENDS Safety

\* To be proved of each step of ClientRequest(s, values), for any values.
IsSubmission(s, values, step) == appends(s, values, step.server)

\* To be proved of each step of each other rule. `received` has the message that the rule handles, if there is one.
OnlyCopies(s, received, step) == inventsNothing(s, received, step.server)

\* A lemma for all AppendEntries requests m. The obligations "rule" prove FromLog of each one that a step sends.
SendsItsLog(m, r) == FromLog(m, r) => isFromLog(m, r)

\* The theorem. The obligations "validity" prove it, with `Linked` of Safety.tla as an invariant.
THEOREM IsNewCluster /\ Spec => Validity
=============================================================================
