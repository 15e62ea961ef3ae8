------------------------------- MODULE Access -------------------------------
(* Access checks for the keys of a shard, and the result of a read that     *)
(* bypasses the log. Twin of src/shards/Access.ts, and of the reads in      *)
(* src/kv/Reads.ts and src/kv/expiringKeys.ts.                              *)
(* Each shard that `init` creates has a ledger (isConverted). A request for *)
(* a key on which a transaction has an intent gets LOCKED, and has no       *)
(* effect. A read of an expired key gets OVERDUE.                           *)
(* Only old data has a shard without a ledger, which LegacyLocks.tla        *)
(* describes.                                                               *)
(* Abstract on purpose: an obstacle does not name its transaction, and a    *)
(* scan lists a whole shard in one page. A scan waits for intents, but      *)
(* ignores the locks of the lock protocol.                                  *)
EXTENDS Intents, LegacyLocks

\* Why a request for these keys has no effect; {} if it may proceed. An intent on one of them blocks it. A client of the lock
\* protocol would interpret "absent" as "aborted", so its names are refused.
obstacleTo(shard, keys) ==
  IF isConverted(shard)
    THEN IF \E key \in keys : isReserved(key) THEN {[status |-> "RESERVED"]}
         ELSE IF blockerOf(shard.ledger, keys) = {} THEN {} ELSE {[status |-> "LOCKED"]}
  \* Only old data comes here.
  ELSE IF takenAmong(shard.kv.data, keys) = {} THEN {} ELSE {[status |-> "LOCKED"]}

\* A clear names no key and deletes them all, so every intent blocks it. It also waits for the shard's conversion, because
\* the locks and commit records of the lock protocol are keys.
obstacleToClear(shard, operation) ==
  IF operation.op = "clear" /\ (isConverted(shard) => anyBlocker(shard.ledger) # {}) THEN {[status |-> "LOCKED"]} ELSE {}

\* Whether one of these keys has expired by this clock reading. Only a log entry may then remove it.
isDoubtful(kv, reading, keys) == \E key \in keys : key \in DOMAIN kv.ends /\ kv.ends[key] < reading

\* The time, the key's expiry time and its value, as one string.
lastingText(kv, time, key) ==
  IF kv.data[key] = Nil THEN Nil
  ELSE ToString(time) \o " " \o (IF key \in DOMAIN kv.ends THEN ToString(kv.ends[key]) ELSE "") \o " " \o kv.data[key]

\* The values at this reading of log time. `detail` is "values"; "ends", for `lastingText`; or "stale", if values that may
\* have expired are acceptable.
valuesAt(kv, time, keys, detail) ==
  IF detail # "stale" /\ isDoubtful(kv, time, keys) THEN [status |-> "OVERDUE"]
  ELSE [status |-> "OK",
        values |-> [key \in keys |-> IF detail = "ends" THEN lastingText(kv, time, key) ELSE valueOf(kv.data, key)]]

\* The keys of the shard, once no intent is about to create or delete one.
scan(shard, time) ==
  LET listed == {key \in Key : shard.kv.data[key] # Nil /\ ~ isReserved(key)}
      createsOrDeletes(pair) == (pair[2] = Nil) # (shard.kv.data[pair[1]] = Nil)
  IN IF isConverted(shard) /\ \E intent \in shard.ledger.intents : \E n \in DOMAIN intent.to : createsOrDeletes(intent.to[n])
       THEN [status |-> "LOCKED"]
     ELSE IF isDoubtful(shard.kv, time, listed) THEN [status |-> "OVERDUE"]
     ELSE [status |-> "OK", listed |-> listed]

ReadKinds == {"values", "ends", "stale", "scan", "version", "versioned", "versioned-ends"}

\* The result of a read at this reading of the shard's log time. The last three kinds give the keys' version, alone or with
\* their values.
Read(shard, time, keys, kind) ==
  LET seen == valuesAt(shard.kv, time, keys, IF kind = "versioned-ends" THEN "ends" ELSE "values")
      version == IF isConverted(shard) THEN versionOf(shard, keys) ELSE Nil
  IN IF kind = "scan" THEN scan(shard, time)
     ELSE IF obstacleTo(shard, keys) # {} THEN CHOOSE obstacle \in obstacleTo(shard, keys) : TRUE
     ELSE IF kind \in {"values", "ends", "stale"} THEN valuesAt(shard.kv, time, keys, kind)
     ELSE IF seen.status = "OVERDUE" THEN seen
     ELSE IF kind = "version" THEN [status |-> "OK", version |-> version]
     ELSE [status |-> "OK", version |-> version, values |-> seen.values]
=============================================================================
