----------------------------- MODULE WatchedKeys -----------------------------
(* Redis's WATCH and EXEC on one key, beside another client's writes, key   *)
(* expiry, retries and changes of leader. The leader keeps a version of the *)
(* key in memory, and renews it at each write. Raft is abstract: there is   *)
(* one log, and a new leader may lack its uncommitted end. A server that    *)
(* skips entries stands for one that installs a snapshot.                   *)
(* Twin of src/kv/WatchedKeys.ts, which has the rules, and of               *)
(* check/models/kv/WatchedKeys.ts, which has the steps.                     *)
EXTENDS Sessions

CONSTANTS Servers,  \* s1 leads at first
          First,    \* the name of the operation that the log begins with
          Names,    \* the names of the operations that the other client may send
          Budgets   \* what may happen: [writes, repeats, ticks, sends, faults]

ASSUME Key = {"watched", "other"}

(* The rules. *)

\* The keys that a successful swap writes. A swap that only keeps a key's TTL has checked that the key exists.
WrittenBySwap(swap) ==
  LET lives == livesOf(swap)
  IN {swap.to[n][1] : n \in DOMAIN swap.to} \cup {lives[n][1] : n \in {m \in DOMAIN lives : lives[m][2] # Nil}}

\* Watched.Write: a write counts although it changes no value. A refused write and a retry do not count.
WrittenBy(before, command, reply) ==
  LET operation == command.operation
      present == {key \in Key : valueOf(before.data, key) # Nil}
  IN IF reply.status # "OK" \/ command.seq \in DOMAIN before.sessions[command.session].replies THEN {}
     ELSE CASE operation.op = "get" -> {}
            [] operation.op \in {"put", "append"} -> {operation.key}
            [] operation.op \in {"add", "lock"} -> IF reply.response = Nil THEN {} ELSE {operation.key}
            [] operation.op \in {"cas", "delete"} -> IF reply.response THEN {operation.key} ELSE {}
            [] operation.op = "remove" -> keysOf(operation) \cap present
            [] operation.op = "clear" -> present
            [] operation.op = "swap" -> IF reply.response THEN WrittenBySwap(operation) ELSE {}

\* Watched.Gap: a replica that has skipped entries takes every key for written.
HasSkipped(noticed, index) == noticed # index

Sight(kv, key, version) ==
  [key |-> key, version |-> version, end |-> IF key \in DOMAIN kv.ends THEN kv.ends[key] ELSE Nil]

IsUnchanged(first, latest) == first.version = latest.version /\ first.end = latest.end

\* Watched.Expiry: the log decides whether a key has expired by the time of the swap.
Conditional(swap, sightings) ==
  [until |-> untilOf(swap) \o [n \in DOMAIN sightings |-> <<sightings[n].key, sightings[n].end>>],
   versions |-> [n \in DOMAIN sightings |-> <<sightings[n].key, sightings[n].version>>]] @@ swap

\* Watched.Ahead: the entries that precede the swap in the leader's log count, although they are not applied yet.
\* Watched.Fail: the leader logs a swap that fails, and does not refuse: an earlier copy may have taken effect.
Proposed(swap, versionOf, isWrittenAhead) ==
  LET holds(pair) == versionOf[pair[1]] = pair[2] /\ ~isWrittenAhead[pair[1]]
      key == swap.versions[1][1]
  IN IF \A n \in DOMAIN swap.versions : holds(swap.versions[n]) THEN swap
     ELSE [op |-> "swap", from |-> << <<key, Nil>>, <<key, "">> >>, to |-> <<>>]

(* The cluster and the clients. *)

VARIABLES log,      \* the leader's: [time, request], ...
          applied,  \* the number of entries that are committed and applied
          now,      \* the leader's reading of log time
          leader,
          tracked,  \* by server: Nil, or the key's [version, noticed], where `noticed` is the last entry that it has seen
          fresh,    \* the next version
          client,   \* the one that watches: [phase, seen, seq], and the ghosts `since` and `checked`, which are indexes
          faulty,   \* ghost: whether a fault has happened
          left
vars == <<log, applied, now, leader, tracked, fresh, client, faulty, left>>

K == "watched"

\* The other client's operations. Most leave the value as it is. `when` has the values at which Redis would count a write.
Operations ==
  LET always == {Nil, "", "0"}
      swap(from, to, lives) == [op |-> "swap", from |-> from, to |-> to, lives |-> lives]
  IN [put |-> [operation |-> [op |-> "put", key |-> K, value |-> "0"], when |-> always],
      append |-> [operation |-> [op |-> "append", key |-> K, value |-> ""], when |-> always],
      add |-> [operation |-> [op |-> "add", key |-> K, value |-> "0"], when |-> {Nil, "0"}],
      create |-> [operation |-> [op |-> "cas", key |-> K, from |-> Nil, to |-> "0"], when |-> {Nil}],
      lock |-> [operation |-> [op |-> "lock", key |-> K, lease |-> 0], when |-> {Nil}],
      delete |-> [operation |-> [op |-> "delete", key |-> K], when |-> {"", "0"}],
      remove |-> [operation |-> [op |-> "remove", keys |-> <<K, "other">>], when |-> {"", "0"}],
      clear |-> [operation |-> [op |-> "clear"], when |-> {"", "0"}],
      get |-> [operation |-> [op |-> "get", key |-> K], when |-> {}],
      expiring |-> [operation |-> swap(<<>>, << <<K, "0">> >>, << <<K, 0>> >>), when |-> always],
      expire |-> [operation |-> swap(<<>>, <<>>, << <<K, 0>> >>), when |-> {"", "0"}],
      exists |-> [operation |-> swap(<<>>, <<>>, << <<K, Nil>> >>), when |-> {}],
      setAndDelete |-> [operation |-> swap(<<>>, << <<K, Nil>> >>, <<>>), when |-> always],
      compare |-> [operation |-> swap(<< <<K, "0">> >>, << <<"other", "0">> >>, <<>>), when |-> {}]]

\* Session 1 sends the transaction, and session 2 the other operations.
Command(session, seq, operation) ==
  [type |-> "command", session |-> session, seq |-> seq, first |-> seq, operation |-> operation]

Init ==
  LET open == [time |-> 0, request |-> [type |-> "open", timeout |-> 9], name |-> "open"]
  IN /\ log = <<open, open, [time |-> 0, request |-> Command(2, 3, Operations[First].operation), name |-> First]>>
     /\ applied = 3 /\ now = 0 /\ leader = "s1" /\ tracked = [s \in Servers |-> Nil] /\ fresh = 1 /\ faulty = FALSE
     /\ client = [phase |-> "idle", seen |-> Nil, seq |-> 0, since |-> 0, checked |-> 0] /\ left = Budgets

\* The state after n entries, and the reply to the last.
RECURSIVE After(_)
After(n) == IF n = 0 THEN [kv |-> InitKV] ELSE apply(After(n - 1).kv, n, log[n])

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Log(name, request) == log' = Append(log, [time |-> now, request |-> request, name |-> name])
Writes(n) == K \in WrittenBy(After(n - 1).kv, log[n].request, After(n).reply)
Fresh == ToString(fresh)

\* The version that server s has for the state after n entries; Nil if it does not track the key.
VersionAt(s, n) ==
  IF tracked[s] = Nil THEN Nil ELSE IF HasSkipped(tracked[s].noticed, n) THEN Fresh ELSE tracked[s].version

Keep(s, version, n) ==
  /\ tracked' = [tracked EXCEPT ![s] = [version |-> version, noticed |-> n]]
  /\ fresh' = IF version = Fresh THEN fresh + 1 ELSE fresh

Notice(s, n) ==
  IF tracked[s] = Nil THEN UNCHANGED <<tracked, fresh>> ELSE Keep(s, IF Writes(n) THEN Fresh ELSE VersionAt(s, n - 1), n)

\* A linearizable read at the leader, which begins to track the key if it does not yet.
ReadVersion == IF tracked[leader] = Nil THEN Fresh ELSE VersionAt(leader, applied)
Sighting == Sight(After(applied).kv, K, ReadVersion)

WriteAction(name) ==
  /\ Spend("writes") /\ Log(name, Command(2, Len(log) + 1, Operations[name].operation))
  /\ UNCHANGED <<applied, now, leader, tracked, fresh, client, faulty>>

\* The other client retries one of its commands.
RepeatAction(s) ==
  /\ s = leader /\ Spend("repeats")
  /\ \E n \in 3..Len(log) : log[n].request.session = 2 /\ Log("repeat", log[n].request)
  /\ UNCHANGED <<applied, now, leader, tracked, fresh, client, faulty>>

TickAction(s) ==
  s = leader /\ Spend("ticks") /\ now' = now + 1 /\ UNCHANGED <<log, applied, leader, tracked, fresh, client, faulty>>

ApplyAction(s) ==
  /\ s = leader /\ applied < Len(log) /\ applied' = applied + 1 /\ Notice(s, applied')
  /\ UNCHANGED <<log, now, leader, client, faulty, left>>

\* A former leader applies its next entry.
FollowAction(s) ==
  /\ s # leader /\ tracked[s] # Nil /\ tracked[s].noticed < applied /\ Notice(s, tracked[s].noticed + 1)
  /\ UNCHANGED <<log, applied, now, leader, client, faulty, left>>

\* The new leader has a snapshot in place of the entries that it has not followed.
ElectAction(s) ==
  /\ s # leader /\ Spend("faults") /\ faulty' = TRUE /\ leader' = s
  /\ \E n \in applied..Len(log) : log' = SubSeq(log, 1, n)
  /\ UNCHANGED <<applied, now, tracked, fresh, client>>

\* The connection that holds the registration breaks.
DisconnectAction(s) ==
  /\ tracked[s] # Nil /\ Spend("faults") /\ faulty' = TRUE /\ tracked' = [tracked EXCEPT ![s] = Nil]
  /\ UNCHANGED <<log, applied, now, leader, fresh, client>>

WatchAction(s) ==
  /\ s = leader /\ client.phase = "idle" /\ Keep(s, ReadVersion, applied)
  /\ client' = [client EXCEPT !.phase = "watching", !.seen = Sighting, !.since = applied]
  /\ UNCHANGED <<log, applied, now, leader, faulty, left>>

\* Each attempt of EXEC begins with this read. A transaction that writes nothing ends with it.
CheckAction(s) ==
  /\ s = leader /\ client.phase = "watching" /\ Keep(s, ReadVersion, applied)
  /\ client' = IF IsUnchanged(client.seen, Sighting)
               THEN [client EXCEPT !.phase = "sending", !.seq = @ + 1, !.checked = applied]
               ELSE [client EXCEPT !.phase = "failed"]
  /\ UNCHANGED <<log, applied, now, leader, faulty, left>>

\* The swap, or a retry of it, reaches the leader. A copy may arrive after the client has its reply.
SendAction(s) ==
  /\ s = leader /\ Spend("sends")
  /\ LET swap == Conditional([op |-> "swap", from |-> <<>>, to |-> << <<K, "0">> >>], <<client.seen>>)
         versionOf == [key \in {K} |-> VersionAt(s, applied)]
         isWrittenAhead == [key \in {K} |-> \E n \in (applied + 1)..Len(log) : Writes(n)]
     IN \E seq \in 1..client.seq : Log("exec", Command(1, seq, Proposed(swap, versionOf, isWrittenAhead)))
  /\ UNCHANGED <<applied, now, leader, tracked, fresh, client, faulty>>

ReplyAction(s) ==
  LET replies == After(applied).kv.sessions[1].replies
  IN /\ s = leader /\ client.phase = "sending" /\ client.seq \in DOMAIN replies
     /\ client' = [client EXCEPT !.phase = IF replies[client.seq] THEN "done" ELSE "watching"]
     /\ UNCHANGED <<log, applied, now, leader, tracked, fresh, faulty, left>>

(* What must hold. *)

\* Whether entry n writes the key for the other client, or lets it expire. This does not use WrittenBy.
Touches(n) ==
  LET before == After(n - 1).kv
      value == Advance(before, log[n].time).data[K]
  IN value # before.data[K] \/ (log[n].name \in DOMAIN Operations /\ value \in Operations[log[n].name].when)

IsChangedBy(n) == \E m \in (client.since + 1)..n : Touches(m)

\* The entries at which a swap of the transaction was executed with this response.
Executed(response) ==
  {n \in DOMAIN log : /\ log[n].name = "exec"
                      /\ \A m \in 1..(n - 1) : log[m].name = "exec" => log[m].request.seq < log[n].request.seq
                      /\ After(n).reply.response = response}

ExecOnlyIfUnchanged == ~IsChangedBy(client.checked) /\ \A n \in Executed(TRUE) : ~IsChangedBy(n)

ExecReplyIsTrue == Cardinality(Executed(TRUE)) \in CASE client.phase = "done" -> {1}
                                                     [] client.phase = "sending" -> {0, 1}
                                                     [] OTHER -> {0}

ExecFailsOnlyIfChanged ==
  faulty \/ ((client.phase = "failed" => IsChangedBy(applied)) /\ \A n \in Executed(FALSE) : IsChangedBy(n))

=============================================================================
