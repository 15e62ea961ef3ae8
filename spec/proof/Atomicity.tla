----------------------------- MODULE Atomicity ------------------------------
(* Atomic commit: all shards of a transaction take one decision, once; the   *)
(* caller is told the truth; and a locked key has one intent. This holds for *)
(* any number of shards, transactions, sessions, clients and recoveries.     *)
(*                                                                           *)
(* The rules are Transact, Begin, RecoverIntent, RecoverRecord, Wanted and   *)
(* Step, from spec or from src/shards. A request or a reply that was sent    *)
(* may arrive at any later time, any number of times, or never. A machine    *)
(* that has crashed takes no further step, so a crash needs no action.       *)
(*                                                                           *)
(* The theorem assumes the following of the server and the client's driver.  *)
(*                                                                           *)
(*  1. OwnSlots. A slot belongs to one transaction. All copies of a          *)
(*     `prepare` or a `decide` are equal. An id names its home and a slot    *)
(*     there, in a session that was opened before.                           *)
(*  2. OwnSessions. A shard never opens a session id twice, and the session  *)
(*     of a slot gets no command. Only Transact changes intents and records. *)
(*  3. OneCoordinator. Begin is called once for an id, with all shards of    *)
(*     the transaction but its home, and with at least one. `decide` carries *)
(*     the same list.                                                        *)
(*  4. OnlyWanted. A request is first sent while a machine is in the phase   *)
(*     of that name, to a shard of Wanted. Only Step changes a machine.      *)
(*  5. TrueVotes. A vote that reaches Step is the reply of the event's shard *)
(*     to a request with the machine's id and the name of its phase.         *)
(*  6. TrueRefusals. If Step gets `refused` in the phase `decide`, no copy   *)
(*     of that request has committed, and none will.                         *)
(*  7. TrueRecoveries. RecoverIntent gets the id of a transaction that has   *)
(*     begun, and RecoverRecord gets a record that the home has had.         *)
(*  8. Unconditional. The swap of Commit, which compares nothing, succeeds.  *)
(*  9. TrueOutcome. The caller is told the coordinator's `outcome`.          *)
(* 10. NoRestore. No shard is restored from a backup, or is converted while  *)
(*     it has a transaction of the lock protocol.                            *)
EXTENDS Intents, Coordinator

\* Transactions and shards are numbers.
CONSTANTS Home(_),            \* a transaction's home
          Participants(_),    \* the list of its other shards
          Part(_, _),         \* its swap in a shard
          SlotIn(_, _),       \* its slot in a shard
          User(_, _, _),      \* the transaction that has a shard's session and number
          IsPooled(_, _),     \* whether a shard's session is for transactions
          Changed(_, _, _),   \* the data after a swap that succeeds, from the data, `to` and `lives`
          Timeout,            \* any `timeoutMs`
          Words               \* all strings

\* The two sources have different forms of ids, lists and ledgers. The translator supplies these views of them.
CONSTANTS IdOf(_), TransactionOf(_),   \* a transaction's id, and back
          Elements(_),                 \* the set of a list's elements
          IntentsIn(_), RecordsIn(_),  \* a store's intents and records, each with its `id`
          HasIntent(_, _),             \* whether a store has an intent of a transaction
          HasRecord(_, _),             \* the same for a record
          HasIndex                     \* whether a ledger has the index `owners`, as the code's has

(* The system. *)

TakesPart(x, s) == s \in Elements(Participants(x))
Uses(x, s) == s = Home(x) \/ TakesPart(x, s)

Axioms ==
  /\ \A x \in Int : ~ TakesPart(x, Home(x))
  /\ \A x, s \in Int : Uses(x, s) => User(s, SlotIn(x, s).session, SlotIn(x, s).seq) = x
  /\ \A x, s \in Int : Uses(x, s) => IsPooled(s, SlotIn(x, s).session)

Phases == {"prepare", "decide", "settle", "commit", "abort", "forget", "done"}
Votes == {"yes", "no", "fenced", "unknown"}

\* Machine 0 of a transaction is its coordinator, and all others are recoveries.
Start ==
  [stores   |-> [s \in Int |-> [kv |-> InitKV, ledger |-> EmptyLedger]],
   opened   |-> [s \in Int |-> 0],                                   \* a shard's latest session
   machines |-> [x \in Int, n \in Int |-> Begin(IdOf(x), Participants(x))],
   started  |-> [x \in Int, n \in Int |-> FALSE],
   sent     |-> [x \in Int, s \in Int, type \in Words |-> FALSE],    \* the requests in the network
   said     |-> [x \in Int, s \in Int, type \in Words, vote \in Words |-> FALSE],   \* the replies
   prepared |-> [x \in Int, s \in Int |-> FALSE],   \* history: the shard has had the intent
   wrote    |-> [x \in Int, s \in Int |-> FALSE],   \* history: the shard has applied its part
   differed |-> [x \in Int |-> FALSE]]              \* history: a comparison has failed

IsCommitted(A, x) == A.wrote[x, Home(x)]

WithMachine(A, x, n, m) == [A EXCEPT !.machines[x, n] = m, !.started[x, n] = TRUE]

MayBegin(A, x) ==
  ~ A.started[x, 0] /\ Elements(Participants(x)) # {} /\ SlotIn(x, Home(x)).session <= A.opened[Home(x)]
AfterBegin(A, x) == WithMachine(A, x, 0, Begin(IdOf(x), Participants(x)))

MayRecoverIntent(A, x, n, shard) == n # 0 /\ A.started[x, 0]
AfterRecoverIntent(A, x, n, shard) == WithMachine(A, x, n, RecoverIntent(IdOf(x), shard))

MayRecoverRecord(A, x, n, list) ==
  /\ n # 0
  /\ \E record \in RecordsIn(A.stores[Home(x)]) :
       TransactionOf(record.id) = x /\ Elements(record.participants) = Elements(list)
AfterRecoverRecord(A, x, n, list) == WithMachine(A, x, n, RecoverRecord(IdOf(x), list))

MaySend(A, x, n, shard) == A.started[x, n] /\ shard \in Elements(Wanted(A.machines[x, n]))
AfterSend(A, x, n, shard) == [A EXCEPT !.sent[x, shard, A.machines[x, n].phase] = TRUE]

IsRefusal(A, x, n, event) == event.type = "refused" /\ A.machines[x, n].phase = "decide"

MayStep(A, x, n, event) ==
  LET phase == A.machines[x, n].phase
  IN /\ A.started[x, n]
     /\ \/ event.type \in Votes /\ (phase = "done" \/ A.said[x, event.shard, phase, event.type])
        \/ event.type \in {"refused", "timeout", "interrupt"}
     /\ IsRefusal(A, x, n, event) => ~ IsCommitted(A, x)
AfterStep(A, x, n, event) ==
  [A EXCEPT !.machines[x, n] = Step(@, event), !.sent[x, Home(x), "decide"] = (@ /\ ~ IsRefusal(A, x, n, event))]

\* A shard applies a request, at any log time.
Applied(A, x, s, type, time) ==
  Transact(A.stores[s], time, [type |-> type, id |-> IdOf(x), slot |-> SlotIn(x, s), swap |-> Part(x, s),
                               timeoutMs |-> Timeout, participants |-> Participants(x)])

Matches(A, x, s, time) ==
  LET kv == Advance(A.stores[s].kv, time) IN executeAt(kv.time, kv.ends, kv.data, Part(x, s)).response = TRUE

Prepares(A, x, s, type, time) ==
  type = "prepare" /\ ~ HasIntent(A.stores[s], x) /\ HasIntent(Applied(A, x, s, type, time).store, x)

Writes(A, x, s, type, time) ==
  \/ type = "decide" /\ ~ HasRecord(A.stores[s], x) /\ HasRecord(Applied(A, x, s, type, time).store, x)
  \/ type = "commit" /\ HasIntent(A.stores[s], x)

Delivered(A, x, s, type, time) ==
  LET voted == Applied(A, x, s, type, time)
  IN [A EXCEPT !.stores[s] = voted.store,
               !.said[x, s, type, voted.reply] = TRUE,
               !.prepared[x, s] = (@ \/ Prepares(A, x, s, type, time)),
               !.wrote[x, s] = (@ \/ Writes(A, x, s, type, time)),
               !.differed[x] = (@ \/ (type \in {"prepare", "decide"} /\ ~ Matches(A, x, s, time)))]

MayPrepare(A, x, shard, time) == A.sent[x, shard, "prepare"]
AfterPrepare(A, x, shard, time) == Delivered(A, x, shard, "prepare", time)

MayDecide(A, x, shard, time) == A.sent[x, shard, "decide"]
AfterDecide(A, x, shard, time) == Delivered(A, x, shard, "decide", time)

MaySettle(A, x, shard, time) == A.sent[x, shard, "settle"]
AfterSettle(A, x, shard, time) == Delivered(A, x, shard, "settle", time)

MayCommit(A, x, shard, time) == A.sent[x, shard, "commit"]
AfterCommit(A, x, shard, time) == Delivered(A, x, shard, "commit", time)

MayAbort(A, x, shard, time) == A.sent[x, shard, "abort"]
AfterAbort(A, x, shard, time) == Delivered(A, x, shard, "abort", time)

MayForget(A, x, shard, time) == A.sent[x, shard, "forget"]
AfterForget(A, x, shard, time) == Delivered(A, x, shard, "forget", time)

\* Any other entry gives a shard any data and any sessions. A session for transactions stays, expires or is new.
MayServe(A, shard, kv, opened) ==
  LET before == A.stores[shard].kv.sessions
  IN /\ opened >= A.opened[shard]
     /\ \A id \in DOMAIN kv.sessions : IsPooled(shard, id) =>
          IF id <= A.opened[shard]
          THEN /\ id \in DOMAIN before
               /\ kv.sessions[id].first = before[id].first /\ kv.sessions[id].replies = before[id].replies
          ELSE id <= opened /\ DOMAIN kv.sessions[id].replies = {}
AfterServe(A, shard, kv, opened) == [A EXCEPT !.stores[shard].kv = kv, !.opened[shard] = opened]

(* The invariant. *)

VoteOf(A, x, s) == voteIn(A.stores[s], SlotIn(x, s))

\* A closed slot stays closed, so no later copy of its request takes effect.
IsClosed(A, x, s) == SlotIn(x, s).session <= A.opened[s] /\ VoteOf(A, x, s) # "open"

IsDeciding(A, x) == A.machines[x, 0].phase \in {"prepare", "decide"} \/ A.sent[x, Home(x), "decide"]

\* The transaction has not committed, and never will.
IsAborted(A, x) == A.started[x, 0] /\ ~ IsCommitted(A, x) /\ (IsClosed(A, x, Home(x)) \/ ~ IsDeciding(A, x))
IsFinished(A, x) == IsCommitted(A, x) /\ \A s \in Int : TakesPart(x, s) => A.wrote[x, s]
IsOver(A, x) == IsAborted(A, x) \/ IsFinished(A, x)
IsPrepared(A, x) == \A s \in Int : TakesPart(x, s) => A.prepared[x, s]
IsPastPrepare(A, x) == A.started[x, 0] /\ A.machines[x, 0].phase # "prepare" /\ IsPrepared(A, x)

\* `Cast` drops a session's other votes. They are all below its new `first`, so their slots stay closed.
VotesAreBehind(A) ==
  \A s, id \in Int : id \in DOMAIN A.stores[s].kv.sessions /\ IsPooled(s, id) =>
    LET session == A.stores[s].kv.sessions[id]
    IN id <= A.opened[s] /\ \A seq \in Int : seq \in DOMAIN session.replies => seq <= session.first

VotesAreTrue(A) ==
  \A x, s \in Int : Uses(x, s) =>
    LET vote == VoteOf(A, x, s)
    IN /\ vote = "yes" => IF s = Home(x) THEN IsCommitted(A, x) ELSE A.prepared[x, s]
       /\ vote = "no" => A.differed[x]
       /\ vote \in {"no", "fenced"} /\ s = Home(x) => ~ IsCommitted(A, x)

IntentsAreParts(A) ==
  \A s \in Int : \A intent \in IntentsIn(A.stores[s]) :
    LET x == TransactionOf(intent.id)
    IN /\ intent.id = IdOf(x) /\ A.prepared[x, s] /\ ~ A.wrote[x, s]
       /\ intent.to = Part(x, s).to /\ intent.lives = livesOf(Part(x, s))

IntentsLockTheirKeys(A) ==
  \A s \in Int : \A intent \in IntentsIn(A.stores[s]) :
    {pair[1] : pair \in intent.held} = keysOf(Part(TransactionOf(intent.id), s))

OneIntentPerKey(A) ==
  \A s \in Int : \A a, b \in IntentsIn(A.stores[s]) : \A p \in a.held, q \in b.held : p[1] = q[1] => a.id = b.id

OwnersAreIndexed(A) ==
  \A s \in Int : \A intent \in IntentsIn(A.stores[s]) : \A pair \in intent.held : HasIndex =>
    LET owners == A.stores[s].ledger.owners IN pair[1] \in DOMAIN owners /\ owners[pair[1]] = intent.id

RecordsAreTrue(A) ==
  \A s \in Int : \A record \in RecordsIn(A.stores[s]) :
    LET x == TransactionOf(record.id)
    IN /\ record.id = IdOf(x) /\ s = Home(x) /\ IsCommitted(A, x)
       /\ \A other \in Int : TakesPart(x, other) => other \in Elements(record.participants)

PreparedOnce(A) == \A x, s \in Int : A.prepared[x, s] => TakesPart(x, s) /\ IsClosed(A, x, s)

CommittedOnce(A) ==
  \A x \in Int : IsCommitted(A, x) => IsPastPrepare(A, x) /\ IsClosed(A, x, Home(x))

WritesFollowCommit(A) == \A x, s \in Int : A.wrote[x, s] => IsCommitted(A, x) /\ Uses(x, s)

IntentsStay(A) == \A x, s \in Int : A.prepared[x, s] => HasIntent(A.stores[s], x) \/ A.wrote[x, s] \/ IsAborted(A, x)

RecordsStay(A) == \A x \in Int : IsCommitted(A, x) => HasRecord(A.stores[Home(x)], x) \/ IsFinished(A, x)

RequestsAreDue(A) ==
  \A x, s \in Int :
    /\ A.sent[x, s, "prepare"] => TakesPart(x, s)
    /\ A.sent[x, s, "decide"] => s = Home(x) /\ IsPastPrepare(A, x)
    /\ A.sent[x, s, "settle"] => s = Home(x) /\ A.started[x, 0]
    /\ A.sent[x, s, "commit"] => IsCommitted(A, x)
    /\ A.sent[x, s, "abort"] => IsOver(A, x)
    /\ A.sent[x, s, "forget"] => IsFinished(A, x)

RepliesAreTrue(A) ==
  \A x, s \in Int :
    /\ A.said[x, s, "prepare", "yes"] => A.prepared[x, s]
    /\ \A type \in {"prepare", "decide", "settle"} : A.said[x, s, type, "no"] => A.differed[x]
    /\ \A type \in {"decide", "settle"} :
         /\ A.said[x, s, type, "yes"] => IsCommitted(A, x)
         /\ \A vote \in {"no", "fenced"} : A.said[x, s, type, vote] => IsAborted(A, x)
    /\ A.said[x, s, "settle", "unknown"] => IsOver(A, x)
    /\ A.said[x, s, "commit", "yes"] /\ TakesPart(x, s) => A.wrote[x, s]

PhasesAreDue(A) ==
  \A x, n \in Int : A.started[x, n] =>
    LET m == A.machines[x, n]
    IN /\ m.id = IdOf(x) /\ m.phase \in Phases
       /\ A.started[x, 0] /\ SlotIn(x, Home(x)).session <= A.opened[Home(x)]
       /\ m.phase \in {"prepare", "decide"} => n = 0
       /\ m.phase = "prepare" => Elements(m.remaining) # {}
       /\ m.phase = "decide" => IsPrepared(A, x)
       /\ m.phase = "commit" => IsCommitted(A, x)
       /\ m.phase = "abort" => IsOver(A, x)
       /\ m.phase = "forget" => IsFinished(A, x)

OnlyDueShardsRemain(A) ==
  \A x, n \in Int : A.started[x, n] =>
    LET m == A.machines[x, n]
    IN \A s \in Elements(m.remaining) :
         /\ m.phase = "prepare" => TakesPart(x, s)
         /\ m.phase \in {"decide", "settle"} => s = Home(x)

NoShardIsMissed(A) ==
  \A x, n, s \in Int : A.started[x, n] /\ TakesPart(x, s) =>
    LET m == A.machines[x, n]
    IN /\ m.phase = "prepare" => A.prepared[x, s] \/ s \in Elements(m.remaining)
       /\ m.phase \in {"prepare", "decide", "settle"} /\ m.knowsAll => s \in Elements(m.participants)
       /\ m.phase = "commit" /\ m.knowsAll => A.wrote[x, s] \/ s \in Elements(m.remaining)

OutcomesAreTrue(A) ==
  \A x, n \in Int : A.started[x, n] =>
    LET outcome == A.machines[x, n].outcome
    IN /\ outcome = "committed" => IsCommitted(A, x)
       /\ outcome \in {"mismatch", "aborted"} => IsAborted(A, x)
       /\ outcome = "mismatch" => A.differed[x]

Invariant(A) ==
  /\ VotesAreBehind(A) /\ VotesAreTrue(A) /\ IntentsAreParts(A) /\ IntentsLockTheirKeys(A) /\ OneIntentPerKey(A)
  /\ OwnersAreIndexed(A) /\ RecordsAreTrue(A) /\ PreparedOnce(A) /\ CommittedOnce(A) /\ WritesFollowCommit(A)
  /\ IntentsStay(A) /\ RecordsStay(A) /\ RequestsAreDue(A) /\ RepliesAreTrue(A)
  /\ PhasesAreDue(A) /\ OnlyDueShardsRemain(A) /\ NoShardIsMissed(A) /\ OutcomesAreTrue(A)

(* The theorem, of every state. *)

\* Only a committed transaction writes. Each of its shards has applied its part, or still has the intent.
AllOrNothing(A) ==
  \A x, s \in Int :
    /\ A.wrote[x, s] => IsCommitted(A, x)
    /\ IsCommitted(A, x) /\ TakesPart(x, s) => A.wrote[x, s] \/ HasIntent(A.stores[s], x)

\* An outcome never changes (TrueOfStep), so "no effect" holds in all later states too.
TellsTruth(A) ==
  \A x, s \in Int : A.started[x, 0] =>
    LET outcome == A.machines[x, 0].outcome
    IN /\ outcome = "committed" => IsCommitted(A, x)
       /\ outcome \in {"mismatch", "aborted"} => ~ A.wrote[x, s]
       /\ outcome = "mismatch" => A.differed[x]

Goals(A) == AllOrNothing(A) /\ TellsTruth(A) /\ IntentsLockTheirKeys(A) /\ OneIntentPerKey(A)

(* The theorem, of every step. *)

TrueOfStep(A, x, n, event) ==
  LET m == A.machines[x, n] IN m.outcome # "pending" => Step(m, event).outcome = m.outcome

\* A request applies the transaction's part, once and not under another's lock, or it only lets time pass.
WritesOnce(A, x, s, type, time) ==
  LET before == Advance(A.stores[s].kv, time).data
      after == Applied(A, x, s, type, time).store.kv.data
  IN IF Writes(A, x, s, type, time)
     THEN /\ ~ A.wrote[x, s]
          /\ after = Changed(before, Part(x, s).to, livesOf(Part(x, s)))
          /\ \A intent \in IntentsIn(A.stores[s]) : \A pair \in intent.held :
               pair[1] \in keysOf(Part(x, s)) => intent.id = IdOf(x)
     ELSE after = before

TrueOfPrepare(A, x, shard, time) ==
  WritesOnce(A, x, shard, "prepare", time) /\ (Prepares(A, x, shard, "prepare", time) => Matches(A, x, shard, time))
TrueOfDecide(A, x, shard, time) ==
  WritesOnce(A, x, shard, "decide", time) /\ (Writes(A, x, shard, "decide", time) => Matches(A, x, shard, time))
TrueOfSettle(A, x, shard, time) == WritesOnce(A, x, shard, "settle", time)
TrueOfCommit(A, x, shard, time) == WritesOnce(A, x, shard, "commit", time)
TrueOfAbort(A, x, shard, time) == WritesOnce(A, x, shard, "abort", time)
TrueOfForget(A, x, shard, time) == WritesOnce(A, x, shard, "forget", time)

(* Why it holds. The home's slot is used once: by `decide`, which commits or *)
(* finds a mismatch, or by `settle`, which fences. A slot that is closed     *)
(* stays closed, also if its session moves on or expires. So the decision is *)
(* final. `decide` is sent only when every participant has an intent, and    *)
(* `abort` only when the transaction can no longer commit, or has no intent  *)
(* left. The home may lose its vote with the session, but it keeps the       *)
(* record until every participant has written. A home that knows nothing     *)
(* therefore has no committed transaction with an intent left to abort.      *)
=============================================================================
