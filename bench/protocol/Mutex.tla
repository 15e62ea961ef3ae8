-------------------------------- MODULE Mutex --------------------------------
\* Mutual exclusion in the style of Ricart and Agrawala, over FIFO links. A node
\* enters once all others have replied, and defers its replies to later requests.
EXTENDS Naturals, Sequences
CONSTANTS Nodes, MaxClock
VARIABLES node, link

Node == 1..Nodes
Reply == [type |-> "reply", stamp |-> 0]
Idle(clock) == [phase |-> "idle", clock |-> clock, stamp |-> 0, replies |-> 0, deferred |-> [q \in Node |-> FALSE]]

Init ==
  /\ node = [p \in Node |-> Idle(0)]
  /\ link = [p \in Node |-> [q \in Node |-> <<>>]]

Send(p, To, m) == link' = [link EXCEPT ![p] = [q \in Node |-> IF q \in To THEN Append(@[q], m) ELSE @[q]]]

Request(p) ==
  LET stamp == node[p].clock + 1 IN
  /\ node[p].phase = "idle" /\ stamp <= MaxClock
  /\ node' = [node EXCEPT ![p].phase = "waiting", ![p].clock = stamp, ![p].stamp = stamp]
  /\ Send(p, Node \ {p}, [type |-> "request", stamp |-> stamp])

Defers(p, q, stamp) == node[p].phase # "idle" /\ (node[p].stamp < stamp \/ (node[p].stamp = stamp /\ p < q))

ReceiveRequest(p, q) ==
  /\ link[q][p] # <<>> /\ Head(link[q][p]).type = "request"
  /\ LET stamp == Head(link[q][p]).stamp
         defers == Defers(p, q, stamp) IN
     /\ node' = [node EXCEPT ![p].clock = IF stamp > @ THEN stamp ELSE @, ![p].deferred[q] = defers]
     /\ link' = [link EXCEPT ![q][p] = Tail(@), ![p][q] = IF defers THEN @ ELSE Append(@, Reply)]

ReceiveReply(p, q) ==
  /\ link[q][p] # <<>> /\ Head(link[q][p]).type = "reply"
  /\ node' = [node EXCEPT ![p].replies = @ + 1]
  /\ link' = [link EXCEPT ![q][p] = Tail(@)]

Enter(p) ==
  /\ node[p].phase = "waiting" /\ node[p].replies = Nodes - 1
  /\ node' = [node EXCEPT ![p].phase = "inside"]
  /\ UNCHANGED link

Leave(p) ==
  /\ node[p].phase = "inside"
  /\ node' = [node EXCEPT ![p] = Idle(@.clock)]
  /\ Send(p, {q \in Node : node[p].deferred[q]}, Reply)

Next ==
  \E p \in Node :
    \/ Request(p) \/ Enter(p) \/ Leave(p)
    \/ \E q \in Node : ReceiveRequest(p, q) \/ ReceiveReply(p, q)

Exclusion == \A p, q \in Node : node[p].phase = "inside" /\ node[q].phase = "inside" => p = q
=============================================================================
