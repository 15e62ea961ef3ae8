-------------------------------- MODULE Epochs --------------------------------
(* Session ids and fencing tokens through restores: also of one backup      *)
(* twice, and of an older backup after a newer one. Each step is an entry   *)
(* or a read of one log. The old cluster has stopped before the restored    *)
(* one reads the clock. Twin of src/kv/Epochs.ts and src/shards/Epochs.ts,  *)
(* which have the rules, and of check/models/shards/Epochs.ts, which has the steps. *)
EXTENDS Integers, Sequences

CONSTANTS Sharded,  \* whether the state is a shard, which counts its sessions itself
          Budgets   \* what may happen: [opens, takes, asks, backups, restores]

Max(a, b) == IF a > b THEN a ELSE b

numbersPerMs == 100

\* No cluster issues more numbers than its lifetime allows, and each one lives for a millisecond.
ASSUME Budgets.opens + Budgets.takes + Budgets.asks + Budgets.restores < numbersPerMs

(* The rules. A state has one lock. Its keys hold tokens, and 0 stands for an absent key. *)

InitState ==
  [count  |-> 0,  \* the index of the latest entry that counts, or the sessions that a shard has opened
   epoch  |-> 0,
   offset |-> 0,
   keys   |-> [lock |-> 0, greatest |-> 0, owner |-> 0]]

\* Epoch.Clock
epochAt(unixMs) == unixMs * numbersPerMs

\* Epoch.Sessions
sessionIdAt(kv, index) == index + kv.offset

BeginEpoch(kv, index, proposed) ==
  LET epoch == Max(proposed, sessionIdAt(kv, index))
  IN [kv EXCEPT !.epoch = epoch, !.offset = epoch - index]

\* Epoch.Shards
BeginShardEpoch(content, proposed) ==
  LET opened == Max(content.count, proposed)
  IN [BeginEpoch(content, opened, opened) EXCEPT !.count = opened]

\* Epoch.Tokens
tokenFloor(greatest, epoch) == Max(greatest, epoch)

\* Epoch.Checked
isCurrent(token, epoch) == token > epoch

\* A swap has the values that some keys must have, and those that some keys get.
TakeAbove(greatest, epoch) ==
  LET token == tokenFloor(greatest, epoch) + 1
  IN [from |-> [lock |-> 0, greatest |-> greatest], to |-> [lock |-> token, greatest |-> token]]

\* Epoch.Reissue
Claims(greatest, epoch) ==
  LET token == tokenFloor(greatest, epoch) + 1
      takeIf(from) == [from |-> from, to |-> [lock |-> token, greatest |-> token, owner |-> token], token |-> token]
      take == takeIf([lock |-> 0, greatest |-> greatest])
      keep == [from |-> [lock |-> greatest, owner |-> greatest], to |-> <<>>, token |-> greatest]
  IN IF greatest = 0 THEN <<take>> ELSE <<IF isCurrent(greatest, epoch) THEN keep ELSE takeIf(keep.from), take>>

\* What arrives of a migrating shard (Epoch.Travels).
Migrated(content) == content

(* One client of the library, and one that asks for the lock by its name. Both outlive the restores. *)

VARIABLES state,
          backups,  \* a sequence of states
          now,      \* the wall clock
          seen,     \* <<greatest, epoch>>, as the library has read them to take the lock
          taken,    \* the token by which it has taken the lock, until it has checked the epoch again; else 0
          issued,   \* by kind: the numbers that clients were told by the present cluster
          ceiling,  \* by kind: the greatest number that an earlier cluster has told anybody
          repeated, \* whether the present cluster has issued a number twice
          left
vars == <<state, backups, now, seen, taken, issued, ceiling, repeated, left>>

NothingIssued == [session |-> {}, token |-> {}]

Init ==
  /\ state = InitState /\ backups = <<>> /\ now = 0 /\ seen = <<>> /\ taken = 0 /\ left = Budgets
  /\ issued = NothingIssued /\ ceiling = [session |-> 0, token |-> 0] /\ repeated = FALSE

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Tell(kind, n) == issued' = [issued EXCEPT ![kind] = @ \cup {n}]
Issue(kind, n) == Tell(kind, n) /\ repeated' = (repeated \/ n \in issued[kind])

