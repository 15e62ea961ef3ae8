----------------------------- MODULE LegacyLocks -----------------------------
(* The lock protocol, which only old data has. A shard without a ledger     *)
(* stores each lock of a transaction in a key with a reserved name. Twin of *)
(* src/shards/LegacyLocks.ts.                                               *)
(* Abstract on purpose: only locks have reserved names.                     *)
EXTENDS Map

CONSTANT LockOf   \* [Key -> the key that stores its lock; the key itself, if it has none]

isReserved(name) == \E key \in Key : key # name /\ LockOf[key] = name

\* The locked keys. A request that names a key's lock too is a part of the transaction.
takenAmong(data, keys) == {key \in keys : LockOf[key] \notin keys /\ data[LockOf[key]] # Nil}
=============================================================================
