------------------------------- MODULE Swaps --------------------------------
(* What Atomicity.tla takes on trust about the operations of the map.        *)
(*                                                                           *)
(* The proof does not read `executeAt`. It assumes that an operation treats  *)
(* each of its keys separately, and leaves all other keys alone. A key's     *)
(* value and expiry time together are its cell. The tests evaluate each      *)
(* formula of this module with the real functions. A clear is the exception: *)
(* it names no key, and leaves no cell.                                      *)
EXTENDS Issuing

\* The two sources have different forms of tables. The translator supplies these views of them.
CONSTANTS Absent,            \* no value, or no expiry time
          Null,              \* an intent's mark for a key without an expiry time
          ValueIn(_, _),     \* a key's value in `data`
          EndIn(_, _),       \* a key's expiry time in `ends`
          IsOverdue(_, _),   \* whether an expiry time is before a log time
          IsYes(_),          \* whether a response is TRUE
          WritesOf(_)        \* a swap without its comparisons, as Commit builds it

\* What an operation does with one of its keys. The proof holds for any such functions.
CONSTANTS Accepts(_, _, _),       \* whether a swap's comparisons of a key hold of a cell
          Written(_, _, _),       \* a key's next value, from its value
          EndAfter(_, _, _, _),   \* a key's next expiry time, from its cell and the log time
          Answers(_, _, _)        \* whether an operation other than a swap may give this response, by one of its values

NoCell == [value |-> Absent, end |-> Absent]
CellIn(kv, k) == [value |-> ValueIn(kv.data, k), end |-> EndIn(kv.ends, k)]
IsWellFormed(cell) == cell.value # Null /\ cell.end # Null /\ (cell.value = Absent => cell.end = Absent)

Changed(op, k, cell, time) == [value |-> Written(op, k, cell.value), end |-> EndAfter(op, k, cell, time)]

(* The operations, on any map. `cellOf` gives a key's cell. *)

Holds(op, cellOf(_)) == \A k \in keysOf(op) : Accepts(op, k, cellOf(k))

Succeeds(op, cellOf(_)) == op.op # "get" /\ (op.op = "swap" => Holds(op, cellOf))

Responds(op, cellOf(_), response) ==
  /\ op.op = "swap" => (IsYes(response) <=> Holds(op, cellOf))
  /\ op.op # "swap" => \A k \in keysOf(op) : Answers(op, cellOf(k).value, response)

\* Trusted: this is true of done = executeAt(time, kv.ends, kv.data, op).
IsExecuted(kv, time, op, done) ==
  LET writes == op.op # "get" /\ (op.op = "swap" => IsYes(done.response))
  IN /\ Responds(op, LAMBDA k : CellIn(kv, k), done.response)
     /\ \A k \in Key : IsWellFormed(CellIn(kv, k)) =>
          /\ IsWellFormed(CellIn(done, k))
          /\ CellIn(done, k) = IF op.op = "clear" THEN NoCell
                               ELSE IF writes /\ k \in keysOf(op) THEN Changed(op, k, CellIn(kv, k), time)
                               ELSE CellIn(kv, k)

\* Trusted: a token changes none of an operation's keys.
NamesTheSameKeys(op, number) == keysOf(Issued(op, number)) = keysOf(op)

(* Trusted: Commit's swap has the effect of the whole swap, if that has been accepted. *)

NamesFewerKeys(swap, k) == k \in keysOf(WritesOf(swap)) => k \in keysOf(swap)

AcceptsMore(swap, k, cell) == Accepts(swap, k, cell) => Accepts(WritesOf(swap), k, cell)

WritesTheSame(swap, k, value) ==
  Written(swap, k, value) = IF k \in keysOf(WritesOf(swap)) THEN Written(WritesOf(swap), k, value) ELSE value

\* A swap's expiry times do not depend on whether its values have been written already.
EndsTheSame(swap, k, cell, time) ==
  LET end == IF k \in keysOf(WritesOf(swap)) THEN EndAfter(WritesOf(swap), k, cell, time) ELSE cell.end
  IN IsWellFormed(cell) =>
       /\ EndAfter(swap, k, cell, time) = end
       /\ EndAfter(swap, k, [cell EXCEPT !.value = Written(swap, k, @)], time) = end

(* Trusted: this is true if `versionOf` gives the same version for two stores. *)
(* A version has the epoch, the sum of the keys' counts of writes, and the     *)
(* number of keys that are present. Within an epoch, no count falls. `before`  *)
(* and `after` give a key's [count, isPresent].                                *)
MayHaveOneVersion(keys, before(_), after(_)) ==
  (\A k \in keys : before(k).count <= after(k).count) =>
     /\ \A k \in keys : before(k).count = after(k).count
     /\ (\A k \in keys : after(k).isPresent => before(k).isPresent) =>
           \A k \in keys : before(k).isPresent => after(k).isPresent
=============================================================================
