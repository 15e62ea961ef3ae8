------------------------------ MODULE OneOfTwo ------------------------------
(* World with an operator, who lets one of two servers go on alone.         *)
(* Twin of check/models/raft/OneOfTwo.ts.                                          *)
EXTENDS Properties, Alone

\* Whichever server it is, whatever the other one has, and though that one may live on. But only once: two servers would each go
\* their own way.
GoOnAloneAction(i) ==
  /\ left.alone > 0
  /\ servers[i].role = "follower"
  /\ Take(i, GoOnAlone(servers[i]))
  /\ left' = [left EXCEPT !.alone = @ - 1]

OneOfTwoNext == Next \/ \E i \in Server : GoOnAloneAction(i)
OneOfTwoSpec == Init /\ [][OneOfTwoNext]_vars

\* Who may go on alone has all that is committed.
LacksNothing ==
  left.alone > 0 => EachWith(LAMBDA s, committed : IsIndispensable(s) =>
    \A k \in s.log.lastIncludedIndex + 1 .. Len(committed) : k <= lastIndex(s.log) /\ entryAt(s.log, k) = committed[k].entry,
    servers, ghost.committed)
=============================================================================
