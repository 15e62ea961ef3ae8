------------------------------ MODULE Election ------------------------------
(* Leader election (5.2, 5.4.1). Twin of src/raft/Election.ts.              *)
EXTENDS Commit

\* To follower, without what only a candidate or a leader has.
StepDown(s) ==
  [s EXCEPT !.role = "follower", !.votesGranted = {},
            !.nextIndex = forAll(s.members, 1), !.matchIndex = forAll(s.members, 0),
            !.pipelined = {}, !.snapshotOffset = forAll(s.members, 0), !.recentActive = {},
            !.round = 0, !.answered = forAll({}, 0), !.handedOver = FALSE]

\* Whether leaders answer reads from a lease, for which they count on the silence of others.
HasLeases(s) == Settings.lease > 0

\* Fig2.A2: a server that sees a later term in a message adopts that term and becomes a follower (5.1).
\* The one place where a term is learnt from others; every handler does so first, unless it ignores the message. A new term
\* has no vote yet, nor any part of its leader's snapshot. With leases, who hears a leader goes on being silent: the term may
\* have come with a late answer, and that leader still counts on the silence (diss. 6.4.1).
UpdateTerm(s, term) ==
  IF term <= s.currentTerm THEN s ELSE
  [StepDown(s) EXCEPT !.currentTerm = term, !.votedFor = Nil, !.leaderContact = s.leaderContact /\ HasLeases(s),
                      !.partial = NoPartial]

\* Fig2.C3: a candidate follows once another server has won its term (5.2). Any message from that leader
\* has this effect.
Follow(s) ==
  [s EXCEPT !.role = "follower", !.votesGranted = {}, !.leaderContact = Settings.preVote \/ Settings.checkQuorum]

\* Diss. 4.2.3: whether s hears a leader, or is one. Such a server helps nobody to campaign.
HearsLeader(s) == s.role = "leader" \/ s.leaderContact

\* Fig2.RV2: the candidate's log must not be behind the voter's (5.4.1): the later last term wins, and between
\* equal ones the longer log.
UpToDate(s, m) ==
  \/ m.lastLogTerm > lastTerm(s.log)
  \/ m.lastLogTerm = lastTerm(s.log) /\ m.lastLogIndex >= lastIndex(s.log)

\* Fig2.L1: a candidate with a majority of votes leads: it takes every log for as long as its own until told otherwise.
\* The no-op opens its term: entries of earlier terms commit under it (8).
BecomeLeader(s) ==
  LET last == lastIndex(s.log)
      l == [s EXCEPT !.role = "leader", !.votesGranted = {}, !.leaderContact = FALSE,
                     !.log = replaceAfter(@, last, <<[term |-> s.currentTerm, type |-> "noop", value |-> ""]>>),
                     !.nextIndex = forAll(s.members, last + 1),
                     !.matchIndex = [forAll(s.members \cup {s.id}, 0) EXCEPT ![s.id] = last + 1]]
  IN Step(AdvanceCommitIndex(l), {AppendEntries(l, j, last + 1, last + 1) : j \in Peers(l)}, FALSE)

\* Who is asked for votes.
Electors(s) == Voters(InForce(s)) \ {s.id}

\* Whether s may campaign: it votes in the configuration that it goes by, or in the latest that it knows to be committed. A
\* server that C_new leaves out may be the only one who has that entry, and then nobody else can win (diss. 4.2.2).
Eligible(s) == s.id \in Voters(InForce(s)) \cup Voters(configurationAt(s, s.commitIndex))

\* Fig2.C1: a new term, a vote for itself, and RequestVote to everyone else. `transfer`: its leader has asked for it.
Campaign(s, transfer) ==
  LET c == [s EXCEPT !.currentTerm = @ + 1, !.votedFor = s.id, !.role = "candidate", !.votesGranted = {s.id},
                     !.leaderContact = FALSE, !.partial = NoPartial]
  IN \* A cluster of one has its majority at once.
     IF IsQuorum(c, c.votesGranted) THEN BecomeLeader(c)
     ELSE Step(c, {RequestVote(c, j, transfer) : j \in Electors(c)}, TRUE)

