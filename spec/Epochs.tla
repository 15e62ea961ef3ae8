-------------------------------- MODULE Epochs --------------------------------
(* Session ids and fencing tokens through restores: also of one backup      *)
(* twice, and of an older backup after a newer one. Each step is an entry   *)
(* or a read of one log. The old cluster has stopped before the restored    *)
(* one reads the clock. The rules are those of EpochRules, ShardEpochs and  *)
(* LockRules. Twin of check/models/shards/Epochs.ts.                        *)
(* Abstract on purpose: a state keeps only its numbers. Each step builds a  *)
(* store from them, applies a rule, and reads the numbers back.             *)
EXTENDS Integers, Sequences, TLC

CONSTANTS Nil,
          Sharded,  \* whether the state is a shard, which counts its sessions itself
          Budgets   \* what may happen: [opens, takes, asks, flushes, backups, restores]

Key == {"lock", "token", "owner", "epoch_"}
Store == INSTANCE ShardEpochs WITH LockOf <- [key \in Key |-> key], Shards <- 1
Lock == INSTANCE LockRules WITH Lease <- 1

\* No cluster issues more numbers than its lifetime allows, and each one lives for a millisecond.
ASSUME Budgets.opens + Budgets.takes + Budgets.asks + Budgets.restores < Store!numbersPerMs

(* A state has one lock. Its keys hold tokens or a ticket, and 0 stands for an absent key. *)

InitState ==
  [count  |-> 0,  \* the index of the latest entry that counts, or the sessions that a shard has opened
   epoch  |-> 0,
   offset |-> 0,
   keys   |-> [lock |-> 0, greatest |-> 0, owner |-> 0]]

stored(token) == IF token = 0 THEN Nil ELSE token

kvOf(x) ==
  [Store!InitKV EXCEPT !.restored = [epoch |-> x.epoch, offset |-> x.offset],
                       !.data["lock"] = stored(x.keys.lock), !.data["token"] = stored(x.keys.greatest),
                       !.data["owner"] = IF x.keys.owner = 0 THEN Nil ELSE <<x.keys.owner, "owner">>]

contentOf(x) == [opened |-> x.count, kv |-> kvOf(x)]

stateOf(content) ==
  LET data == content.kv.data
      tokenAt(key) == IF data[key] = Nil THEN 0 ELSE data[key]
  IN [count |-> content.opened, epoch |-> content.kv.restored.epoch, offset |-> content.kv.restored.offset,
      keys |-> [lock |-> tokenAt("lock"), greatest |-> tokenAt("token"), owner |-> IF data["owner"] = Nil THEN 0 ELSE data["owner"][1]]]

(* One client of the library, and one that asks for the lock by its name. Both outlive the restores. *)

VARIABLES state,
          backups,  \* a sequence of states
          now,      \* the wall clock
          seen,     \* <<greatest>>, as the library has read it to take the lock
          drawn,    \* the number that it has drawn; else 0
          taken,    \* the token by which it has taken the lock, until it has checked the epoch again; else 0
          issued,   \* by kind: the numbers that clients were told by the present cluster
          ceiling,  \* by kind: the greatest number that an earlier cluster has told anybody
          repeated, \* whether the present cluster has issued a number twice
          left
vars == <<state, backups, now, seen, drawn, taken, issued, ceiling, repeated, left>>

NothingIssued == [session |-> {}, token |-> {}]

Init ==
  /\ state = InitState /\ backups = <<>> /\ now = 0 /\ seen = <<>> /\ drawn = 0 /\ taken = 0 /\ left = Budgets
  /\ issued = NothingIssued /\ ceiling = [session |-> 0, token |-> 0] /\ repeated = FALSE

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Tell(kind, n) == issued' = [issued EXCEPT ![kind] = @ \cup {n}]
Issue(kind, n) == Tell(kind, n) /\ repeated' = (repeated \/ n \in issued[kind])

succeeds(x, swap) == Store!execute(kvOf(x).data, swap).response
after(x, operation) == stateOf([contentOf(x) EXCEPT !.kv.data = Store!execute(@, operation).data])

\* The state after an entry that opens a session, and that session's id.
opened(x) ==
  LET entry == [shard |-> 1, time |-> 0, request |-> [type |-> "open", timeout |-> 1]]
      group == [Store!InitGroup EXCEPT !.config = [num |-> 1, groups |-> {1}, holder |-> <<1>>], !.shards = <<contentOf(x)>>]
      served == Store!Serve(group, 1, entry)
      done == Store!apply(kvOf(x), x.count + 1, entry)
  IN [state |-> stateOf(IF Sharded THEN served.group.shards[1] ELSE [opened |-> x.count + 1, kv |-> done.kv]),
      session |-> (IF Sharded THEN CHOOSE reply \in served.says : TRUE ELSE done.reply).session]

\* The epoch, as a `get` in the log returns it.
readEpoch ==
  LET command == [session |-> 1, seq |-> 1, first |-> 1, operation |-> [op |-> "get", key |-> "epoch_"]]
      text == Store!Execute(Store!OpenSession(kvOf(state), 1, 1).kv, command).reply.response
  IN IF text = Nil THEN 0 ELSE CHOOSE n \in 1..9999 : ToString(n) = text

