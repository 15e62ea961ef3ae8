----------------------------- MODULE ShardOnce ------------------------------
(* A command takes effect at most once, however often its shard migrates.    *)
(* Each lock of a shard gets a greater number than all earlier ones.         *)
(*                                                                           *)
(* Migration.tla proves that a shard has one content, `truth`, which only    *)
(* Serve and edits change, and that all replies come from that content. This *)
(* module follows that content through those two steps, in a group of any    *)
(* number and configuration. A migration is no step here, because it leaves  *)
(* `truth` as it is. The invariant and the theorem are those of Once.tla,    *)
(* with the shard's `opened` in the place of the log's index.                *)
(*                                                                           *)
(* Migration.tla lists the assumptions. MayEdit states EditsKeepSessions.    *)
EXTENDS Once, Group

CONSTANTS ForCommands(_),    \* whether a session is used for commands, and not for transactions
          NoLedger           \* the ledger of a shard that is not converted

Axioms == TRUE

Start == [content |-> InitShard, answered |-> NoneApplied.answered]

\* The state of Once.tla, and that state without the sessions of transactions, whose replies are votes.
AsLog(A) == [kv |-> A.content.kv, index |-> A.content.opened, answered |-> A.answered]
OfCommands(A) == [AsLog(A) EXCEPT !.kv.sessions = only(@, {id \in DOMAIN @ : ForCommands(id)})]

Served(A, i, config, entry) ==
  Serve([InitGroup EXCEPT !.config = config, !.shards = [s \in {entry.shard} |-> A.content]], i, entry)

Became(A, i, config, entry) ==
  LET result == Served(A, i, config, entry)
      content == result.group.shards[entry.shard]
      history(reply) == AfterEntry(AsLog(A), content.opened, [kv |-> content.kv, reply |-> reply]).answered
  IN [content  |-> content,
      answered |-> [id \in Int, seq \in Int, response \in Responses |->
                      \E reply \in result.says : history(reply)[id, seq, response]]]

\* A request that is turned away has no effect. Of any other, Once.tla's AtMostOnce holds.
TakesEffectOnce(A, entry, says, after) ==
  \A reply \in says :
    IF reply.status \in {"WRONG_GROUP", "LOCKED", "RESERVED"} THEN SameData(after.kv, A.content.kv)
    ELSE AtMostOnce(storeMachine, AsLog(A), IssuedAt(AsLog(A), A.content.opened + 1, entry),
                    [kv |-> after.kv, reply |-> reply])

\* The counter never falls, and a lock with an OK reply uses up its number. So a later lock has a greater number.
CounterNeverFalls(A, after) == after.opened >= A.content.opened
LocksRaiseCounter(A, entry, says, after) ==
  \A reply \in says : reply.status = "OK" /\ entry.request.operation.op = "lock" => after.opened > A.content.opened

\* Transactions rely on these two: no command gets past an obstacle, and the ledger changes only by counting each write.
StopsAtObstacles(A, entry, says) ==
  \A reply \in says : reply.status = "OK" => \A obstacle \in obstacleTo(A.content, keysOf(entry.request.operation)) : FALSE
CountsWrites(A, entry, says, after) ==
  LET before == A.content.ledger
      counted == IF before = NoLedger THEN before ELSE withWrites(before, keysOf(entry.request.operation))
      isOK == \E reply \in says : reply.status = "OK"
  IN \/ after.ledger = counted
     \/ after.ledger = before /\ (isOK => SameData(after.kv, Advance(A.content.kv, entry.time)))
     \/ entry.request.session <= 0

MayOpen(A, i, config, opening) == TRUE
AfterOpen(A, i, config, opening) == Became(A, i, config, opening)
TrueOfOpen(A, i, config, opening) ==
  LET result == Served(A, i, config, opening)
      after == result.group.shards[opening.shard]
  IN TakesEffectOnce(A, opening, result.says, after) /\ CounterNeverFalls(A, after)

MayCommand(A, i, config, entry) == ForCommands(entry.request.session)
AfterCommand(A, i, config, entry) == Became(A, i, config, entry)
TrueOfCommand(A, i, config, entry) ==
  LET result == Served(A, i, config, entry)
      after == result.group.shards[entry.shard]
  IN /\ TakesEffectOnce(A, entry, result.says, after)
     /\ CounterNeverFalls(A, after) /\ LocksRaiseCounter(A, entry, result.says, after)
     /\ StopsAtObstacles(A, entry, result.says)
     /\ CountsWrites(A, entry, result.says, after)

MayEdit(A, content) ==
  /\ content.opened >= A.content.opened /\ Offset(content.kv) = 0
  /\ \A id \in DOMAIN content.kv.sessions :
       /\ id \in DOMAIN A.content.kv.sessions
       /\ ForCommands(id) => content.kv.sessions[id] = A.content.kv.sessions[id]
AfterEdit(A, content) == [A EXCEPT !.content = content]

-----------------------------------------------------------------------------

\* The ids of a shard's sessions are 1, 2, ...: a command of session 0 finds none, and so needs no check of its keys.
IdsAreCounted(A) ==
  /\ A.content.opened >= 0 /\ Offset(A.content.kv) = 0
  /\ \A id \in DOMAIN A.content.kv.sessions : 1 <= id /\ id <= A.content.opened

OnlyCommandsAreAnswered(A) == \A id, seq \in Int, response \in Responses : A.answered[id, seq, response] => ForCommands(id)

SessionsAreKept(A) == OnceInvariant(OfCommands(A))

Invariant(A) == IdsAreCounted(A) /\ OnlyCommandsAreAnswered(A) /\ SessionsAreKept(A)

\* The theorem: TrueOfOpen and TrueOfCommand hold of every request, and all OK replies to a command are equal.
RepliesAgree(A) == OneResponse(AsLog(A))

Goals(A) == RepliesAgree(A)
=============================================================================