\* Fig2.F2, Fig2.C4: no word from a leader and no vote granted for an election timeout: campaign; with PreVote ask first,
\* which changes neither term nor vote (diss. 9.6). A candidate does the same again. Leaders have no such timer.
Timeout(s) ==
  IF s.role = "leader" \/ ~ Eligible(s) THEN None ELSE
  IF ~ Settings.preVote THEN Campaign(s, FALSE) ELSE
  LET c == [s EXCEPT !.role = "preCandidate", !.votesGranted = {s.id}, !.leaderContact = FALSE]
  IN IF IsQuorum(c, c.votesGranted) THEN Campaign(c, FALSE)
     ELSE Step(c, {RequestPreVote(c, j) : j \in Electors(c)}, TRUE)

\* The minimum election timeout has passed since s last heard a leader.
LeaderContactLost(s) ==
  IF ~ s.leaderContact THEN None ELSE Step([s EXCEPT !.leaderContact = FALSE], {}, FALSE)

\* PreVote, receiver (diss. 9.6). Who hears a leader doesn't answer. Others do, also to an earlier term: else one who has
\* fallen behind and one who needs its vote could wait for each other for ever.
HandlePreVoteRequest(s0, m) ==
  IF HearsLeader(s0) THEN None ELSE
  LET s == UpdateTerm(s0, m.term)
  IN Step(s, {PreVote(s, m.source, m.term = s.currentTerm /\ UpToDate(s, m))}, FALSE)

\* PreVote, the answer: with a majority of them the campaign begins.
HandlePreVoteResponse(s0, m) ==
  IF m.term > s0.currentTerm THEN Step(UpdateTerm(s0, m.term), {}, FALSE) ELSE
  IF m.term < s0.currentTerm \/ s0.role # "preCandidate" \/ ~ m.voteGranted THEN None ELSE
  IF m.source \in s0.votesGranted THEN None ELSE
  LET s == [s0 EXCEPT !.votesGranted = @ \cup {m.source}]
  IN IF IsQuorum(s, s.votesGranted) THEN Campaign(s, FALSE) ELSE Step(s, {}, FALSE)

\* RequestVote RPC, receiver. Granting twice to the same candidate is safe and needed: the first answer may be lost.
HandleRequestVoteRequest(s0, m) ==
  \* Diss. 4.2.3: with CheckQuorum, who hears a leader ignores the request and its term, unless the leader wants it.
  IF Settings.checkQuorum /\ HearsLeader(s0) /\ ~ m.transfer THEN None ELSE
  LET s == UpdateTerm(s0, m.term)
      \* Fig2.RV1: a request from an older term gets no vote (5.1).
      termOk == m.term = s.currentTerm
      \* Fig2.RV2: the vote of this term must be unused, or already this candidate's, ...
      voteFree == s.votedFor = Nil \/ s.votedFor = m.source
      \* ... and the candidate's log must not be behind the voter's (5.2, 5.4).
      voteGranted == termOk /\ voteFree /\ UpToDate(s, m)
      v == IF voteGranted THEN [s EXCEPT !.votedFor = m.source] ELSE s
  IN \* Fig2.F2: only a vote that is granted keeps the voter quiet.
     Step(v, {Vote(v, m.source, voteGranted)}, voteGranted)

\* RequestVote RPC, the answer at the candidate. A vote counts in the term it was asked for, and only there.
HandleRequestVoteResponse(s0, m) ==
  IF m.term > s0.currentTerm THEN Step(UpdateTerm(s0, m.term), {}, FALSE) ELSE
  IF m.term < s0.currentTerm \/ s0.role # "candidate" \/ ~ m.voteGranted THEN None ELSE
  IF m.source \in s0.votesGranted THEN None ELSE
  LET s == [s0 EXCEPT !.votesGranted = @ \cup {m.source}]
  IN \* Fig2.C2: a candidate wins once a majority has voted for it (5.2).
     IF IsQuorum(s, s.votesGranted) THEN BecomeLeader(s) ELSE Step(s, {}, FALSE)
=============================================================================