ticket == Lock!ticketOf(1)

OpenAction(c) ==
  /\ Spend("opens")
  /\ state' = opened(state).state /\ Issue("session", opened(state).session)
  /\ UNCHANGED <<backups, now, seen, drawn, taken, ceiling>>

\* The library reads the greatest token of a free lock, and holds the lock with a ticket if it needs one.
ReadAction(c) ==
  /\ seen = <<>> /\ taken = 0 /\ state.keys.lock = 0 /\ Spend("takes")
  /\ seen' = <<state.keys.greatest>>
  /\ state' = IF Lock!needsTicket(Nil, stored(state.keys.greatest)) THEN after(state, Lock!Hold(ticket)) ELSE state
  /\ UNCHANGED <<backups, now, drawn, taken, issued, ceiling, repeated>>

DrawAction(c) ==
  /\ seen # <<>> /\ drawn = 0
  /\ state' = opened(state).state /\ drawn' = Lock!drawnFrom(opened(state).session)
  /\ UNCHANGED <<backups, now, seen, taken, issued, ceiling, repeated, left>>

TakeAction(c) ==
  /\ drawn > 0 /\ seen' = <<>> /\ drawn' = 0
  /\ LET greatest == stored(seen[1])
         token == Lock!tokenFor(drawn, greatest)
         swap == Lock!Take(IF Lock!needsTicket(Nil, greatest) THEN ticket ELSE Nil, greatest, token, "token")
     IN state' = after(state, swap) /\ taken' = IF succeeds(state, swap) THEN token ELSE 0
  /\ UNCHANGED <<backups, now, issued, ceiling, repeated, left>>

\* The library reads the epoch, and hands out the token or drops it.
CheckAction(c) ==
  /\ taken > 0 /\ taken' = 0
  /\ IF Lock!isCurrent(taken, readEpoch) THEN Issue("token", taken) ELSE UNCHANGED <<issued, repeated>>
  /\ UNCHANGED <<state, backups, now, seen, drawn, ceiling, left>>

\* LOCKSTEP.LOCK, as one step, because no server outlives a restore. An owner that keeps its lock is told the same token again.
AskAction(c) ==
  /\ state.keys.lock \in {0, state.keys.owner} /\ Spend("asks")
  /\ ~ Lock!isForeign(stored(state.keys.greatest), opened(state).session)
  /\ LET held == stored(state.keys.lock)
         greatest == stored(state.keys.greatest)
         token == Lock!tokenFor(Lock!drawnFrom(opened(state).session), greatest)
     IN IF held # Nil /\ Lock!isValid(held, FALSE, greatest) /\ Lock!isCurrent(held, readEpoch)
        THEN Tell("token", held) /\ UNCHANGED <<state, repeated>>
        ELSE state' = after(opened(state).state, Lock!Owned("owner", token, Lock!Take(held, greatest, token, "token"))) /\ Issue("token", token)
  /\ UNCHANGED <<backups, now, seen, drawn, taken, ceiling>>

\* The lock expires, or is released.
FreeAction(c) ==
  /\ state.keys.lock # 0
  /\ state' = [state EXCEPT !.keys.lock = 0, !.keys.owner = 0]
  /\ UNCHANGED <<backups, now, seen, drawn, taken, issued, ceiling, repeated, left>>

FlushAction(c) ==
  /\ Spend("flushes")
  /\ state' = after(state, [op |-> "clear"])
  /\ UNCHANGED <<backups, now, seen, drawn, taken, issued, ceiling, repeated>>

BackupAction(c) ==
  /\ Spend("backups")
  /\ backups' = Append(backups, state)
  /\ UNCHANGED <<state, now, seen, drawn, taken, issued, ceiling, repeated>>

MigrateAction(c) ==
  /\ Sharded
  /\ state' = stateOf(Store!joined(Store!InitShard, Store!changed(Store!InitShard, contentOf(state))))
  /\ UNCHANGED <<backups, now, seen, drawn, taken, issued, ceiling, repeated, left>>

RestoreAction(n) ==
  /\ n \in DOMAIN backups /\ Spend("restores") /\ now' = now + 1
  /\ LET backup == backups[n]
         index == backup.count + 1
         epoch == Store!epochAt(now + 1)
     IN state' = stateOf(IF Sharded THEN Store!Restored(Store!BeginShardEpoch(contentOf(backup), epoch))
                         ELSE [opened |-> index, kv |-> Store!BeginEpoch(kvOf(backup), index, epoch)])
  /\ ceiling' = [kind \in DOMAIN ceiling |->
                   LET all == issued[kind] \cup {ceiling[kind]} IN CHOOSE top \in all : \A other \in all : other <= top]
  /\ issued' = NothingIssued
  /\ UNCHANGED <<backups, seen, drawn, taken, repeated>>

(* What must hold. *)

\* No session id or token is issued twice, and each one is greater than all that earlier clusters have issued.
NeverAgain == ~ repeated /\ \A kind \in DOMAIN issued : \A n \in issued[kind] : n > ceiling[kind]

\* No lock is refused because of a token that it has stored itself.
NoTokenIsForeign == ~ Lock!isForeign(stored(state.keys.greatest), opened(state).session)

=============================================================================
