---------------------------- MODULE Coordinator -----------------------------
(* The coordinator of two-phase commit, and its recovery, as one pure state *)
(* machine. Twin of src/shards/Coordinator.ts. A driver sends the requests  *)
(* of Wanted and reports each event to Step.                                *)
EXTENDS Sequences

\* The machine at the start of a phase. The first outcome stays: the caller may have been told.
Enter(m, phase, outcome) ==
  LET remaining == IF phase = "done" THEN <<>>
                 ELSE IF phase \in {"decide", "settle", "forget"} THEN <<m.id.home>> ELSE m.participants
  IN [m EXCEPT !.phase = IF remaining = <<>> THEN "done" ELSE phase, !.remaining = remaining,
               !.outcome = IF @ = "pending" THEN outcome ELSE @]

\* A new transaction. Its home is above all participants.
Begin(id, participants) ==
  [id           |-> id,
   participants |-> participants, \* the shards other than the home that may have an intent, ascending
   knowsAll     |-> TRUE,         \* whether these are all of them; only such a coordinator may forget the record
   phase        |-> "prepare",    \* or "decide", "settle", "commit", "abort", "forget", "done"
   remaining    |-> participants, \* the shards that have yet to reply in this phase
   outcome      |-> "pending"]    \* what the caller is told: "committed", "mismatch", "aborted" or "unknown"

\* Resolves the intent that a transaction has left in one shard.
RecoverIntent(id, shard) == Enter([Begin(id, <<shard>>) EXCEPT !.knowsAll = FALSE], "settle", "unknown")

\* Finishes a transaction whose record is left at its home.
RecoverRecord(id, participants) == Enter(Begin(id, participants), "commit", "committed")

\* The shards that get the phase's request now. Txn.Ascending: shards are locked in order, so no deadlock arises.
Wanted(m) == IF m.phase = "prepare" THEN <<Head(m.remaining)>> ELSE m.remaining

\* An event is [type, shard]. Its type is a vote; "refused": no copy of the request has taken effect, and none will;
\* "timeout": no reply came, and a copy may still take effect; or "interrupt": the caller waits no longer.
Step(m, event) ==
  LET type == event.type
      rest == SelectSeq(m.remaining, LAMBDA s : s # event.shard)
      acknowledged(next) == IF rest = <<>> THEN Enter(m, next, "pending") ELSE [m EXCEPT !.remaining = rest]
      untouched == IF type \in {"no", "refused"} THEN m.remaining ELSE Tail(m.remaining)
      touched == SelectSeq(m.participants, LAMBDA s : \A n \in DOMAIN untouched : untouched[n] # s)
  IN CASE m.phase = "prepare" ->
            IF type = "yes" THEN acknowledged("decide")
            ELSE Enter([m EXCEPT !.participants = touched], "abort", IF type = "no" THEN "mismatch" ELSE "aborted")
       \* Txn.HomeDecides: once `decide` may have been sent, only the home's vote chooses between commit and abort.
       [] m.phase \in {"decide", "settle"} ->
            IF type = "yes" THEN Enter(m, "commit", "committed")
            ELSE IF type = "no" THEN Enter(m, "abort", "mismatch")
            ELSE IF type = "fenced" \/ (type = "refused" /\ m.phase = "decide") THEN Enter(m, "abort", "aborted")
            ELSE IF type = "interrupt" THEN Enter(m, "settle", "unknown")
            ELSE IF m.phase = "decide" THEN Enter(m, "settle", "pending")
            \* Txn.Unknown: without a record no intent of a committed transaction is left, but it may have been committed.
            ELSE Enter(m, IF type = "unknown" THEN "abort" ELSE "done", "unknown")
       [] m.phase = "done" -> m
       [] OTHER ->
            IF type = "interrupt" THEN m
            \* Servers recover whatever a coordinator leaves.
            ELSE IF type # "yes" THEN Enter(m, "done", "pending")
            \* Txn.ForgetLast: the record stays until every participant has committed.
            ELSE acknowledged(IF m.phase = "commit" /\ m.knowsAll THEN "forget" ELSE "done")
=============================================================================
