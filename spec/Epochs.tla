-------------------------------- MODULE Epochs --------------------------------
(* Session ids and fencing tokens through retries, expiry, deletes,         *)
(* migrations and restores: also of one backup twice, and of an older       *)
(* backup after a newer one. Each request is an entry for `apply`, or for   *)
(* `Serve` in a shard. The old cluster has stopped before the restored one  *)
(* reads the clock. Twin of check/models/shards/Epochs.ts.                  *)
EXTENDS Integers, Sequences, TLC

CONSTANTS Nil,
          Sharded,      \* whether the state is a shard, which has its own counter
          Unconverted,  \* whether an earlier version began that shard, so that it has no ledger
          Budgets       \* what may happen: [opens, takes, retries, others, backups, restores]

Key == {"lock", "epoch_"}
Store == INSTANCE ShardEpochs WITH LockOf <- [key \in Key |-> key], Shards <- 1

\* No cluster issues more numbers than its lifetime allows, and each one lives for a millisecond.
ASSUME Budgets.opens + 2 * Budgets.takes + Budgets.retries + 2 * Budgets.others + Budgets.restores < Store!numbersPerMs

(* One lock, and one client that outlives the restores. *)

VARIABLES state,    \* a shard's content. Without shards, `opened` is the index of the latest entry.
          backups,  \* a sequence of states
          now,      \* the wall clock
          session,  \* the client's latest; 0: it has none
          asked,    \* its latest `lock` command, or Nil
          heard,    \* the present cluster's latest reply to that command, or Nil
          granted,  \* the tokens that any cluster has given to that command
          issued,   \* by kind: the numbers that the present cluster has issued. A token counts by its number.
          ceiling,  \* by kind: the greatest number that an earlier cluster has issued
          repeated, \* whether the present cluster has issued a number twice
          left
vars == <<state, backups, now, session, asked, heard, granted, issued, ceiling, repeated, left>>

NothingIssued == [session |-> {}, token |-> {}]

Init ==
  /\ state = IF Sharded /\ ~ Unconverted THEN [ledger |-> Store!EmptyLedger] @@ Store!InitShard ELSE Store!InitShard
  /\ backups = <<>> /\ now = 0 /\ session = 0 /\ asked = Nil /\ heard = Nil /\ granted = {} /\ left = Budgets
  /\ issued = NothingIssued /\ ceiling = [session |-> 0, token |-> 0] /\ repeated = FALSE

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]

Issue(kind, numbers) ==
  /\ issued' = [issued EXCEPT ![kind] = @ \cup numbers]
  /\ repeated' = (repeated \/ numbers \cap issued[kind] # {})

\* The state after the request's entry, and the reply. Log time advances by `elapsed`.
logged(x, request, elapsed) ==
  LET entry == [shard |-> 1, time |-> x.kv.time + elapsed, request |-> request]
      group == [Store!InitGroup EXCEPT !.config = [num |-> 1, groups |-> {1}, holder |-> <<1>>], !.shards = <<x>>]
      served == Store!Serve(group, 1, entry)
      done == Store!apply(x.kv, x.opened + 1, entry)
  IN IF Sharded THEN [state |-> served.group.shards[1], reply |-> CHOOSE reply \in served.says : TRUE]
     ELSE [state |-> [opened |-> x.opened + 1, kv |-> done.kv], reply |-> done.reply]

opened == logged(state, [type |-> "open", timeout |-> 1000], 0)
commandOf(id, seq, operation) == [type |-> "command", session |-> id, seq |-> seq, first |-> seq, operation |-> operation]

OpenAction(c) ==
  /\ Spend("opens")
  /\ state' = opened.state /\ session' = opened.reply.session /\ Issue("session", {session'})
  /\ UNCHANGED <<backups, now, asked, heard, granted, ceiling>>

\* A token in the reply is issued, unless this command already had it.
Send(command, had) ==
  LET done == logged(state, command, 0)
      tokens == IF done.reply.status # "OK" \/ done.reply.response = Nil THEN {}
                ELSE {CHOOSE n \in 0..9999 : Store!tokenFor(n) = done.reply.response}
  IN /\ state' = done.state /\ asked' = command /\ heard' = done.reply /\ granted' = had \cup tokens
     /\ Issue("token", tokens \ had)
     /\ UNCHANGED <<backups, now, session, ceiling>>

TakeAction(c) ==
  /\ session > 0 /\ Spend("takes")
  /\ Send(commandOf(session, IF asked = Nil THEN 1 ELSE asked.seq + 1, [op |-> "lock", key |-> "lock", lease |-> 1]), {})

RetryAction(c) == asked # Nil /\ Spend("retries") /\ Send(asked, granted)

Change(after) == state' = after /\ UNCHANGED <<backups, now, session, asked, heard, granted, issued, ceiling, repeated>>

\* A command of session 0 only advances log time.
ExpireAction(c) ==
  /\ state.kv.data["lock"] # Nil /\ UNCHANGED left
  /\ Change(logged(state, commandOf(0, 1, [op |-> "get", key |-> "lock"]), 2).state)

\* Another client opens a session, and sends one operation.
Remove(operation) ==
  /\ state.kv.data["lock"] # Nil /\ Spend("others")
  /\ Change(logged(opened.state, commandOf(opened.reply.session, 1, operation), 0).state)

DeleteAction(c) == Remove([op |-> "delete", key |-> "lock"])
FlushAction(c) == Remove([op |-> "clear"])

\* A stored log of an earlier version may have this command. Its session keeps the reply.
ReadEpochAction(c) ==
  /\ asked = Nil /\ Spend("others")
  /\ Change([opened.state EXCEPT !.kv = Store!Execute(@, commandOf(opened.reply.session, 1, [op |-> "get", key |-> "epoch_"])).kv])

BackupAction(c) ==
  /\ Spend("backups")
  /\ backups' = Append(backups, state)
  /\ UNCHANGED <<state, now, session, asked, heard, granted, issued, ceiling, repeated>>

MigrateAction(c) == Sharded /\ Change(Store!joined(Store!InitShard, Store!changed(Store!InitShard, state))) /\ UNCHANGED left

RestoreAction(n) ==
  /\ n \in DOMAIN backups /\ Spend("restores") /\ now' = now + 1
  /\ LET backup == backups[n]
         index == backup.opened + 1
         epoch == Store!epochAt(now + 1)
     IN state' = IF Sharded THEN Store!Restored(Store!BeginShardEpoch(backup, epoch))
                 ELSE [opened |-> index, kv |-> Store!BeginEpoch(backup.kv, index, epoch)]
  /\ ceiling' = [kind \in DOMAIN ceiling |-> Store!Max(issued[kind] \cup {ceiling[kind]})]
  /\ issued' = NothingIssued /\ heard' = Nil
  /\ UNCHANGED <<backups, session, asked, granted, repeated>>

(* What must hold. *)

\* No session id or token is issued twice, and each one is greater than all that earlier clusters have issued.
NeverAgain == ~ repeated /\ \A kind \in DOMAIN issued : \A n \in issued[kind] : n > ceiling[kind]

\* A cluster that has replied to a `lock` gives its retry the same reply, and changes no key.
RetryKeepsItsReply == [][left'.retries < left.retries /\ heard # Nil =>
  heard' = heard /\ state'.kv.data = state.kv.data /\ state'.kv.ends = state.kv.ends]_vars

=============================================================================
