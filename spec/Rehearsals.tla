------------------------------ MODULE Rehearsals ------------------------------
(* How a group tries the migration of a user's state before the entry that  *)
(* runs it. All members have reported the new version, and "s1" leads.      *)
(* Versions.tla has the survey that carries the reports, so here a report   *)
(* arrives at once, and ends when its member restarts. Commands arrive at   *)
(* any time: a leader holds them only so that a rehearsal can succeed.      *)
(* A state is the index of its last command, and a digest is a number.      *)
(* Counterpart of src/replica/machine/Rehearsals.ts, which has the rules,   *)
(* and of check/models/kv/Rehearsals.ts, which has the steps.               *)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS Servers,  \* the members, among them "s1"
          Budgets   \* what may happen: [entries, installs, questions]

(* The rules. *)

HasStateAt(progress, index) == progress.changed <= index /\ index <= progress.applied

RunsOf(members) == IF Cardinality(members) = 1 THEN 2 ELSE 1

Agree(digests, members) ==
  /\ \A s \in members : Len(digests[s]) >= RunsOf(members)
  /\ Cardinality(UNION {{digests[s][n] : n \in DOMAIN digests[s]} : s \in members}) = 1

MayMigrate(digests, members, index, progress, last) ==
  Agree(digests, members) /\ progress.applied = last /\ HasStateAt(progress, index)

(* The group. *)

VARIABLES code,      \* by server: its `migrate`, one of Codes
          log,       \* by index: the state after that entry
          applied,   \* by server
          asked,     \* the index of the rehearsal; 0: none has begun
          digests,   \* by server: what it has reported for that index
          upgraded,  \* whether the leader has appended the entry that migrates
          left
vars == <<code, log, applied, asked, digests, upgraded, left>>

\* "fragile" is "right" on the first state, and throws on any later one. "other" gives another result than "right".
Codes == {"right", "fragile", "other", "random"}

Throws(s, state) == code[s] = "fragile" /\ state > 1

\* No two runs of "random" give the same result. There are at most two servers.
Result(s, state, run) ==
  10 * state + (CASE code[s] = "random" -> (IF s = "s1" THEN 1 ELSE 3) + run [] code[s] = "other" -> 1 [] OTHER -> 0)

ProgressOf(s) == [changed |-> log[applied[s]], applied |-> applied[s]]

Init ==
  /\ code = [s \in Servers |-> "fragile"] /\ log = <<1>> /\ applied = [s \in Servers |-> 1]
  /\ asked = 0 /\ digests = [s \in Servers |-> <<>>] /\ upgraded = FALSE /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]

\* The server restarts with another `migrate` under the same version.
InstallAction(s) ==
  /\ ~ upgraded /\ Spend("installs") /\ \E c \in Codes \ {code[s]} : code' = [code EXCEPT ![s] = c]
  /\ digests' = [digests EXCEPT ![s] = <<>>]
  /\ UNCHANGED <<log, applied, asked, upgraded>>

\* The leader appends a command, or an entry that leaves the state as it is.
AppendAction(s) ==
  /\ s = "s1" /\ ~ upgraded /\ Spend("entries") /\ \E state \in {log[Len(log)], Len(log) + 1} : log' = Append(log, state)
  /\ UNCHANGED <<code, applied, asked, digests, upgraded>>

ApplyAction(s) ==
  /\ ~ upgraded /\ applied[s] < Len(log) /\ applied' = [applied EXCEPT ![s] = @ + 1]
  /\ UNCHANGED <<code, log, asked, digests, upgraded, left>>

AskAction(s) ==
  /\ s = "s1" /\ ~ upgraded /\ asked < Len(log) /\ Spend("questions")
  /\ asked' = Len(log) /\ digests' = [m \in Servers |-> <<>>]
  /\ UNCHANGED <<code, log, applied, upgraded>>

RehearseAction(s) ==
  /\ ~ upgraded /\ asked # 0 /\ digests[s] = <<>> /\ HasStateAt(ProgressOf(s), asked) /\ ~ Throws(s, log[applied[s]])
  /\ digests' = [digests EXCEPT ![s] = [run \in 1..RunsOf(Servers) |-> Result(s, log[applied[s]], run)]]
  /\ UNCHANGED <<code, log, applied, asked, upgraded, left>>

UpgradeAction(s) ==
  /\ s = "s1" /\ ~ upgraded /\ MayMigrate(digests, Servers, asked, ProgressOf(s), Len(log)) /\ upgraded' = TRUE
  /\ UNCHANGED <<code, log, applied, asked, digests, left>>

(* What must hold. *)

\* The entry that migrates stops no server.
MigrateSucceeds == upgraded => \A s \in Servers : ~ Throws(s, log[Len(log)])

\* That entry gives one state at all servers, also when one of them replays it.
MigratedStatesAgree == upgraded => Cardinality({Result(s, log[Len(log)], run) : s \in Servers, run \in 1..2}) = 1

=============================================================================
