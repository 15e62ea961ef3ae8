--------------------------- MODULE TwoPhaseCommit ---------------------------
\* Two-phase commit with one coordinator. A message stays in `sent` forever,
\* so it may be delivered late, several times, or never.
CONSTANT Participant

VARIABLES
  phase,     \* of each participant: "active", "prepared", "committed" or "aborted"
  decision,  \* of the coordinator: "pending", "commit" or "abort"
  counted,   \* the participants whose yes the coordinator has received
  sent

vars == <<phase, decision, counted, sent>>

Vote(p, yes) == [type |-> "vote", from |-> p, yes |-> yes]
Outcome(d) == [type |-> "outcome", decision |-> d]

Init ==
  /\ phase = [p \in Participant |-> "active"]
  /\ decision = "pending"
  /\ counted = {}
  /\ sent = {}

VoteYes(p) ==
  /\ phase[p] = "active"
  /\ phase' = [phase EXCEPT ![p] = "prepared"]
  /\ sent' = sent \cup {Vote(p, TRUE)}
  /\ UNCHANGED <<decision, counted>>

\* A participant may abort on its own only before it has voted yes.
VoteNo(p) ==
  /\ phase[p] = "active"
  /\ phase' = [phase EXCEPT ![p] = "aborted"]
  /\ sent' = sent \cup {Vote(p, FALSE)}
  /\ UNCHANGED <<decision, counted>>

Count(p) ==
  /\ decision = "pending"
  /\ Vote(p, TRUE) \in sent
  /\ counted' = counted \cup {p}
  /\ UNCHANGED <<phase, decision, sent>>

\* The coordinator may abort at any time: after a no, or after a timeout.
Decide(d) ==
  /\ decision = "pending"
  /\ d = "commit" => counted = Participant
  /\ decision' = d
  /\ sent' = sent \cup {Outcome(d)}
  /\ UNCHANGED <<phase, counted>>

Learn(p, d) ==
  /\ Outcome(d) \in sent
  /\ phase' = [phase EXCEPT ![p] = IF d = "commit" THEN "committed" ELSE "aborted"]
  /\ UNCHANGED <<decision, counted, sent>>

Next ==
  \/ \E p \in Participant : VoteYes(p) \/ VoteNo(p) \/ Count(p)
  \/ \E d \in {"commit", "abort"} : Decide(d) \/ \E p \in Participant : Learn(p, d)

Spec == Init /\ [][Next]_vars

Atomicity == \A p, q \in Participant : ~(phase[p] = "committed" /\ phase[q] = "aborted")
=============================================================================
