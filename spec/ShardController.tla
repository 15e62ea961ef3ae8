-------------------------- MODULE ShardController ---------------------------
(* Concurrent admin requests, each a task of Controller, against one        *)
(* linearizable store. Twin of check/models/shards/ShardController.ts.             *)
EXTENDS Controller

CONSTANTS Admin,    \* ids, as strings
          Wish,     \* what each may ask for (`change`)
          Changes   \* how many requests they make together

VARIABLES configs,  \* those written, by number from 1
          admins,   \* [Admin -> admin record]
          left,     \* what may still happen: [changes]
          ghost     \* proof only: who asked for each configuration: [admin, number]
vars == <<configs, admins, left, ghost>>

InitAdmin ==
  [number |-> 0,      \* how many requests it has made
   task   |-> Nil,    \* its current request; Nil: none
   since  |-> 0]      \* proof only: how many configurations there were when that request began

latest == IF configs = <<>> THEN InitConfig ELSE configs[Len(configs)]

\* Administrator a makes a request, at a server whose cache of configurations is empty or up to date.
WishAction(a) ==
  /\ left.changes > 0
  /\ admins[a].task = Nil
  /\ \E wish \in Wish \cup {Nil}, known \in {InitConfig, latest} :
       admins' = [admins EXCEPT ![a] = [number |-> @.number + 1, task |-> Begin(wish, known), since |-> Len(configs)]]
  /\ left' = [left EXCEPT !.changes = @ - 1]
  /\ UNCHANGED <<configs, ghost>>

wanted(a) == IF admins[a].task = Nil THEN {} ELSE Wanted(admins[a].task)

Report(a, event) == admins' = [admins EXCEPT ![a].task = Step(@, event)] /\ UNCHANGED left

\* The store executes the wanted operation. The session makes that happen once, however often the client retries.
Execute(a, eventOf(_)) ==
  \E operation \in wanted(a) :
    LET result == execute(Append(configs, Nil), operation)
    IN /\ configs' = SelectSeq(result.data, LAMBDA config : config # Nil)
       /\ ghost' = IF Len(configs') = Len(configs) THEN ghost
                   ELSE Append(ghost, [admin |-> a, number |-> admins[a].number])
       /\ Report(a, eventOf(result.response))

ReplyAction(a) == Execute(a, LAMBDA response : [type |-> "reply", response |-> response])

\* The reply is lost. An operation that takes effect after its timeout needs no action: its task has ended by then.
LoseReplyAction(a) == Execute(a, LAMBDA response : [type |-> "timeout"])

\* The operation never takes effect, and the client may or may not know that.
LoseRequestAction(a) ==
  /\ wanted(a) # {}
  /\ \E type \in {"failure", "timeout"} : Report(a, [type |-> type])
  /\ UNCHANGED <<configs, ghost>>

\* The administrator gets the outcome.
ReturnAction(a) ==
  /\ admins[a].task # Nil /\ wanted(a) = {}
  /\ admins' = [admins EXCEPT ![a] = [InitAdmin EXCEPT !.number = admins[a].number]]
  /\ UNCHANGED <<configs, left, ghost>>

Init ==
  /\ configs = <<>>
  /\ admins = [a \in Admin |-> InitAdmin]
  /\ left = [changes |-> Changes]
  /\ ghost = <<>>

Next ==
  \E a \in Admin :
    \/ WishAction(a)
    \/ ReplyAction(a)
    \/ LoseReplyAction(a)
    \/ LoseRequestAction(a)
    \/ ReturnAction(a)

Spec == Init /\ [][Next]_vars

(* What must hold. *)

Moves(one, other) == Cardinality({s \in Shard : one[s] # other[s]})

IsEven(holder, groups) == \A g, h \in groups : sizeOf(holder, g) - sizeOf(holder, h) <= 1

NumberedInOrder == \A n \in DOMAIN configs : configs[n].num = n

\* No shard is to be at a group that takes no part, unless none does.
NoDeadHolder == \A n \in DOMAIN configs : configs[n].groups # {} => \A s \in Shard : configs[n].holder[s] \in configs[n].groups

\* Once groups have joined or left, the shards are spread evenly, and no even assignment would have taken fewer moves.
EvenWithFewestMoves ==
  LET before == IF Len(configs) = 1 THEN InitConfig ELSE configs[Len(configs) - 1]
  IN latest.groups = {} \/ latest.groups = before.groups \/
       /\ IsEven(latest.holder, latest.groups)
       /\ \A holder \in [Shard -> latest.groups] :
            IsEven(holder, latest.groups) => Moves(before.holder, holder) >= Moves(before.holder, latest.holder)

\* A change is made once.
OnceEach == \A m, n \in DOMAIN ghost : ghost[m] = ghost[n] => m = n

\* A change that is reported as done wrote the reported configuration. One that is refused or not done wrote none.
OutcomesAreTrue ==
  \A a \in {b \in Admin : admins[b].task # Nil} :
    LET task == admins[a].task
        wrote == {configs[n] : n \in {m \in DOMAIN ghost : ghost[m] = [admin |-> a, number |-> admins[a].number]}}
    IN /\ task.phase = "done" /\ task.wish # Nil => wrote = {task.known}
       /\ task.phase \in {"refused", "notDone"} => wrote = {}

\* Real time: no outcome rests on a configuration that had a successor when the request began.
OutcomesAreFresh ==
  \A a \in {b \in Admin : admins[b].task # Nil} :
    admins[a].task.phase \in {"done", "refused"} => admins[a].task.known.num >= admins[a].since

(* Refinement: a log of configurations that only grows, so none ever changes. *)

Log == INSTANCE ReplicatedLog WITH log <- configs, learnt <- <<>>

RefinesReplicatedLog == [][Log!IsPrefix(configs, configs')]_configs
=============================================================================
