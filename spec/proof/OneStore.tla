------------------------------ MODULE OneStore ------------------------------
(* The ideal map, and the second part of the invariant of Atomicity.tla.     *)
(*                                                                           *)
(* A.map[s, k] is the cell of the key k of shard s in one ideal map. Only    *)
(* the four steps below change that map, and they compute its next cells     *)
(* from its own cells, and never from a store.                               *)
(*                                                                           *)
(* A key without a lock has the same cell in its shard and in the map. A     *)
(* locked key keeps its stored value, and its intent keeps its expiry time,  *)
(* so the comparisons of `prepare` still hold at `decide`. From then on, the *)
(* map is ahead of the shard by the intent's writes. No request can see      *)
(* that, because each stops at the lock.                                     *)
EXTENDS Decisions, Swaps

CONSTANTS Cells,           \* all values and expiry times
          TableFacts,      \* what the translator trusts about tables and their views
          AsCell(_),       \* the view of an expiry time in an intent
          CountOf(_, _),   \* a ledger's count of the writes to a key
          ReadKeys(_)      \* the keys that one arbitrary read of several shards has in a shard

(* The facts of Swaps.tla, for the swaps of all transactions. *)

OfTables == TableFacts
OfKeys == \A x, s \in Int, k \in Key : NamesFewerKeys(Part(x, s), k)
OfComparisons == \A x, s \in Int, k \in Key, v, e \in Cells : AcceptsMore(Part(x, s), k, [value |-> v, end |-> e])
OfValues == \A x, s \in Int, k \in Key, v \in Cells : WritesTheSame(Part(x, s), k, v)
OfEnds == \A x, s, time \in Int, k \in Key, v, e \in Cells : EndsTheSame(Part(x, s), k, [value |-> v, end |-> e], time)

Trusted == OfTables /\ OfKeys /\ OfComparisons /\ OfValues /\ OfEnds

(* The steps of the ideal map. *)

Locks(A, x, s, k) == HasIntent(A.stores[s], x) /\ k \in keysOf(Part(x, s))
IsLocked(A, s, k) == Locks(A, A.owner[s, k], s, k)

WithCells(A, cellOf(_, _)) == [A EXCEPT !.map = [s \in Int, k \in Key |-> cellOf(s, k)]]

\* 1. A shard's log time passes. Its overdue keys expire, but a locked key expires only after its lock has gone.
Passed(A, shard, reading) ==
  LET time == Max({A.time[shard], reading})
  IN WithCells([A EXCEPT !.time[shard] = time], LAMBDA s, k :
       IF s = shard /\ IsOverdue(A.map[s, k].end, time) /\ ~ IsLocked(A, s, k) THEN NoCell ELSE A.map[s, k])

\* 2. A plain command takes effect. A clear deletes all keys of its shard.
Executed(A, shard, op) ==
  LET succeeds == Succeeds(op, LAMBDA k : A.map[shard, k])
  IN WithCells(A, LAMBDA s, k :
       IF s = shard /\ op.op = "clear" THEN NoCell
       ELSE IF s = shard /\ k \in keysOf(op) /\ succeeds THEN Changed(op, k, A.map[s, k], A.time[s]) ELSE A.map[s, k])

\* 3. A transaction commits, and writes its values in all its shards at once.
Committed(A, x) ==
  WithCells(A, LAMBDA s, k :
    IF Uses(x, s) /\ k \in keysOf(Part(x, s)) THEN [A.map[s, k] EXCEPT !.value = Written(Part(x, s), k, @)]
    ELSE A.map[s, k])

\* 4. Its keys in one shard get their expiry times. Each shard has its own log time, so a TTL begins when the shard applies
\* its part. The keys are locked between the steps 3 and 4.
Timed(A, x, shard) ==
  WithCells(A, LAMBDA s, k :
    IF s = shard /\ k \in keysOf(Part(x, s))
    THEN [A.map[s, k] EXCEPT !.end = EndAfter(Part(x, s), k, A.map[s, k], A.time[s])] ELSE A.map[s, k])

PartHolds(A, x, s) == Holds(Part(x, s), LAMBDA k : A.map[s, k])

(* The invariant. *)

Stored(A, s, k) == CellIn(A.stores[s].kv, k)

\* A key's cell in its shard, if the expiry time in an intent counts.
Kept(A, s, k) == [value |-> Stored(A, s, k).value, end |-> A.map[s, k].end]

TimeIsStored(A) == \A s \in Int : A.stores[s].kv.time = A.time[s]

CellsAreWellFormed(A) == \A s \in Int, k \in Key : IsWellFormed(Kept(A, s, k))

OwnersAreTrue(A) == \A x, s \in Int, k \in Key : Locks(A, x, s, k) => A.owner[s, k] = x

MapIsStored(A) == \A s \in Int, k \in Key : ~ IsLocked(A, s, k) => Stored(A, s, k) = A.map[s, k]

LockedKeysLast(A) == \A s \in Int, k \in Key : IsLocked(A, s, k) => Stored(A, s, k).end = Absent

IntentsKeepEnds(A) ==
  \A s \in Int : \A intent \in IntentsIn(A.stores[s]) : \A pair \in intent.held :
    LET end == A.map[s, pair[1]].end IN AsCell(pair[2]) = IF end = Absent THEN Null ELSE end

LockedKeysMatch(A) == \A s \in Int, k \in Key : IsLocked(A, s, k) => Accepts(Part(A.owner[s, k], s), k, Kept(A, s, k))

MapIsAhead(A) ==
  \A s \in Int, k \in Key : IsLocked(A, s, k) =>
    LET x == A.owner[s, k]
        value == Stored(A, s, k).value
    IN A.map[s, k].value = IF IsCommitted(A, x) THEN Written(Part(x, s), k, value) ELSE value

(* A read of several shards. Each write raises the count of its key. A key  *)
(* with the count that the reader saw is therefore as it was, or has expired. *)
(* A key that a clear has deleted counts as expired.                          *)

Count(A, s, k) == CountOf(A.stores[s].ledger, k)
WasRead(A, s, k) == A.reader.got[s] /\ k \in ReadKeys(s)
IsUncounted(A, s, k) == WasRead(A, s, k) /\ Count(A, s, k) = A.reader.count[s, k]
HasExpired(A, s, k) == Stored(A, s, k).value = Absent /\ A.reader.seen[s, k].value # Absent
WillBeCounted(A, s, k) ==
  LET x == A.owner[s, k] IN Locks(A, x, s, k) /\ IsCommitted(A, x) /\ k \in keysOf(WritesOf(Part(x, s)))

CountsGrow(A) == \A s \in Int, k \in Key : WasRead(A, s, k) => A.reader.count[s, k] <= Count(A, s, k)

SeenStays(A) ==
  \A s \in Int, k \in Key : IsUncounted(A, s, k) => Kept(A, s, k) = A.reader.seen[s, k] \/ HasExpired(A, s, k)

SeenWasTrue(A) ==
  \A s \in Int, k \in Key : A.reader.isConfirming /\ IsUncounted(A, s, k) =>
    A.reader.moment[s, k] = A.reader.seen[s, k] \/ HasExpired(A, s, k) \/ WillBeCounted(A, s, k)
=============================================================================
