-------------------------------- MODULE MCKV --------------------------------
(* The key-value store from its initial state, as a model for TLC. MCKV.cfg *)
(* has all bounds, and lists the properties. In this directory, run:        *)
(*                                                                          *)
(*   java -cp tla2tools.jar tlc2.TLC -workers auto MCKV                     *)
(*                                                                          *)
(* ReplicatedKV.tla has Init, Next and the properties. It runs the sessions *)
(* of Sessions.tla on an abstract log, and refines the single map of KV.tla.*)
EXTENDS ReplicatedKV, TLC

CONSTANTS Value, MaxOpens, MaxCalls, MaxRetries, MaxEntries, MaxSnapshots, MaxRestarts

ASSUME Assert(Contact \in Server, "Contact must be an element of Server.")

\* Actions count `left` down, so the model needs no state constraint.
MCRoot ==
  [log      |-> <<>>,
   servers  |-> [i \in Server |-> InitServer],
   clients  |-> [c \in Client |-> InitClient],
   messages |-> {},
   left     |-> [opens |-> MaxOpens, calls |-> MaxCalls, retries |-> MaxRetries, entries |-> MaxEntries,
                 snapshots |-> MaxSnapshots, restarts |-> MaxRestarts],
   ghost    |-> [kv |-> InitKV, answers |-> <<>>]]

\* An append shows whether a command ran twice. Map.tla has the other operations.
MCOperation == [c \in Client |-> [op : {"append"}, key : Key, value : Value] \cup [op : {"get"}, key : Key]]

\* All clients have the same operations, and only Contact differs from the other servers. No rule or property chooses
\* a client or a server, and all properties are safety properties.
Symmetry == Permutations(Client) \cup Permutations(Server \ {Contact})
=============================================================================
