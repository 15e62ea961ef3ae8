----------------------------- MODULE Properties -----------------------------
(* What must hold: Figure 3 and the invariants behind it, of states and of  *)
(* steps. Twin of check/models/raft/Properties.ts.                                 *)
EXTENDS World

(* Of states. *)

\* Figure 3: no term has two leaders (5.2), at the same time or not.
ElectionSafety ==
  \A a, b \in ghost.leaders : a.term = b.term => a.leader = b.leader

\* Figure 3: two logs that have the same term at some index are equal from their start
\* to that index (5.3).
LogMatching ==
  Pairwise(LAMBDA s, t :
    LET a == s.log
        b == t.log
        shared == Max({a.lastIncludedIndex, b.lastIncludedIndex}) + 1 .. Min({lastIndex(a), lastIndex(b)})
    IN \* Entry by entry: that those before are identical follows from the one before.
       \A k \in shared : termAt(a, k) = termAt(b, k) =>
         entryAt(a, k) = entryAt(b, k) /\ (k - 1 \in shared => termAt(a, k - 1) = termAt(b, k - 1)), servers)

\* Figure 3: every leader holds all entries that were committed in earlier terms (5.4). The term that counts is
\* the one in which an entry was committed, not the one in which it was written.
LeaderCompleteness ==
  EachWith(LAMBDA s, committed : s.role = "leader" =>
    \A k \in DOMAIN committed : (committed[k].term < s.currentTerm /\ k > s.log.lastIncludedIndex) =>
      k <= lastIndex(s.log) /\ entryAt(s.log, k) = committed[k].entry, servers, ghost.committed)

\* Figure 3: no two servers ever apply different entries at one index (5.4.3).
\* Here this already holds for the entries that a server counts as committed.
StateMachineSafety ==
  EachWith(LAMBDA s, committed :
    \A k \in s.log.lastIncludedIndex + 1 .. s.commitIndex :
      /\ k <= lastIndex(s.log)
      /\ k <= Len(committed)
      /\ entryAt(s.log, k) = committed[k].entry, servers, ghost.committed)

\* What the first k committed entries make of the state machine.
RECURSIVE CommittedMachine(_, _)
CommittedMachine(committed, k) == IF k = 0 THEN <<>> ELSE Fold(CommittedMachine(committed, k - 1), committed[k].entry)

\* A snapshot is of committed entries, the last of which has the term that it says (7).
SnapshotIsCommitted ==
  EachWith(LAMBDA s, committed :
    /\ s.log.lastIncludedIndex <= Len(committed)
    /\ s.log.lastIncludedTerm =
         (IF s.log.lastIncludedIndex = 0 THEN 0 ELSE committed[s.log.lastIncludedIndex].entry.term)
    /\ s.partial.lastIncludedIndex <= Len(committed), servers, ghost.committed)

\* A snapshot is what those entries make of the state machine; the first pieces of one, too, while it arrives.
SnapshotIsFold ==
  EachWith(LAMBDA s, committed :
    /\ s.snapshot.data = CommittedMachine(committed, s.log.lastIncludedIndex)
    /\ s.partial.data = SubSeq(CommittedMachine(committed, s.partial.lastIncludedIndex), 1, Len(s.partial.data)),
    servers, ghost.committed)

\* Whether `ids` are a majority of each half of a configuration. (Properties count for themselves: a wrong IsQuorum must not
\* blind them.)
areMajority(ids, configuration) ==
  \A n \in DOMAIN configuration.voters :
    2 * Cardinality(ids \cap configuration.voters[n]) > Cardinality(configuration.voters[n])

\* Whatever is committed is stored by a majority of the configuration that committed it.
CommittedIsDurable ==
  \A k \in DOMAIN ghost.committed :
    areMajority({j \in Server : \/ k <= servers[j].log.lastIncludedIndex
                                \/ /\ k <= lastIndex(servers[j].log)
                                   /\ entryAt(servers[j].log, k) = ghost.committed[k].entry},
                ghost.committed[k].configuration)

