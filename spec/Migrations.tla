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

\* An oldestVersion of 0 is an absent one.
IsTooOld(code, oldestVersion, stored) == (oldestVersion = 0 \/ stored < oldestVersion) /\ stored < Oldest(code)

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

Empty == [version |-> 1, ran |-> <<>>]
Codes == {{v \in 1..Newest : ends[1] <= v /\ v <= ends[2]} : ends \in (1..Newest) \X (1..Newest)} \ {{}}

Init ==
  /\ log = <<>> /\ intended = Empty
  /\ runs = [s \in Servers |-> {1}] /\ migrating = [s \in Servers |-> {}]
  /\ saved = [s \in Servers |-> intended] /\ state = saved /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
After(before, version, ran) == [version |-> version, ran |-> Append(before.ran, ran)]

\* Every version here has a migration, so an `oldestVersion` of 1 is wrong. A server that has run the deleted migration
\* is safe all the same, and its program sets that value. Of the others, one that begins at version 2 sets none, and the
\* rest set their oldest version.
OldestVersionAt(s, code) == IF Oldest(code) \in migrating[s] THEN 1 ELSE IF Oldest(code) = 2 THEN 0 ELSE Oldest(code)
Reads(s, version) == ApplierOf(runs[s], version) # 0 /\ ~ IsTooOld(runs[s], OldestVersionAt(s, runs[s]), version)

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
     IN Reads(s, from) /\ Reads(s, to) /\ state' = [state EXCEPT ![s] = After(@, to, ran)]
  /\ UNCHANGED <<log, intended, runs, migrating, saved, left>>

SnapshotAction(s) ==
  /\ saved[s] # state[s] /\ Spend("snapshots") /\ saved' = [saved EXCEPT ![s] = state[s]]
  /\ UNCHANGED <<log, intended, runs, migrating, state>>

InstallSnapshotAction(s) ==
  /\ \E sent \in {saved[j] : j \in Servers} :
       /\ Len(sent.ran) > Len(state[s].ran) /\ Reads(s, sent.version)
       /\ saved' = [saved EXCEPT ![s] = sent] /\ state' = [state EXCEPT ![s] = sent]
  /\ UNCHANGED <<log, intended, runs, migrating, left>>

Refused(s, code, oldestVersion) ==
  NeedsPrevious(code, migrating[s], saved[s].version) \/ IsTooOld(code, oldestVersion, saved[s].version)

\* A crash, an upgrade, a rollback, or the deletion of a `previous`. A refused start is no step.
RestartAction(s) ==
  /\ Spend("restarts")
  /\ \E code \in Codes :
       /\ ApplierOf(code, saved[s].version) # 0 /\ ~ Refused(s, code, OldestVersionAt(s, code))
       /\ runs' = [runs EXCEPT ![s] = code] /\ migrating' = [migrating EXCEPT ![s] = @ \cup Migrating(code)]
  /\ state' = [state EXCEPT ![s] = saved[s]]
  /\ UNCHANGED <<log, intended, saved>>

\* A start on an empty directory has no data to check, so any program starts.
StartEmptyAction(s) ==
  /\ Spend("restarts")
  /\ \E code \in Codes : runs' = [runs EXCEPT ![s] = code] /\ migrating' = [migrating EXCEPT ![s] = Migrating(code)]
  /\ saved' = [saved EXCEPT ![s] = Empty] /\ state' = [state EXCEPT ![s] = Empty]
  /\ UNCHANGED <<log, intended>>

(* What must hold. *)

\* Each command is applied by the group's version at its index, and each migration runs once, at one index everywhere.
PastIsKept == \A s \in Servers : state[s].ran = SubSeq(intended.ran, 1, Len(state[s].ran))

\* Once the library says that `previous` can be deleted, no server refuses to start without it and `oldestVersion`.
DeletionIsSafe ==
  MayDeletePrevious(intended.version, {saved[s].version : s \in Servers})
    => \A s \in Servers : ~ Refused(s, {intended.version}, 0)

\* A program that has every `previous` again starts on any data, even if it still sets `oldestVersion`.
PreviousCanReturn == \A s \in Servers : ~ Refused(s, 1..intended.version, intended.version)

=============================================================================
