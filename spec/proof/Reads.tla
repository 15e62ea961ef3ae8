-------------------------------- MODULE Reads --------------------------------
(* Reads by ReadIndex are never stale (diss. 6.4), for any number of         *)
(* servers, terms, rounds and changes of members. The argument:              *)
(*   1. A read is stale only if its leader already has a successor: a        *)
(*      server that won a later term with a log from no later term.          *)
(*   2. The successor's voters have left the read's term, so they never      *)
(*      answer a round of heartbeats that begins after the read.             *)
(*   3. Every quorum of the old leader includes one of these voters,         *)
(*      whatever configuration it appends later. So no quorum confirms.      *)
(* The proof builds on that of Safety.tla, which uses nothing of this        *)
(* module. Served.tla extends it to the functions that a server calls.       *)
(* Leases.tla extends it to lease reads.                                     *)
EXTENDS Safety, Vouch

THEOREM IsNewCluster /\ Spec => []ReadsAreFresh

-----------------------------------------------------------------------------
(* Lemmas about any state A that satisfies the invariant of Abstract.tla. *)

\* The group q elected c in term u, with a log b to which no leader after term t had added anything.
Succeeds(A, t, c, u, b, q) == A.won[c, u, b, q] /\ TermOf(b) <= t /\ t < u

\* If any term after that of v has had a leader, then the term of v has a successor. By induction on u.
LaterLeadersSucceed(A) ==
  \A u \in Nat, v \in Ids :
    A.term[v] < u /\ A.led[u, Empty] =>
      \E c \in Ids, w \in Int, b \in Logs, q \in Groups : Succeeds(A, A.term[v], c, w, b, q)

\* A leader that has committed an entry of its own term counts as committed all that earlier leaders committed.
EarlierCommitsAreCovered(A) ==
  \A v \in Ids, e, tip \in Logs, q \in Groups :
    A.role[v] = "leader" /\ TermOf(A.commit[v]) = A.term[v] /\ A.counted[e, tip, q] /\ TermOf(e) < A.term[v] =>
      e \preceq A.commit[v]

\* A term in which an entry was committed has a leader.
CommitsHaveLeaders(A) ==
  \A e, tip \in Logs, q \in Groups : A.counted[e, tip, q] /\ TermOf(e) > 0 => \E c \in Ids : A.leader[c, TermOf(e)]

\* A leader and its successor have each other's last configuration but one.
SuccessorsAreNear(A) ==
  \A v, c \in Ids, u \in Int, b \in Logs, q \in Groups :
    A.role[v] = "leader" /\ Succeeds(A, A.term[v], c, u, b, q) =>
      Prior(A.log[v]) \preceq b /\ Prior(b) \preceq A.log[v]

\* So their quorums meet.
SuccessorsMeetQuorums(A) ==
  \A v, c \in Ids, u \in Int, b \in Logs, p, q \in Groups :
    A.role[v] = "leader" /\ Quorum(p, A.log[v]) /\ Succeeds(A, A.term[v], c, u, b, q) =>
      \E j \in Ids : j \in p /\ j \in q

ReadLemmas(A) ==
  /\ LaterLeadersSucceed(A) /\ EarlierCommitsAreCovered(A) /\ CommitsHaveLeaders(A)
  /\ SuccessorsAreNear(A) /\ SuccessorsMeetQuorums(A)

-----------------------------------------------------------------------------
(* The history H of the rounds of heartbeats, which only the proof keeps. *)

NoRounds ==
  [begun |-> [c \in Ids, t \in Int |-> 0],              \* the latest round that c has begun as the leader of term t
   seen  |-> [j \in Ids, c \in Ids, t \in Int |-> 0]]   \* what that round was at the last step that j took in term t

\* The history after some server has become r.
WithRoundOf(H, r) ==
  LET begun == [H.begun EXCEPT ![r.id, r.currentTerm] = Max({@, r.round})]
  IN [begun |-> begun,
      seen  |-> [j \in Ids, c \in Ids, t \in Int |->
                   IF j = r.id /\ t = r.currentTerm THEN begun[c, t] ELSE H.seen[j, c, t]]]