succeeds(swap) == \A key \in DOMAIN swap.from : state.keys[key] = swap.from[key]
after(swap) == [state EXCEPT !.keys = [key \in DOMAIN @ |-> IF key \in DOMAIN swap.to THEN swap.to[key] ELSE @[key]]]

OpenAction(c) ==
  /\ Spend("opens")
  /\ state' = [state EXCEPT !.count = @ + 1]
  /\ Issue("session", sessionIdAt(state, state.count + 1))
  /\ UNCHANGED <<backups, now, seen, taken, ceiling>>

ReadAction(c) ==
  /\ seen = <<>> /\ taken = 0
  /\ seen' = <<state.keys.greatest, state.epoch>>
  /\ UNCHANGED <<state, backups, now, taken, issued, ceiling, repeated, left>>

TakeAction(c) ==
  /\ seen # <<>> /\ Spend("takes") /\ seen' = <<>>
  /\ LET swap == TakeAbove(seen[1], seen[2])
     IN IF succeeds(swap) THEN state' = after(swap) /\ taken' = swap.to.lock ELSE UNCHANGED <<state, taken>>
  /\ UNCHANGED <<backups, now, issued, ceiling, repeated>>

\* The library reads the epoch again, and hands out the token or drops it.
CheckAction(c) ==
  /\ taken > 0 /\ taken' = 0
  /\ IF isCurrent(taken, state.epoch) THEN Issue("token", taken) ELSE UNCHANGED <<issued, repeated>>
  /\ UNCHANGED <<state, backups, now, seen, ceiling, left>>

\* LOCKSTEP.LOCK. An owner that keeps its lock is told the same token again.
AskAction(c) ==
  /\ Spend("asks")
  /\ LET claims == SelectSeq(Claims(state.keys.greatest, state.epoch), succeeds)
     IN IF claims = <<>> THEN UNCHANGED <<state, issued, repeated>>
        ELSE /\ state' = after(claims[1])
             /\ IF state' = state THEN Tell("token", claims[1].token) /\ UNCHANGED repeated
                ELSE Issue("token", claims[1].token)
  /\ UNCHANGED <<backups, now, seen, taken, ceiling>>

\* The lock expires, or is released.
FreeAction(c) ==
  /\ state.keys.lock > 0
  /\ state' = [state EXCEPT !.keys.lock = 0, !.keys.owner = 0]
  /\ UNCHANGED <<backups, now, seen, taken, issued, ceiling, repeated, left>>

BackupAction(c) ==
  /\ Spend("backups")
  /\ backups' = Append(backups, state)
  /\ UNCHANGED <<state, now, seen, taken, issued, ceiling, repeated>>

MigrateAction(c) ==
  /\ Sharded
  /\ state' = Migrated(state)
  /\ UNCHANGED <<backups, now, seen, taken, issued, ceiling, repeated, left>>

RestoreAction(n) ==
  /\ n \in DOMAIN backups /\ Spend("restores") /\ now' = now + 1
  /\ LET backup == backups[n]
         index == backup.count + 1
     IN state' = IF Sharded THEN BeginShardEpoch(backup, epochAt(now'))
                 ELSE [BeginEpoch(backup, index, epochAt(now')) EXCEPT !.count = index]
  /\ ceiling' = [kind \in DOMAIN ceiling |->
                   LET all == issued[kind] \cup {ceiling[kind]} IN CHOOSE top \in all : \A other \in all : other <= top]
  /\ issued' = NothingIssued
  /\ UNCHANGED <<backups, seen, taken, repeated>>

(* What must hold. *)

\* No session id or token is issued twice, and each one is greater than all that earlier clusters have issued.
NeverAgain == ~ repeated /\ \A kind \in DOMAIN issued : \A n \in issued[kind] : n > ceiling[kind]

=============================================================================
