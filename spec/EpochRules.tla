----------------------------- MODULE EpochRules -----------------------------
(* The epoch of a store keeps its session ids from repeating after a        *)
(* restore or a rebuild. A new or restored log begins with an entry that    *)
(* sets the epoch from the wall clock. A store that an earlier version      *)
(* began has epoch 0. Fencing tokens come from the same numbers. Twin of    *)
(* src/kv/Epochs.ts.                                                        *)
EXTENDS Map

numbersPerMs == 100

\* The epoch that begins at this Unix time (Epoch.Clock).
epochAt(unixMs) == unixMs * numbersPerMs

epochOf(kv) == kv.restored.epoch

\* The id of the session that this index opens (Epoch.Sessions).
sessionIdAt(kv, index) == index + kv.restored.offset

\* The store after the `restored` entry at `index`. A clock that is behind cannot lower the ids.
BeginEpoch(kv, index, proposed) ==
  LET epoch == Max({proposed, sessionIdAt(kv, index)})
  IN [kv EXCEPT !.restored = [epoch |-> epoch, offset |-> epoch - index]]

\* A stored log may have a `get` of such a key, whose reply is the epoch. The code has many such keys.
hasEpochPrefix(key) == key = "epoch_"

isEpochKey(kv, key) == epochOf(kv) > 0 /\ hasEpochPrefix(key)

\* The reply to a `get` in the log.
readValue(kv, key) == IF isEpochKey(kv, key) THEN ToString(epochOf(kv)) ELSE valueOf(kv.data, key)
=============================================================================