(* The invariant. *)

\* No server has seen a round that has not begun.
SeenWasBegun(H) == \A j, c \in Ids, t \in Int : 0 <= H.seen[j, c, t] /\ H.seen[j, c, t] <= H.begun[c, t]

\* A leader is in its latest round, and credits no other server with a round that the server has not seen in this term.
\* A term has no rounds before it is won.
CountsRounds(s, H) ==
  /\ IF s.role = "leader" THEN s.round = H.begun[s.id, s.currentTerm] ELSE s.round = 0
  /\ \A j \in DOMAIN s.answered : s.role = "leader" /\ j # s.id /\ s.answered[j] <= H.seen[j, s.id, s.currentTerm]
  /\ \A t \in Int : t > s.currentTerm \/ (t = s.currentTerm /\ s.role = "candidate") => H.begun[s.id, t] = 0

\* A leader counts as committed all that was committed in its own term.
HasOwnCommits(s, A) ==
  s.role = "leader" =>
    \A e, tip \in Logs, q \in Groups : A.counted[e, tip, q] /\ TermOf(e) = s.currentTerm => Length(e) <= s.commitIndex

\* A request names a round that has begun, and a response one that its sender has seen, both in the message's term.
NamesRound(m, H) ==
  CASE m.type \in {"AppendEntriesRequest", "InstallSnapshotRequest"}   -> m.round <= H.begun[m.source, m.term]
    [] m.type \in {"AppendEntriesResponse", "InstallSnapshotResponse"} -> m.round <= H.seen[m.source, m.dest, m.term]
    [] OTHER -> TRUE

\* The read's leader has a successor. None of the successor's voters has seen a later round than the read's, and none
\* is among the servers that have vouched for the leader since the read began.
IsOvertaken(read, vouchers, A, H) ==
  \E c \in Ids, u \in Int, b \in Logs, q \in Groups :
    /\ Succeeds(A, read.term, c, u, b, q)
    /\ \A j \in Ids : j \in q => H.seen[j, read.leader, read.term] <= read.round /\ j \notin vouchers

\* The induction hypothesis. The ghost of World.tla holds the reads that were stale when they began.
ReadsLinked(A, H) ==
  /\ Linked(A) /\ SeenWasBegun(H)
  /\ \A i \in Server : CountsRounds(servers[i], H) /\ HasOwnCommits(servers[i], A)
  /\ \A m \in messages : NamesRound(m, H)
  /\ \A read \in ghost.reads : IsOvertaken(read, {}, A, H)

-----------------------------------------------------------------------------
(* The obligations. Each is proved for all values of its parameters. *)

\* The base case.
RoundsStart(i) ==
  /\ SeenWasBegun(NoRounds) /\ FirstGhost.reads = {}
  /\ \A s \in FirstServers(i) : CountsRounds(s, NoRounds) /\ HasOwnCommits(s, Start)

\* A term never falls, and neither does the commitIndex of a server while it leads.
MovesOn(s, r) == r.id = s.id /\ r.currentTerm >= s.currentTerm /\ (leads(s, r) => r.commitIndex >= s.commitIndex)

\* Proved of each step of each rule, given the invariant of s and of the message that s handles.
KeepsRounds(H, s, step) ==
  LET r == step.server
  IN MovesOn(s, r) /\ CountsRounds(r, WithRoundOf(H, r)) /\ \A m \in step.sends : NamesRound(m, WithRoundOf(H, r))

\* A step that leads to r keeps the invariant of the history, of any other server s, and of any earlier message m.
HistoryStays(H, r, s, m) ==
  SeenWasBegun(H) =>
    /\ SeenWasBegun(WithRoundOf(H, r))
    /\ s.id # r.id /\ CountsRounds(s, H) => CountsRounds(s, WithRoundOf(H, r))
    /\ NamesRound(m, H) => NamesRound(m, WithRoundOf(H, r))