\* What a leader takes for stored by a follower of its term is stored there.
MatchIndexIsTrue ==
  Pairwise(LAMBDA s, t :
    (s.role = "leader" /\ t.id \in DOMAIN s.matchIndex /\ t.currentTerm = s.currentTerm) =>
      /\ s.matchIndex[t.id] <= Min({lastIndex(s.log), lastIndex(t.log)})
      /\ \A k \in t.log.lastIncludedIndex + 1 .. s.matchIndex[t.id] :
           k > s.log.lastIncludedIndex => entryAt(s.log, k) = entryAt(t.log, k), servers)

\* A candidate's votes were cast for it.
VotesAreCast ==
  Pairwise(LAMBDA s, t :
    (s.role = "candidate" /\ t.id \in s.votesGranted /\ t.currentTerm = s.currentTerm) => t.votedFor = s.id, servers)

\* The indices of one server, and its log, are in order; and what doesn't apply to its role is as it was at first.
WellFormed ==
  Each(LAMBDA s :
    /\ s.role # "leader" => /\ s.nextIndex = forAll(s.members, 1)
                            /\ s.matchIndex = forAll(s.members, 0)
                            /\ s.recentActive = {}
                            /\ s.pipelined = {}
                            /\ s.snapshotOffset = forAll(s.members, 0)
                            /\ s.round = 0 /\ s.answered = forAll({}, 0)
                            /\ ~ s.handedOver
    /\ s.role \notin {"candidate", "preCandidate"} => s.votesGranted = {}
    /\ s.log.lastIncludedIndex <= s.lastApplied
    /\ s.lastApplied <= s.commitIndex
    /\ s.commitIndex <= lastIndex(s.log)
    /\ lastTerm(s.log) <= s.currentTerm
    /\ \A k \in s.log.lastIncludedIndex + 1 .. lastIndex(s.log) : termAt(s.log, k - 1) <= termAt(s.log, k)
    /\ s.role = "leader" => /\ \A j \in Peers(s) : s.matchIndex[j] < s.nextIndex[j]
                            /\ s.pipelined \subseteq Peers(s), servers)

\* The entries of the log that are in flight to j fit the window in bytes, or are one batch.
bytesAreBounded(s, j) ==
  LET first == Max({s.matchIndex[j], s.log.lastIncludedIndex}) + 1
      last == s.nextIndex[j] - 1
  IN \/ Settings.maxInflightBytes = 0
     \/ first >= last
     \/ sizeOf(s.log, first, last) <= Max({Settings.maxInflightBytes, Settings.maxBatchBytes})

\* A leader has at most the window's entries under way to a follower; and a snapshot, or part of it, is what one gets whose
\* next entry the log lacks, and nobody else.
FlowIsBounded ==
  Each(LAMBDA s : \A j \in Peers(s) :
    /\ j \in s.pipelined => /\ s.nextIndex[j] > s.log.lastIncludedIndex
                            /\ s.nextIndex[j] - 1 <= s.matchIndex[j] + Settings.maxInflight
                            /\ bytesAreBounded(s, j)
    /\ s.snapshotOffset[j] > 0 => /\ s.nextIndex[j] <= s.log.lastIncludedIndex
                                  /\ s.snapshotOffset[j] <= Len(s.snapshot.data), servers)

\* Who hears a leader hears one of its own term. (With leases, the silence outlasts the term.)
ContactIsOfTerm ==
  EachWith(LAMBDA s, leaders : (s.leaderContact /\ ~ HasLeases(s)) => \E l \in leaders : l.term = s.currentTerm,
    servers, ghost.leaders)

