----------------------------- MODULE LegacyLocks -----------------------------
(* The lock protocol, which only old data has. A shard without a ledger     *)
(* stores each lock of a transaction in a key with a reserved name.         *)
(* src/shards/Access.ts imports the twins of these operators.               *)
(* Abstract on purpose: only locks have reserved names, and a name has no   *)
(* structure.                                                               *)
EXTENDS Map

CONSTANT LockOf   \* [Key -> the key that stores its lock; the key itself, if it has none]

isReserved(name) == \E key \in Key : key # name /\ LockOf[key] = name

\* The locked keys. A request that names a key's lock too is a part of the transaction.
takenAmong(data, keys) == {key \in keys : LockOf[key] \notin keys /\ data[LockOf[key]] # Nil}
=============================================================================
