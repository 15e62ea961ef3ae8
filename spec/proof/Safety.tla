------------------------------- MODULE Safety -------------------------------
(* The theorem that `lockstep prove` checks, and the outline of its proof.   *)
(* Start reading here. No constant of World.tla is bounded.                  *)
EXTENDS Link

ASSUME Server \subseteq Ids /\ Nil \in Ids

\* The properties of states in Figure 3 of the Raft paper, as Properties.tla defines them for the model checker.
Safety == ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety

\* A server starts empty, either with the cluster's first configuration or with none, to be added later.
FirstServers(i) == {InitServer(i, ConfigurationOf(Empty)), InitServer(i, NoConfiguration)}

\* At the start, no entry is committed and no server has led.
FirstGhost == [committed |-> <<>>, leaders |-> {}, reads |-> {}]

\* The execution starts with a new cluster.
IsNewCluster ==
  /\ \A i \in Server : Root.servers[i] \in FirstServers(i)
  /\ Root.messages = {}
  /\ Root.ghost = FirstGhost

THEOREM IsNewCluster /\ Spec => []Safety

-----------------------------------------------------------------------------
(* The proof is an induction over steps. *)

\* The induction hypothesis: the real state corresponds to an abstract state A that satisfies the invariant.
Linked(A) ==
  /\ Invariant(A)
  /\ \A i \in Server : servers[i].id = i /\ Is(servers[i], A)
  /\ \A m \in messages : \E b \in Logs : Means(m, b, A)
  /\ \E G \in Logs : Remembers(ghost, G, A)

\* A step of s is a sequence of allowed abstract actions. After it, the server corresponds to the new abstract state,
\* and each message that it has sent is true.
Simulated(A, s, c, b, step) ==
  LET x == Explanation(A, s, c, b, step)
      r == step.server
      B == x.after
  IN /\ r.id = s.id /\ x.allowed /\ Is(r, B) /\ Reports(r, A, B)
     /\ \A m \in step.sends : Means(m, About(m, B.log[s.id], b), B)

\* The base case is proved by the obligations "start" and "world start".
THEOREM IsNewCluster /\ Init => Linked(Start)

\* The induction step is proved by these obligations:
\*   "rule", "link"   each step of each action of Next is Simulated;
\*   "action"         each abstract action keeps the invariant;
\*   "world"          the other servers, the earlier messages and the ghost still correspond afterwards.
THEOREM \A A : Linked(A) /\ Next => \E B : Linked(B)'

\* The conclusion is proved by the obligations "lemma" and "property".
THEOREM \A A : Linked(A) => Safety
=============================================================================
