---------------------------- MODULE SingleDecree ----------------------------
\* Single-decree Paxos. Each ballot belongs to one proposer. A message stays in
\* its set forever, so it may be delivered late, several times, or never.
EXTENDS Naturals, FiniteSets

CONSTANTS Acceptor, Value, MaxBallot, Nil

Ballot == 1..MaxBallot

VARIABLES
  started,   \* the ballots whose proposer has asked for promises
  promised,  \* the highest ballot that each acceptor has seen, or 0
  accepted,  \* the last proposal that each acceptor has accepted
  promises,  \* messages: an acceptor's promise, with its last accepted proposal
  proposal,  \* the value that each ballot's proposer has sent, or Nil
  votes      \* messages: an acceptor has accepted a ballot's proposal

vars == <<started, promised, accepted, promises, proposal, votes>>

IsMajority(messages) == 2 * Cardinality({m.from : m \in messages}) > Cardinality(Acceptor)

Init ==
  /\ started = {}
  /\ promised = [a \in Acceptor |-> 0]
  /\ accepted = [a \in Acceptor |-> [ballot |-> 0, value |-> Nil]]
  /\ promises = {}
  /\ proposal = [b \in Ballot |-> Nil]
  /\ votes = {}

Prepare(b) ==
  /\ b \notin started
  /\ started' = started \cup {b}
  /\ UNCHANGED <<promised, accepted, promises, proposal, votes>>

Promise(a, b) ==
  /\ b \in started
  /\ b > promised[a]
  /\ promised' = [promised EXCEPT ![a] = b]
  /\ promises' = promises \cup {[from |-> a, ballot |-> b, last |-> accepted[a]]}
  /\ UNCHANGED <<started, accepted, proposal, votes>>

\* The latest proposal among these promises has the value v, or there is none.
Permits(heard, v) ==
  \E m \in heard :
    /\ \A other \in heard : other.last.ballot <= m.last.ballot
    /\ m.last.value \in {Nil, v}

Propose(b, v) ==
  /\ proposal[b] = Nil
  /\ \E heard \in SUBSET {m \in promises : m.ballot = b} : IsMajority(heard) /\ Permits(heard, v)
  /\ proposal' = [proposal EXCEPT ![b] = v]
  /\ UNCHANGED <<started, promised, accepted, promises, votes>>

Accept(a, b) ==
  /\ proposal[b] # Nil
  /\ b >= promised[a]
  /\ promised' = [promised EXCEPT ![a] = b]
  /\ accepted' = [accepted EXCEPT ![a] = [ballot |-> b, value |-> proposal[b]]]
  /\ votes' = votes \cup {[from |-> a, ballot |-> b]}
  /\ UNCHANGED <<started, promises, proposal>>

Next ==
  \E b \in Ballot :
    \/ Prepare(b)
    \/ \E v \in Value : Propose(b, v)
    \/ \E a \in Acceptor : Promise(a, b) \/ Accept(a, b)

Spec == Init /\ [][Next]_vars

Chosen == {proposal[b] : b \in {c \in Ballot : IsMajority({m \in votes : m.ballot = c})}}

Agreement == Cardinality(Chosen) <= 1
=============================================================================