\* A step from s to r with the explanation x keeps HasOwnCommits. Safety.tla provides the first three lines.
OwnCommitsStay(s, r, A, x) ==
  (/\ TermAndRole(s, A) /\ x.allowed
   /\ TermAndRole(r, x.after) /\ Holds(r.log, x.after.log[r.id]) /\ CommitFits(r, x.after)
   /\ OneLeader(x.after) /\ LeadersArePast(x.after) /\ LeaderHasAllOfItsTerm(x.after)
   /\ MovesOn(s, r) /\ HasOwnCommits(s, A))
  => HasOwnCommits(r, x.after)

\* So does each abstract action from A to B of another server v.
OthersLeaveCommits(s, v, A, B) == s.id # v /\ TermAndRole(s, A) /\ HasOwnCommits(s, A) => HasOwnCommits(s, B)

\* So does Settle, which World.tla applies to the result r of a rule.
SettlingChangesNothing(r, A, H) ==
  CountsRounds(r, H) /\ HasOwnCommits(r, A) => CountsRounds(Settle(r), H) /\ HasOwnCommits(Settle(r), A)

\* Step 1 of the argument. ReadAction adds a read to the ghost only if the read is overtaken.
StaleIsOvertaken(s, g, G, A, H) ==
  Is(s, A) /\ HasEntries(g, G) /\ HasAll(G, A) /\ SeenWasBegun(H) /\ CountsRounds(s, H) /\ HasOwnCommits(s, A) =>
    \A new \in ReadIndex(s) : \A read \in BeginRead(g, new).reads : read \in g.reads \/ IsOvertaken(read, {}, A, H)

\* Step 2. A step from s to r with the explanation x adds no read to the ghost, and an overtaken read stays so.
OvertakenStays(read, vouchers, s, r, g, A, H, x) ==
  /\ Remember(g, r).reads = g.reads
  /\ TermAndRole(s, A) /\ MovesOn(s, r) /\ IsOvertaken(read, vouchers, A, H) =>
       IsOvertaken(read, vouchers, x.after, WithRoundOf(H, r))

\* The read also stays overtaken when s vouches for its leader (Vouch.tla).
VouchingChangesNothing(read, vouchers, s, A, H) ==
  TermAndRole(s, A) /\ Vouches(s, read.term) /\ IsOvertaken(read, vouchers, A, H) =>
    IsOvertaken(read, vouchers \cup {s.id}, A, H)

\* The servers that count for a read at s.
Confirmers(s, read, vouchers) ==
  {j \in Ids : j = s.id \/ j \in vouchers \/ (j \in DOMAIN s.answered /\ s.answered[j] > read.round)}

\* The server s leads the read's term, and these servers are a quorum of its last configuration.
HasQuorumFor(s, read, vouchers, A) ==
  s.role = "leader" /\ s.currentTerm = read.term /\ Quorum(Confirmers(s, read, vouchers), A.log[s.id])

NeedsQuorum(s, read, vouchers, A) == ConfirmedBy(s, read, vouchers) => HasQuorumFor(s, read, vouchers, A)

\* The rules confirm a read only then. FindsConfiguration is a lemma of Link.tla.
ConfirmingTakesQuorum(s, read, vouchers, A, H) ==
  Is(s, A) /\ CountsRounds(s, H) /\ FindsConfiguration(s, A.log[s.id], lastIndex(s.log)) =>
    /\ Confirmed(s, read) => HasQuorumFor(s, read, {}, A)
    /\ NeedsQuorum(s, read, vouchers, A)

\* Step 3. An overtaken read has no such quorum at its leader. So it is neither Confirmed, which is ReadsAreFresh, nor
\* ConfirmedBy the servers that have vouched since it began.
OvertakenLacksQuorum(s, read, vouchers, A, H) ==
  s.id = read.leader /\ TermAndRole(s, A) /\ CountsRounds(s, H) /\ IsOvertaken(read, vouchers, A, H) =>
    ~ HasQuorumFor(s, read, vouchers, A)
=============================================================================
