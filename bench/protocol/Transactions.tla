---------------------------- MODULE Transactions ----------------------------
\* Snapshot isolation in the style of Percolator. Each client runs one
\* transaction, which writes its keys. The write of its primary key
\* is the commit point, and anyone may resolve a lock that is left.
EXTENDS Naturals, TLC
CONSTANTS Client, Key, Nil
VARIABLES clock, txn, lock, writes

Init ==
  /\ clock = 0
  /\ txn = [c \in Client |-> [phase |-> "idle", start |-> 0, primary |-> Nil, keys |-> {}, locked |-> {}]]
  /\ lock = [k \in Key |-> Nil]
  /\ writes = [k \in Key |-> {}]

Begin(c, primary, keys) ==
  /\ txn[c].phase = "idle" /\ primary \in keys
  /\ clock' = clock + 1
  /\ txn' = [txn EXCEPT ![c] = [phase |-> "active", start |-> clock + 1, primary |-> primary, keys |-> keys, locked |-> {}]]
  /\ UNCHANGED <<lock, writes>>

Prewrite(c, k) ==
  LET t == txn[c] IN
  /\ t.phase = "active" /\ k \in t.keys \ t.locked /\ (k = t.primary \/ t.primary \in t.locked)
  /\ lock[k] = Nil /\ \A w \in writes[k] : w.commit < t.start
  /\ lock' = [lock EXCEPT ![k] = c]
  /\ txn' = [txn EXCEPT ![c].locked = @ \cup {k}]
  /\ UNCHANGED <<clock, writes>>

Commit(c) ==
  LET t == txn[c] IN
  /\ t.phase = "active" /\ t.locked = t.keys /\ lock[t.primary] = c
  /\ clock' = clock + 1
  /\ txn' = [txn EXCEPT ![c].phase = "committed"]
  /\ lock' = [lock EXCEPT ![t.primary] = Nil]
  /\ writes' = [writes EXCEPT ![t.primary] = @ \cup {[start |-> t.start, commit |-> clock + 1]}]

\* A primary lock is rolled back. Any other lock follows its primary.
Resolve(k) ==
  /\ lock[k] # Nil
  /\ LET t == txn[lock[k]] IN
       /\ k = t.primary \/ lock[t.primary] # lock[k]
       /\ writes' = [writes EXCEPT ![k] = @ \cup {w \in writes[t.primary] : w.start = t.start}]
  /\ lock' = [lock EXCEPT ![k] = Nil]
  /\ UNCHANGED <<clock, txn>>

Next ==
  \/ \E c \in Client : Commit(c) \/ \E k \in Key : Prewrite(c, k) \/ \E keys \in SUBSET Key : Begin(c, k, keys)
  \/ \E k \in Key : Resolve(k)

NoOverlap == \A k \in Key : \A v, w \in writes[k] : v.start = w.start \/ v.commit < w.start \/ w.commit < v.start
Atomic ==
  \A c \in Client : \A k \in txn[c].keys :
    LET isWritten == \E w \in writes[k] : w.start = txn[c].start IN
    IF txn[c].phase = "committed" THEN isWritten \/ lock[k] = c ELSE ~isWritten

Symmetry == Permutations(Client) \cup Permutations(Key)
=============================================================================
