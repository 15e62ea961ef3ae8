------------------------------- MODULE Server -------------------------------
(* Figure 2, "State", and Figure 13's: one server as a record, and the only *)
(* ways to read its log and its configuration. Twin of src/raft/Server.ts.  *)
EXTENDS Naturals, FiniteSets, Sequences

CONSTANTS Nil,       \* no vote; not a server
          Bytes,     \* [value -> its length]: TLC can't measure a string
          Settings   \* [maxBatchBytes       |-> the most that the entries of one AppendEntries measure, but for a first one
                     \*  maxInflight         |-> the most entries sent to a follower ahead of its answer
                     \*  maxInflightBytes    |-> the maximum size of those entries, except for one batch; 0: no limit
                     \*  maxUncommittedBytes |-> the most that a leader's uncommitted entries measure, but for a first one
                     \*  chunkSize           |-> the most pieces of a snapshot in one InstallSnapshot
                     \*  preVote             |-> whether a server asks before it campaigns (diss. 9.6),
                     \*  checkQuorum         |-> whether a leader without a quorum steps down, and who hears a leader votes
                     \*                         for nobody (diss. 4.2.3, 6.2)
                     \*  lease               |-> for how long, by its own clock, a leader may answer reads without asking
                     \*                         anybody (diss. 6.4.1); 0: never. It takes checkQuorum]

Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Min(S) == CHOOSE x \in S : \A y \in S : x <= y

\* Who takes part (6).
\*   voters    one group; or C_old and C_new, on the way from one to the other: then each decision takes a majority of both
\*   learners  they get the log, and have no vote (diss. 4.2.1)
Configuration(voters, learners) == [voters |-> voters, learners |-> learners]

\* That of a server which waits to be added to a cluster.
NoConfiguration == Configuration(<<{}>>, {})

\* Who votes in a configuration, in either half of it.
Voters(configuration) == UNION {configuration.voters[n] : n \in DOMAIN configuration.voters}

\* Who gets the log in a configuration.
Members(configuration) == Voters(configuration) \cup configuration.learners

\* `members` with the same value each.
forAll(members, value) == [j \in members |-> value]

\* Nothing of a snapshot has arrived.
NoPartial == [lastIncludedIndex |-> 0, data |-> <<>>]

\* A server that has never run (Figure 2, initial values).
InitServer(id, configuration) ==
  LET members == Members(configuration) IN
  [id           |-> id,
   members      |-> members,              \* everyone in the configuration that this server goes by (InForce)
   \* Persistent: on disk before a step's messages leave, except for a leader's new entries (Unsaved.tla).
   currentTerm  |-> 0,
   votedFor     |-> Nil,
   log          |-> [lastIncludedIndex |-> 0, lastIncludedTerm |-> 0, entries |-> <<>>],
   \* What the log's first entries amounted to, in pieces, and the configuration then.
   snapshot     |-> [configuration |-> configuration, data |-> <<>>],
   \* Volatile.
   role         |-> "follower",
   votesGranted |-> {},                   \* while candidate or pre-candidate: who granted (or would grant) its vote
   commitIndex  |-> 0,
   lastApplied  |-> 0,
   leaderContact |-> FALSE,               \* heard a leader within the minimum election timeout
   partial      |-> NoPartial,            \* the first pieces of a snapshot that is arriving
   \* Volatile, leaders only: otherwise as here.
   nextIndex    |-> forAll(members, 1),
   matchIndex   |-> forAll(members, 0),
   pipelined    |-> {},                   \* who is sent entries ahead of its answers; the others are probed
   snapshotOffset |-> forAll(members, 0), \* how many pieces of the snapshot each has acknowledged
   recentActive |-> {},                   \* who has answered since the last CheckQuorum
   round        |-> 0,                    \* the latest round of heartbeats, named by what the leader's clock showed when it
                                          \* began; 0: rounds aren't told apart
   answered     |-> forAll({}, 0),        \* the latest round that each has answered; without those who have answered none
   handedOver   |-> FALSE]                \* whether it has told another server to campaign (diss. 3.10)

\* Index of the last entry; 0 when there never was one.
lastIndex(log) == log.lastIncludedIndex + Len(log.entries)

\* The entry at k, for lastIncludedIndex < k <= lastIndex.
entryAt(log, k) == log.entries[k - log.lastIncludedIndex]

\* The term of the entry at k, for lastIncludedIndex <= k <= lastIndex; 0 at 0.
termAt(log, k) == IF k = log.lastIncludedIndex THEN log.lastIncludedTerm ELSE entryAt(log, k).term

lastTerm(log) == termAt(log, lastIndex(log))

\* What an entry measures; also an empty one costs something. Configurations, of which there are few, cost only that.
Size(entry) == IF entry.type = "configuration" THEN 1 ELSE 1 + Bytes[entry.value]

\* What the entries from..to measure.
RECURSIVE sizeOf(_, _, _)
sizeOf(log, from, to) == IF from > to THEN 0 ELSE Size(entryAt(log, from)) + sizeOf(log, from + 1, to)

\* The entries from..to.
entriesFrom(log, from, to) == SubSeq(log.entries, from - log.lastIncludedIndex, to - log.lastIncludedIndex)

\* The log without what a snapshot at k replaces, for lastIncludedIndex <= k <= lastIndex (7).
compact(log, k) ==
  [lastIncludedIndex |-> k, lastIncludedTerm |-> termAt(log, k), entries |-> entriesFrom(log, k + 1, lastIndex(log))]

\* The log up to and including k, then `entries`.
replaceAfter(log, k, entries) ==
  [log EXCEPT !.entries = SubSeq(@, 1, k - log.lastIncludedIndex) \o entries]

\* Where the log up to k has its last configuration; lastIncludedIndex: in the snapshot.
configurationIndex(log, k) ==
  Max({log.lastIncludedIndex} \cup {n \in log.lastIncludedIndex + 1 .. k : entryAt(log, n).type = "configuration"})

\* The configuration at k on s, for lastIncludedIndex <= k <= lastIndex.
configurationAt(s, k) ==
  LET n == configurationIndex(s.log, k)
  IN IF n = s.log.lastIncludedIndex THEN s.snapshot.configuration ELSE entryAt(s.log, n).value

\* The configuration that s goes by: the newest one that its log holds. A configuration takes effect when it is
\* appended, without waiting for its commit (6).
InForce(s) == configurationAt(s, lastIndex(s.log))

\* Everyone else in the configuration that s goes by.
Peers(s) == s.members \ {s.id}

\* Whether `ids` are a majority of the configuration that s goes by; of both halves, if it has two (6).
IsQuorum(s, ids) ==
  LET voters == InForce(s).voters
  IN \A n \in DOMAIN voters : 2 * Cardinality(ids \cap voters[n]) > Cardinality(voters[n])

\* s, whose log may have another last configuration than before, with the members that this has, and a row for each of them
\* in every table. A leader keeps the others' rows, too: what it knows of their logs is still true when they come back.
Meet(s) ==
  LET members == Members(InForce(s))
      kept(table) == IF s.role = "leader" THEN DOMAIN table ELSE {}
      rows(table, value) == [j \in members \cup kept(table) |-> IF j \in kept(table) THEN table[j] ELSE value]
  IN [s EXCEPT !.members = members, !.nextIndex = rows(s.nextIndex, 1), !.matchIndex = rows(s.matchIndex, 0),
               !.snapshotOffset = rows(s.snapshotOffset, 0)]
=============================================================================
