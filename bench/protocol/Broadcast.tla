------------------------------ MODULE Broadcast ------------------------------
\* Causal broadcast over FIFO links. A message is its sender's vector clock, and
\* waits until the receiver has delivered all that the sender had delivered.
EXTENDS Naturals, Sequences
CONSTANTS Nodes, MaxMessages
VARIABLES node, sent

Node == 1..Nodes
Zero == [p \in Node |-> 0]

Init ==
  /\ node = [p \in Node |-> [clock |-> Zero, latest |-> Zero, inbox |-> [q \in Node |-> <<>>]]]
  /\ sent = 0

Send(p) ==
  LET m == [node[p].clock EXCEPT ![p] = @ + 1] IN
  /\ sent < MaxMessages /\ sent' = sent + 1
  /\ node' = [q \in Node |-> IF q = p THEN [node[q] EXCEPT !.clock = m] ELSE [node[q] EXCEPT !.inbox[p] = Append(@, m)]]

Deliver(p, q) ==
  /\ node[p].inbox[q] # <<>>
  /\ LET m == Head(node[p].inbox[q]) IN
     /\ \A r \in Node \ {q} : m[r] <= node[p].clock[r]
     /\ node' = [node EXCEPT ![p].clock[q] = @ + 1, ![p].latest = m, ![p].inbox[q] = Tail(@)]
  /\ UNCHANGED sent

Next == \E p \in Node : Send(p) \/ \E q \in Node : Deliver(p, q)

\* A node has delivered all causes of the latest message that it has delivered.
Causality == \A p, q \in Node : node[p].latest[q] <= node[p].clock[q]
=============================================================================
