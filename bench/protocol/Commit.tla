------------------------------- MODULE Commit -------------------------------
\* Two-phase commit in which a refusal sends no message. Model checkers are
\* often compared on this state graph: 296,448 states for seven managers.
CONSTANT Manager
VARIABLES rm, tm, prepared, msgs

Init ==
  /\ rm = [r \in Manager |-> "working"]
  /\ tm = "init"
  /\ prepared = {}
  /\ msgs = {}

Become(r, state) == rm' = [rm EXCEPT ![r] = state]
Send(message) == msgs' = msgs \cup {message}
Vote(r) == [type |-> "Prepared", rm |-> r]

Commit == /\ tm = "init" /\ prepared = Manager
          /\ tm' = "committed" /\ Send([type |-> "Commit"]) /\ UNCHANGED <<rm, prepared>>
Abort == tm = "init" /\ tm' = "aborted" /\ Send([type |-> "Abort"]) /\ UNCHANGED <<rm, prepared>>
Collect(r) == tm = "init" /\ Vote(r) \in msgs /\ prepared' = prepared \cup {r} /\ UNCHANGED <<rm, tm, msgs>>
Prepare(r) == rm[r] = "working" /\ Become(r, "prepared") /\ Send(Vote(r)) /\ UNCHANGED <<tm, prepared>>
Refuse(r) == rm[r] = "working" /\ Become(r, "aborted") /\ UNCHANGED <<tm, prepared, msgs>>
LearnCommit(r) == [type |-> "Commit"] \in msgs /\ Become(r, "committed") /\ UNCHANGED <<tm, prepared, msgs>>
LearnAbort(r) == [type |-> "Abort"] \in msgs /\ Become(r, "aborted") /\ UNCHANGED <<tm, prepared, msgs>>

Next ==
  \/ Commit
  \/ Abort
  \/ \E r \in Manager : Collect(r) \/ Prepare(r) \/ Refuse(r) \/ LearnCommit(r) \/ LearnAbort(r)

SomeAre(state) == \E r \in Manager : rm[r] = state
Consistent == ~(SomeAre("aborted") /\ SomeAre("committed"))
=============================================================================