\* The configurations of a log follow one another as they should: voters change by C_old,new and then C_new (6). Before its
\* first one, who was waiting to be added knows none.
ChangesAreJoint ==
  Each(LAMBDA s : \A k \in s.log.lastIncludedIndex + 1 .. lastIndex(s.log) :
    entryAt(s.log, k).type = "configuration" =>
      LET before == configurationAt(s, k - 1).voters
          after == configurationAt(s, k).voters
      IN \/ before \in {after, NoConfiguration.voters}
         \/ Len(before) = 1 /\ Len(after) = 2 /\ after[1] = before[1]
         \/ Len(before) = 2 /\ after = <<before[2]>>, servers)

\* Snapshots at the same index are the same, and so is the configuration in them.
SnapshotsAgree ==
  Pairwise(LAMBDA s, t :
    (s.log.lastIncludedIndex > 0 /\ s.log.lastIncludedIndex = t.log.lastIncludedIndex) => s.snapshot = t.snapshot, servers)

\* No log has two changes that aren't committed.
OneChangeAtATime ==
  EachWith(LAMBDA s, committed :
    Cardinality({k \in Max({committed, s.log.lastIncludedIndex}) + 1 .. lastIndex(s.log) :
                   entryAt(s.log, k).type = "configuration"}) <= 1, servers, Len(ghost.committed))

\* Real time: a read that would show less than was committed when it began is never confirmed (diss. 6.4).
ReadsAreFresh == \A read \in ghost.reads : ~ Confirmed(servers[read.leader], read)

(* Of steps. A restart shows as a smaller left.restarts. *)

