-------------------------------- MODULE Paxos --------------------------------
\* Single-decree Paxos. A message stays in the set for ever, so it may be
\* received late, twice or never. The ballot 0 means "none".
EXTENDS Naturals, FiniteSets
CONSTANTS Acceptor, Value, MaxBallot, Nil
VARIABLES promised, accepted, msgs

Ballot == 1..MaxBallot
Quorum == {q \in SUBSET Acceptor : 2 * Cardinality(q) > Cardinality(Acceptor)}

Init ==
  /\ promised = [a \in Acceptor |-> 0]
  /\ accepted = [a \in Acceptor |-> [ballot |-> 0, value |-> Nil]]
  /\ msgs = {}

Send(m) == msgs' = msgs \cup {m}

Prepare(b) == Send([type |-> "prepare", ballot |-> b]) /\ UNCHANGED <<promised, accepted>>

Promise(a, m) ==
  /\ m.type = "prepare" /\ m.ballot > promised[a]
  /\ promised' = [promised EXCEPT ![a] = m.ballot]
  /\ Send([type |-> "promise", ballot |-> m.ballot, from |-> a, last |-> accepted[a]])
  /\ UNCHANGED accepted

IsSafe(b, v, q) ==
  LET promises == {m \in msgs : m.type = "promise" /\ m.ballot = b /\ m.from \in q} IN
  /\ Cardinality(promises) = Cardinality(q)
  /\ \E m \in promises : (m.last.ballot = 0 \/ m.last.value = v) /\ \A n \in promises : n.last.ballot <= m.last.ballot

Propose(b, v) ==
  /\ ~\E m \in msgs : m.type = "propose" /\ m.ballot = b
  /\ {q \in Quorum : IsSafe(b, v, q)} # {}
  /\ Send([type |-> "propose", ballot |-> b, value |-> v])
  /\ UNCHANGED <<promised, accepted>>

Accept(a, m) ==
  /\ m.type = "propose" /\ m.ballot >= promised[a]
  /\ promised' = [promised EXCEPT ![a] = m.ballot]
  /\ accepted' = [accepted EXCEPT ![a] = [ballot |-> m.ballot, value |-> m.value]]
  /\ Send([type |-> "accept", ballot |-> m.ballot, from |-> a, value |-> m.value])

Next ==
  \/ \E b \in Ballot : Prepare(b) \/ \E v \in Value : Propose(b, v)
  \/ \E a \in Acceptor, m \in msgs : Promise(a, m) \/ Accept(a, m)

IsChosen(v) ==
  \E b \in Ballot :
    2 * Cardinality({m \in msgs : m.type = "accept" /\ m.ballot = b /\ m.value = v}) > Cardinality(Acceptor)
Agreement == Cardinality({v \in Value : IsChosen(v)}) <= 1
=============================================================================
