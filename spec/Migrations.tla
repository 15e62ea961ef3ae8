------------------------------ MODULE Migrations ------------------------------
(* Which version of a user's state machine applies each log entry, while    *)
(* servers crash, take snapshots and restart with other programs. The code  *)
(* of a program is a set of versions: its machine's, and those that it      *)
(* reaches through `previous`. The log holds only committed entries.        *)
(* Versions.tla decides when an upgrade may enter it; here it always may.   *)
(* Twin of src/replica/machine/Migrations.ts, which has the rules, and of   *)
(* check/models/kv/Migrations.ts, which has the steps.                      *)
EXTENDS Integers, Sequences

CONSTANTS Servers,
          Newest,  \* the highest version
          Budgets  \* what may happen: [commands, restarts, snapshots]

Oldest(code) == CHOOSE v \in code : \A w \in code : v <= w

(* The rules. *)

ApplierOf(code, group) == IF group \in code THEN group ELSE IF group < Oldest(code) THEN Oldest(code) ELSE 0

Migrating(code) == {v \in code : v > Oldest(code)}

MigrationsBetween(code, from, to) == {v \in Migrating(code) : from < v /\ v <= to}

NeedsPrevious(code, migrating, stored) == \E v \in migrating : stored < v /\ v <= Oldest(code)

IsTooOld(code, oldestVersion, stored) == stored < oldestVersion /\ stored < Oldest(code)

MayDeletePrevious(version, stored) == \A v \in stored : v >= version

(* The group. *)

\* A state is the group's version and, for each applied entry, the versions whose `apply` or `migrate` ran.
VARIABLES log,        \* of each entry: the group's version after it
          intended,   \* ghost: the state that the whole log must give
          runs,       \* by server: its code
          migrating,  \* by server, on disk: the versions that it has ever run with a migration
          saved,      \* by server, on disk: the state in its snapshot
          state,      \* by server
          left
vars == <<log, intended, runs, migrating, saved, state, left>>

Init ==
  /\ log = <<>> /\ intended = [version |-> 1, ran |-> <<>>]
  /\ runs = [s \in Servers |-> {1}] /\ migrating = [s \in Servers |-> {}]
  /\ saved = [s \in Servers |-> intended] /\ state = saved /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
After(before, version, ran) == [version |-> version, ran |-> Append(before.ran, ran)]

CommandAction(n) ==
  /\ n = intended.version /\ Spend("commands") /\ log' = Append(log, n) /\ intended' = After(intended, n, {n})
  /\ UNCHANGED <<runs, migrating, saved, state>>

UpgradeAction(n) ==
  /\ n > intended.version /\ log' = Append(log, n)
  /\ intended' = After(intended, n, {v \in 1..n : v > intended.version})
  /\ UNCHANGED <<runs, migrating, saved, state, left>>

ApplyAction(s) ==
  /\ Len(state[s].ran) < Len(log)
  /\ LET from == state[s].version
         to == log[Len(state[s].ran) + 1]
         ran == IF to = from THEN {ApplierOf(runs[s], from)} ELSE MigrationsBetween(runs[s], from, to)
     IN ApplierOf(runs[s], to) # 0 /\ state' = [state EXCEPT ![s] = After(@, to, ran)]
  /\ UNCHANGED <<log, intended, runs, migrating, saved, left>>

SnapshotAction(s) ==
  /\ saved[s] # state[s] /\ Spend("snapshots") /\ saved' = [saved EXCEPT ![s] = state[s]]
  /\ UNCHANGED <<log, intended, runs, migrating, state>>

InstallSnapshotAction(s) ==
  /\ \E sent \in {saved[j] : j \in Servers} :
       /\ Len(sent.ran) > Len(state[s].ran) /\ ApplierOf(runs[s], sent.version) # 0
       /\ saved' = [saved EXCEPT ![s] = sent] /\ state' = [state EXCEPT ![s] = sent]
  /\ UNCHANGED <<log, intended, runs, migrating, left>>

Refused(s, code, oldestVersion) ==
  NeedsPrevious(code, migrating[s], saved[s].version) \/ IsTooOld(code, oldestVersion, saved[s].version)

\* A crash, an upgrade, a rollback, or the deletion of a `previous`. A refused start is no step. A server that has never
\* run the deleted migration, such as one restored from a backup, is safe only if the program sets `oldestVersion`.
RestartAction(s) ==
  /\ Spend("restarts")
  /\ \E oldest \in 1..Newest : \E newest \in oldest..Newest :
       LET code == {v \in 1..newest : v >= oldest}
           oldestVersion == IF oldest \in migrating[s] THEN 1 ELSE oldest
       IN /\ ApplierOf(code, saved[s].version) # 0 /\ ~ Refused(s, code, oldestVersion)
          /\ runs' = [runs EXCEPT ![s] = code] /\ migrating' = [migrating EXCEPT ![s] = @ \cup Migrating(code)]
  /\ state' = [state EXCEPT ![s] = saved[s]]
  /\ UNCHANGED <<log, intended, saved>>

(* What must hold. *)

\* Each command is applied by the group's version at its index, and each migration runs once, at one index everywhere.
PastIsKept == \A s \in Servers : state[s].ran = SubSeq(intended.ran, 1, Len(state[s].ran))

\* Once the library says that `previous` can be deleted, no server refuses to start without it.
DeletionIsSafe ==
  MayDeletePrevious(intended.version, {saved[s].version : s \in Servers})
    => \A s \in Servers : ~ Refused(s, {intended.version}, intended.version)

\* A program that has every `previous` again starts on any data, even if it still sets `oldestVersion`.
PreviousCanReturn == \A s \in Servers : ~ Refused(s, 1..intended.version, intended.version)

=============================================================================