\* Of each server, before and after the step.
changes(P(_, _)) == Pointwise(P, servers, servers')

\* What the step sent.
sent == Difference(messages', messages)

\* Whether the same leader of the same term was there before and after.
leads(before, after) == before.role = "leader" /\ after.role = "leader" /\ after.currentTerm = before.currentTerm

\* A server's term never falls, not even over a restart.
TermMonotone == [][changes(LAMBDA before, after : after.currentTerm >= before.currentTerm)]_vars

\* One vote a term, not even forgotten in a restart (5.2).
VoteOnce ==
  [][changes(LAMBDA before, after :
       (after.currentTerm = before.currentTerm /\ before.votedFor # Nil) => after.votedFor = before.votedFor)]_vars

\* Figure 3: while a server leads, its log only grows, and its existing entries stay unchanged (5.3).
LeaderAppendOnly ==
  [][changes(LAMBDA before, after : leads(before, after) =>
       /\ lastIndex(after.log) >= lastIndex(before.log)
       /\ \A k \in after.log.lastIncludedIndex + 1 .. lastIndex(before.log) :
            entryAt(after.log, k) = entryAt(before.log, k))]_vars

\* Within one life of a server, neither index falls.
CommitMonotone ==
  [][left'.restarts # left.restarts \/ changes(LAMBDA before, after :
       after.commitIndex >= before.commitIndex /\ after.lastApplied >= before.lastApplied)]_vars

\* What a leader knows to match never shrinks while it leads.
MatchMonotone ==
  [][changes(LAMBDA before, after : leads(before, after) =>
       \A j \in DOMAIN before.matchIndex : after.matchIndex[j] >= before.matchIndex[j])]_vars

\* Only the leader of a term sends AppendEntries of that term.
AppendEntriesFromLeader ==
  [][\A m \in sent : m.type = "AppendEntriesRequest" =>
       servers'[m.source].role = "leader" /\ servers'[m.source].currentTerm = m.term]_vars

\* Beginning to ask before a campaign changes neither term nor vote (diss. 9.6).
PreVoteChangesNothing ==
  [][changes(LAMBDA before, after : (before.role # "preCandidate" /\ after.role = "preCandidate") =>
       after.currentTerm = before.currentTerm /\ after.votedFor = before.votedFor)]_vars

\* Who hears a leader, or is one, helps nobody to campaign: it answers no PreVote (diss. 9.6), and with CheckQuorum no
\* RequestVote (diss. 4.2.3), but to whom that leader has handed over.
LeaderIsKept ==
  [][\A m \in sent :
       (m.type = "PreVoteResponse" \/ (m.type = "RequestVoteResponse" /\ Settings.checkQuorum)) =>
         \/ servers[m.source].role # "leader" /\ ~ servers[m.source].leaderContact
         \/ /\ m.type = "RequestVoteResponse"
            /\ \E r \in messages : r.type = "RequestVoteRequest" /\ r.transfer /\ r.source = m.dest /\ r.dest = m.source]_vars

\* A leader begins to count anew who answers only after it has counted a majority, with itself (diss. 6.2).
QuorumIsConfirmed ==
  [][changes(LAMBDA before, after : (leads(before, after) /\ ~ (before.recentActive \subseteq after.recentActive)) =>
       areMajority(before.recentActive \cup {before.id}, InForce(before)))]_vars

\* Who answers a leader of its term, and doesn't just say that the term is over, follows it (Fig2.C3).
AnswersAsFollower ==
  [][\A m \in sent :
       (\/ m.type = "AppendEntriesResponse" /\ (m.success \/ m.rejectedIndex > 0)
        \/ m.type = "InstallSnapshotResponse" /\ m.lastIncludedIndex > 0)
         => servers'[m.source].role = "follower"]_vars

\* A leader takes a command only as long as what isn't committed stays within its bound, or it is the only one.
UncommittedIsBounded ==
  [][left'.requests # left.requests => changes(LAMBDA before, after : after.log # before.log =>
       \/ before.commitIndex = lastIndex(before.log)
       \/ sizeOf(after.log, before.commitIndex + 1, lastIndex(after.log)) <= Settings.maxUncommittedBytes)]_vars

\* A leader sends its snapshot exactly to those whose next entry it lacks (7): others get AppendEntries, and none goes
\* beyond what its receiver needs next.
SnapshotWhenLogLacks ==
  [][\A m \in sent :
       LET s == servers'[m.source]
       IN /\ m.type = "InstallSnapshotRequest" => /\ s.role = "leader"
                                                 /\ s.nextIndex[m.dest] <= s.log.lastIncludedIndex
          /\ m.type = "AppendEntriesRequest" => m.prevLogIndex < s.nextIndex[m.dest]]_vars

\* Nothing takes from a server what it has appended and no leader has contradicted: the entries after a snapshot that its own
\* log agrees with stay (Fig13.IS6).
InstallKeepsSuffix ==
  [][changes(LAMBDA before, after :
       LET k == after.log.lastIncludedIndex
       IN (k > before.log.lastIncludedIndex /\ k <= lastIndex(before.log) /\ termAt(before.log, k) = after.log.lastIncludedTerm)
            => after.log = compact(before.log, k))]_vars

\* No AppendEntries carries more than the window lets through, nor, but for a first entry, more than a batch.
BatchIsBounded ==
  [][\A m \in sent : m.type = "AppendEntriesRequest" =>
       /\ Len(m.entries) <= Settings.maxInflight
       /\ Len(m.entries) <= 1 \/ sizeOf([lastIncludedIndex |-> 0, lastIncludedTerm |-> 0, entries |-> m.entries],
                                       1, Len(m.entries)) <= Settings.maxBatchBytes]_vars

\* A restart keeps the persistent state (Figure 2), and nothing else.
RestartKeeps ==
  [][left'.restarts # left.restarts => changes(LAMBDA before, after : after # before =>
       after = Meet([InitServer(before.id, before.snapshot.configuration) EXCEPT
                       !.currentTerm = before.currentTerm, !.votedFor = before.votedFor, !.log = before.log,
                       !.snapshot = before.snapshot, !.commitIndex = before.log.lastIncludedIndex,
                       !.lastApplied = before.log.lastIncludedIndex, !.leaderContact = HasLeases(before)]))]_vars

\* The log of `after` is that of `before`, and then these values as commands of its term.
appends(before, values, after) ==
  LET last == lastIndex(before.log)
  IN /\ after.log.lastIncludedIndex = before.log.lastIncludedIndex
     /\ lastIndex(after.log) = last + Len(values)
     /\ \A k \in before.log.lastIncludedIndex + 1 .. last : entryAt(after.log, k) = entryAt(before.log, k)
     /\ \A n \in DOMAIN values :
          entryAt(after.log, last + n) = [term |-> before.currentTerm, type |-> "command", value |-> values[n]]

\* The log has this entry at index k.
hasAt(log, k, entry) == log.lastIncludedIndex < k /\ k <= lastIndex(log) /\ entryAt(log, k) = entry

\* The message has this entry for index k.
carries(m, k, entry) ==
  m.type = "AppendEntriesRequest" /\ k - m.prevLogIndex \in DOMAIN m.entries /\ m.entries[k - m.prevLogIndex] = entry

\* Each command of `after` stood at its index before, or has come for that index in one of these messages.
inventsNothing(before, received, after) ==
  \A k \in after.log.lastIncludedIndex + 1 .. lastIndex(after.log) :
    LET entry == entryAt(after.log, k)
    IN entry.type = "command" => hasAt(before.log, k, entry) \/ \E m \in received : carries(m, k, entry)

\* The entries of an AppendEntries are those of the log of s.
isFromLog(m, s) ==
  m.type = "AppendEntriesRequest" => \A n \in DOMAIN m.entries : hasAt(s.log, m.prevLogIndex + n, m.entries[n])

\* Validity: a client has submitted each command in a log. A request appends its values once and in order, and every other
\* step only copies commands. A property cannot see the values of a step, so it tries each batch that leads to this log.
Validity ==
  [][/\ \A i \in Server : servers'[i].log # servers[i].log =>
          IF left'.requests = left.requests
          THEN inventsNothing(servers[i], Matching(messages, [dest |-> i]), servers'[i])
          ELSE \A values \in Batches : \A step \in ClientRequest(servers[i], values) :
                 step.server.log = servers'[i].log => appends(servers[i], values, servers'[i])
     /\ left'.requests # left.requests => \E i \in Server : servers'[i].log # servers[i].log
     /\ \A m \in sent : isFromLog(m, servers'[m.source])]_vars

\* The state machine gets each entry: only a snapshot lets lastApplied skip one (Fig2.A1).
AppliesEachEntry ==
  [][~ ApplyAlone \/ changes(LAMBDA before, after :
       after.lastApplied <= before.lastApplied + 1 \/ after.lastApplied = after.log.lastIncludedIndex)]_vars

\* Each passed CheckQuorum needs replies since the previous one: two checks in a row depose a leader that is no majority alone
\* (diss. 6.2). A check that wrongly changes nothing is no step, so the property takes both checks itself.
ChecksNeedReplies ==
  [][~ Settings.checkQuorum \/ changes(LAMBDA before, after :
       LET checked(s) == IF CheckQuorum(s) = None THEN {s} ELSE {step.server : step \in CheckQuorum(s)}
       IN \A once \in checked(after) : \A twice \in checked(once) :
            twice.role = "leader" => areMajority({after.id}, InForce(after)))]_vars

(* Refinement: Raft implements one log of values that only grows, of which each server has learnt a prefix: what its  *)
(* snapshot stands for, and its own log holds up to its commitIndex. (The state machine remembers every value.)       *)

Log == INSTANCE ReplicatedLog WITH
  log    <- Memo2(CommittedMachine, ghost.committed, Len(ghost.committed)),
  learnt <- [i \in Server |-> Memo2(MachineAt, servers[i], Min({servers[i].commitIndex, lastIndex(servers[i].log)}))]

RefinesReplicatedLog == Log!Spec

\* The same from a root in which something is committed already.
RefinesReplicatedLogSteps == Log!Steps
=============================================================================
