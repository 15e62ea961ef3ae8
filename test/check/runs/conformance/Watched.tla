------------------------------- MODULE Watched -------------------------------
(* That spec/Observed.tla accepts a correct Raft: Lockstep's own, in every  *)
(* state of a model (MC). A server is looked at after each of its steps or, *)
(* if Lazy, sometimes only after a later one: before any message leaves.    *)
EXTENDS MC

CONSTANT Lazy

VARIABLES seen,      \* [Server -> look]: the last one
          facts,
          accepted
watchedVars == <<vars, seen, facts, accepted>>

O == INSTANCE Observed WITH Nobody <- Nil

look(s, restart) ==
  [term |-> s.currentTerm, vote |-> s.votedFor, leader |-> s.role = "leader", last |-> <<lastIndex(s.log), lastTerm(s.log)>>,
   saved |-> lastIndex(s.log), commit |-> s.commitIndex, restart |-> restart, members |-> {Server},
   written |-> [from |-> 0, snapshot |-> 0, entries |-> <<>>], applied |-> O!Unknown, first |-> FALSE,
   hasSaved |-> FALSE]

WatchedInit ==
  /\ Init
  /\ seen = [i \in Server |-> look(servers[i], FALSE)]
  /\ facts = O!Start(Server, {}, {}, {Server})
  /\ accepted = TRUE

WatchedNext ==
  /\ accepted
  /\ MCNext
  /\ LET restart == left'.restarts # left.restarts
         stepped == {i \in Server : servers'[i] # servers[i]} \cup {m.source : m \in messages' \ messages}
         isQuiet == messages' \subseteq messages /\ ~ restart
     IN \/ /\ stepped = {} \/ (Lazy /\ isQuiet)
           /\ UNCHANGED <<seen, facts, accepted>>
        \/ \E i \in stepped :
             LET b == look(servers'[i], restart)
                 after == O!take(facts, i, seen[i], b)
             IN /\ seen' = [seen EXCEPT ![i] = [b EXCEPT !.restart = FALSE]]
                /\ accepted' = (after # {})
                /\ facts' = IF after = {} THEN facts ELSE CHOOSE f \in after : TRUE

WatchedSpec == WatchedInit /\ [][WatchedNext]_watchedVars
Accepted == accepted
=============================================================================
