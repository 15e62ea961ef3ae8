-------------------------------- MODULE Watch --------------------------------
(* One client watches one shard, which migrates between groups 1 and 2.     *)
(* Replicas lag, a server is cut off with its connections open, and         *)
(* connections break. Raft is abstract: a group's log is the sequence of    *)
(* its committed states. The shard's content is a number that each write    *)
(* raises; 0 is the empty shard, which it never is here.                    *)
(* Twin of src/shards/Watch.ts, which has the rules, and of                 *)
(* check/models/shards/Watch.ts, which has the steps.                       *)
EXTENDS Integers, Sequences

CONSTANTS Nil,
          GroupOf,   \* by server: its group
          Patience,  \* the number of failed probes in a row that ends a watch
          Budgets    \* what may happen: [writes, moves, partitions, interruptions]

\* A group's state: the content of the shard that it serves, and that of its outgoing copy.
State(shard, leaving) == [shard |-> shard, leaving |-> leaving]

(* The rules. *)

OpeningRead == "follower"

ProbeRead == "follower"

Visible(g) == g.shard

Continue(index, seen) == IF seen.index <= index THEN "keep" ELSE IF seen.content = Nil THEN "end" ELSE "show"

Open(read, seen) == Continue(read - 1, seen)

Survives(silence, patience) == silence < patience

(* The cluster and the client. *)

VARIABLES log,      \* by group: its committed states
          applied,  \* by server: the index of its state
          cut,      \* the server that applies nothing any more, or Nil
          written,  \* ghost: the content after the latest write
          at,       \* the server that has the watch, or Nil
          index,    \* the index of the watch's view or, before its first view, of its opening read
          due,      \* Nil once the watch has a view; until then a ghost: `written` at the opening read
          silence,  \* the failed probes since the last successful one
          view,     \* the content that the client has seen last, or Nil
          left
cluster == <<log, applied, cut, written>>
watch == <<at, index, due, silence>>
vars == <<log, applied, cut, written, at, index, due, silence, view, left>>

Servers == DOMAIN GroupOf

Init ==
  /\ log = << <<State(1, Nil)>>, <<State(Nil, Nil)>> >> /\ applied = [s \in Servers |-> 1] /\ cut = Nil /\ written = 1
  /\ at = Nil /\ index = 0 /\ due = Nil /\ silence = 0 /\ view = Nil /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Last(i) == log[i][Len(log[i])]
Commit(i, state) == log' = [log EXCEPT ![i] = Append(@, state)]
Behind(s) == Len(log[GroupOf[s]]) - applied[s]
Seen(s, n) == [index |-> n, content |-> Visible(log[GroupOf[s]][n])]
End == at' = Nil /\ index' = 0 /\ due' = Nil /\ silence' = 0

\* A linearizable read needs the leader, and a replica that has applied all committed entries.
Completes(mode, s) == mode = "stale" \/ (s # cut /\ Behind(s) = 0)

ProbeFails ==
  IF Survives(silence + 1, Patience) THEN silence < Patience /\ silence' = silence + 1 /\ UNCHANGED <<at, index, due>>
  ELSE End

WriteAction(i) ==
  /\ Last(i).shard # Nil /\ Spend("writes") /\ written' = written + 1 /\ Commit(i, State(written', Nil))
  /\ UNCHANGED <<applied, cut, watch, view>>

FreezeAction(i) ==
  /\ Last(i).shard # Nil /\ Last(3 - i).leaving = Nil /\ Spend("moves") /\ Commit(i, State(Nil, Last(i).shard))
  /\ UNCHANGED <<applied, cut, written, watch, view>>

InstallAction(i) ==
  /\ Last(i).shard = Nil /\ Last(3 - i).leaving # Nil /\ Commit(i, State(Last(3 - i).leaving, Nil))
  /\ UNCHANGED <<applied, cut, written, watch, view, left>>

ForgetAction(i) ==
  /\ Last(i).leaving # Nil /\ Last(3 - i).shard # Nil /\ Commit(i, State(Nil, Nil))
  /\ UNCHANGED <<applied, cut, written, watch, view, left>>

ApplyAction(s) ==
  /\ s # cut /\ Behind(s) > 0 /\ applied' = [applied EXCEPT ![s] = @ + 1]
  /\ UNCHANGED <<log, cut, written, watch, view, left>>

\* A partition or a stalled disk, for ever. Another server of the group remains.
CutAction(s) ==
  /\ cut = Nil /\ (\E other \in Servers \ {s} : GroupOf[other] = GroupOf[s]) /\ Spend("partitions") /\ cut' = s
  /\ UNCHANGED <<log, applied, written, watch, view>>

\* The opening read succeeds. An attempt that fails changes nothing.
OpenAction(s) ==
  /\ at = Nil /\ Completes(OpeningRead, s) /\ Open(applied[s], Seen(s, applied[s])) = "show"
  /\ at' = s /\ index' = applied[s] /\ due' = written
  /\ UNCHANGED <<cluster, silence, view, left>>

\* The watch learns of any state that its replica has had: reports may be late, merged and out of order.
ReportAction(s) ==
  /\ s = at /\ UNCHANGED <<cluster, left>>
  /\ LET decision(n) == IF due = Nil THEN Continue(index, Seen(s, n)) ELSE Open(index, Seen(s, n))
         indexes(wanted) == {n \in 1..applied[s] : decision(n) = wanted}
     IN \/ \E n \in indexes("show") :
             view' = Seen(s, n).content /\ index' = n /\ due' = Nil /\ UNCHANGED <<at, silence>>
        \/ indexes("end") # {} /\ End /\ UNCHANGED view

\* A probe of a server that is only behind waits for it.
ProbeAction(s) ==
  /\ s = at /\ UNCHANGED <<cluster, view, left>>
  /\ IF Completes(ProbeRead, s) THEN silence > 0 /\ silence' = 0 /\ UNCHANGED <<at, index, due>>
     ELSE s = cut /\ ProbeFails

\* One probe fails, because the group has no leader.
ElectionAction(s) == s = at /\ Spend("interruptions") /\ ProbeFails /\ UNCHANGED <<cluster, view>>

DisconnectAction(s) == s = at /\ Spend("interruptions") /\ End /\ UNCHANGED <<cluster, view>>

(* What must hold. *)

ViewIsReal == view = Nil \/ view \in 1..written

ViewNeverBack == [][view = Nil \/ view' >= view]_vars

\* The first view of a watch has every write that was acknowledged before the watch was opened.
FirstViewIsCurrent == [][due # Nil /\ due' = Nil /\ at' # Nil => view' >= due]_vars

(* CatchesUp and Terminates imply liveness: WF_vars(Settle) => <>[](view = written). Every step outside Settle uses *)
(* up a budget. Only finitely many steps follow the last of those, and the view is current when none is left.       *)

Settle == \/ \E i \in 1..2 : InstallAction(i) \/ ForgetAction(i)
          \/ \E s \in Servers : ApplyAction(s) \/ OpenAction(s) \/ ReportAction(s) \/ ProbeAction(s)

CatchesUp == view = written \/ ENABLED Settle

Count(condition) == IF condition THEN 1 ELSE 0

RECURSIVE Backlog(_)
Backlog(servers) ==
  IF servers = {} THEN 0 ELSE LET s == CHOOSE s \in servers : TRUE IN Behind(s) + Backlog(servers \ {s})

MayEnd == at = cut \/ \E n \in index..applied[at] : log[GroupOf[at]][n].shard = Nil

\* What remains to be done: by the migration, by the replicas, to reach a watch that lasts, and by that watch.
Work ==
  << Count(\E i \in 1..2 : Last(i).leaving # Nil) + Count(\A i \in 1..2 : Last(i).shard = Nil),
     Backlog(Servers),
     IF at = Nil THEN 1 ELSE 2 * Count(MayEnd),
     IF at = Nil THEN 0
     ELSE applied[at] - index + Count(due # Nil) + (IF at = cut THEN Patience - silence ELSE silence) >>

Less(a, b) == \E k \in DOMAIN a : a[k] < b[k] /\ \A j \in 1..(k - 1) : a[j] = b[j]

Terminates == [][left' # left \/ Less(Work', Work)]_vars

=============================================================================
