------------------------------ MODULE Observed ------------------------------
(* What one can see of the servers of a Raft, any Raft, and what Figure 2   *)
(* allows to become of one between two looks at it. There are no messages:  *)
(* what others did is known by facts, which only grow. Twin of              *)
(* check/tools/conformance/Observed.ts, with its deductions.ts, excuses.ts  *)
(* and recordFacts.ts.                                                      *)
(*                                                                          *)
(* A look is [term, vote, leader, last, saved, commit, applied, restart,    *)
(* members, written, first, hasSaved]. A log is its last entry,             *)
(* <<index, term>>: these say all that comes before it (Log Matching).      *)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANT Nobody

Empty == <<0, 0>>

\* A term that can't be known equals any. Also the applied index of a look that has none.
Unknown == -1
\* The term of an entry that a log lacks; also "in no term".
Absent == -2

\* What is known before the first look.
Start(servers, silent, bootstrap, members) ==
  [servers   |-> servers,   \* the servers that are looked at
   silent    |-> silent,    \* the others: they may have done anything
   bootstrap |-> bootstrap, \* the entries that no leader has made: the last one of each term
   members   |-> members,   \* groups of which a leader that no look shows needs majorities; {} if the members change
   first     |-> <<>>,      \* [id -> its first look]: what a server did before is unknown
   leaders   |-> <<>>,      \* [term -> [id, base, log, more]]: who led; its log when it campaigned or began,
                            \* and as far as it is known; whether it may have sent more than looks show
   moves     |-> {},        \* [id, before, after]: looks between which a term or a vote changed
   votes     |-> {},        \* <<term, voter, candidate>>
   held      |-> {},        \* <<term, id, index>>: entries of a term that somebody may have acknowledged in it
   truncated |-> {},        \* <<id, log>>: logs that a server has truncated, and that its disk may still have
   values    |-> {},        \* <<<<index, term>>, value>>
   changes   |-> {},        \* entries that change the members
   committed |-> Empty,
   by        |-> 0]         \* the latest term in which that may have been committed: later leaders have it

upToDate(c, l) == c[2] > l[2] \/ (c[2] = l[2] /\ c[1] >= l[1])

bootstrapTerm(f, k) ==
  LET terms == {l[2] : l \in {l \in f.bootstrap : k <= l[1]}}
  IN IF terms = {} THEN Absent ELSE CHOOSE t \in terms : \A u \in terms : t <= u

isBootstrap(f, log) == log[1] > 0 /\ bootstrapTerm(f, log[1]) = log[2]

\* The recursion continues with a shorter log, so it ends whatever the facts are.
RECURSIVE termAt(_, _, _)
termAt(f, log, k) ==
  IF k = 0 THEN 0 ELSE
  IF k > log[1] THEN Absent ELSE
  IF k = log[1] THEN log[2] ELSE
  IF isBootstrap(f, log) THEN bootstrapTerm(f, k) ELSE
  IF log[2] \notin DOMAIN f.leaders THEN Unknown ELSE
  LET base == f.leaders[log[2]].base
  IN IF base[1] >= log[1] THEN Unknown ELSE IF k > base[1] THEN log[2] ELSE termAt(f, base, k)

mayEqual(t, u) == t = u \/ t = Unknown \/ u = Unknown

\* Whether l is how m begins, or all of it.
begins(f, l, m) ==
  l[1] = 0 \/ (l[1] <= m[1] /\ (l[2] <= m[2] \/ m[2] = Unknown) /\ mayEqual(termAt(f, m, l[1]), l[2]))

since(f, i) == IF i \in DOMAIN f.first THEN f.first[i].term ELSE 0

\* Whether no look shows what i did in term t.
isUnseen(f, i, t) == i \in f.silent \/ t < since(f, i)

\* Whether i may have campaigned in term t before its first look.
hasAskedUnseen(f, i, t) ==
  \/ isUnseen(f, i, t)
  \/ i \in DOMAIN f.first /\ f.first[i].term = t /\ (f.first[i].leader \/ f.first[i].vote = i \/ f.first[i].last[2] = t)

isMajority(members, S) == \A group \in members : 2 * Cardinality(group \cap S) > Cardinality(group)

\* Whether a majority may have elected i in term t before i's first look.
mayHaveLedUnseen(f, i, t) ==
  LET mayHaveVoted(j) ==
        \/ <<t, j, i>> \in f.votes
        \/ /\ \A v \in f.votes : ~ (v[1] = t /\ v[2] = j)
           /\ \/ j \in f.silent \/ t <= since(f, j)
              \/ \E m \in f.moves : m.id = j /\ m.before.term <= t /\ t < m.after.term
  IN hasAskedUnseen(f, i, t) /\ mayHaveVoted(i) /\ isMajority(f.members, {j \in UNION f.members : mayHaveVoted(j)})

\* Whether one of these terms may have had a leader that no look shows.
hasUnknownLeader(f, from, to) ==
  \E t \in (from .. to) \ DOMAIN f.leaders : t > 0 /\ \E i \in f.servers \cup f.silent : mayHaveLedUnseen(f, i, t)

mayHaveHad(f, t, log) ==
  \/ begins(f, log, f.leaders[t].log)
  \/ f.leaders[t].more /\ log[2] = t /\ log[1] > f.leaders[t].log[1]

\* Whether i may have this log from who led in one of these terms; from itself only what it has made.
isFromLeader(f, i, log, from, to) ==
  \/ \E t \in DOMAIN f.leaders \cap (from .. to) : mayHaveHad(f, t, log) /\ (f.leaders[t].id # i \/ log[2] = t)
  \/ hasUnknownLeader(f, from, to)

\* Whether the first entry that log m lacks of log l may conflict with the log of a leader of these terms.
conflicts(f, l, m, from, to) ==
  \/ hasUnknownLeader(f, from, to)
  \/ \E t \in DOMAIN f.leaders \cap (from .. to) :
       LET log == f.leaders[t].log
           k == IF m[1] < log[1] THEN m[1] + 1 ELSE log[1]
       IN /\ l[2] # t
          /\ \/ termAt(f, log, k) # termAt(f, l, k) \/ termAt(f, log, k) = Unknown
             \/ f.leaders[t].more /\ log[1] <= m[1] /\ termAt(f, l, log[1] + 1) # t

\* Whether i's log may change from l to m in these terms: to a leader's log, by deleting part of a conflicting tail,
\* or by bootstrapping.
mayBecome(f, i, l, m, from, to) ==
  \/ isFromLeader(f, i, m, from, to)
  \/ begins(f, m, l) /\ conflicts(f, l, m, from, to)
  \/ isBootstrap(f, m) /\ begins(f, l, m)

\* The logs that a server may have had in term t before it heard its leader: the one it came with, or already the next.
logsIn(f, move, t) ==
  LET a == move.before
      b == move.after
  IN IF a.last = b.last THEN {a.last} ELSE
     (IF mayBecome(f, move.id, a.last, b.last, t, b.term) THEN {a.last} ELSE {})
     \cup (IF mayBecome(f, move.id, a.last, b.last, a.term, t - 1) THEN {b.last} ELSE {})

isQuorum(a, b, S) == isMajority(a.members, S) \/ isMajority(b.members, S)

\* The logs that i may have asked with in term t.
asked(f, i, t) ==
  UNION {logsIn(f, m, t) : m \in {m \in f.moves :
    /\ m.id = i
    /\ \/ m.after.term = t /\ m.after.vote = i /\ ~ (m.before.term = t /\ m.before.vote = i)
       \/ m.before.term < t /\ t < m.after.term}}

\* Whether a server with one of these logs may vote for i in term t.
mayVoteFor(f, logs, i, t) == hasAskedUnseen(f, i, t) \/ \E c \in asked(f, i, t), l \in logs : upToDate(c, l)

\* Who has voted for i in term t, or may have between two looks.
voters(f, i, t) ==
  {j \in f.servers \cup f.silent :
     \/ <<t, j, i>> \in f.votes
     \/ /\ \A v \in f.votes : ~ (v[1] = t /\ v[2] = j)
        /\ \/ isUnseen(f, j, t)
           \/ \E m \in f.moves : m.id = j /\ m.before.term <= t /\ t < m.after.term
                                /\ mayVoteFor(f, logsIn(f, m, t), i, t)}

\* Who may have acknowledged an entry in its term. A server that did so before its first look still has it there.
holders(f, log) ==
  {j \in f.servers : \/ \E h \in f.held : h[1] = log[2] /\ h[2] = j /\ h[3] >= log[1]
                     \/ /\ j \in DOMAIN f.first /\ f.first[j].term >= log[2] /\ f.first[j].saved >= log[1]
                        /\ begins(f, log, f.first[j].last)}
  \cup f.silent

(* What a look tells of its server i, which was a and is b. *)

told(f, i, a, b) ==
  [f EXCEPT !.votes = IF b.vote = Nobody THEN @ ELSE @ \cup {<<b.term, i, b.vote>>},
            !.moves = IF b.term > a.term \/ b.vote # a.vote THEN @ \cup {[id |-> i, before |-> a, after |-> b]} ELSE @]

\* A leader that leads no longer may have sent entries that its log has lost since.
deposed(f, i, a, b) ==
  IF ~ a.leader \/ (b.leader /\ b.term = a.term) \/ f.leaders[a.term].id # i THEN f ELSE
  LET leader == f.leaders[a.term]
      log == IF b.last[2] = a.term /\ b.last[1] > leader.log[1] THEN b.last ELSE leader.log
  IN [f EXCEPT !.leaders[a.term] = [leader EXCEPT !.log = log, !.more = @ \/ log # b.last]]

\* The term in which b shows that i leads, or has led since a: then entries of its term tell; else Absent.
\* A server that needs no other vote may have asked for it since a, too.
ledIn(f, i, a, b) ==
  LET t == b.last[2]
      hasAsked == (t = a.term /\ a.vote = i) \/ (t = b.term /\ b.vote = i /\ isQuorum(a, b, {i}))
      hasRival == \E j \in (f.servers \cup f.silent) \ {i} : mayHaveLedUnseen(f, j, t)
  IN IF b.leader THEN b.term ELSE
     IF hasAsked /\ a.last # b.last /\ t \notin DOMAIN f.leaders /\ ~ hasRival THEN t ELSE Absent

led(f, i, a, b) ==
  LET t == ledIn(f, i, a, b)
  IN IF t = Absent THEN f ELSE
     IF t \notin DOMAIN f.leaders THEN [f EXCEPT !.leaders = (t :> [id |-> i, base |-> a.last, log |-> b.last, more |-> ~ b.leader]) @@ @] ELSE
     IF f.leaders[t].id = i THEN [f EXCEPT !.leaders[t].log = b.last] ELSE f

\* Whoever has an entry shows that its leader had it.
logged(f, a, b) ==
  LET t == b.last[2]
  IN IF b.leader \/ a.last = b.last \/ t \notin DOMAIN f.leaders \/ t < a.term THEN f ELSE
     IF f.leaders[t].more /\ b.last[1] > f.leaders[t].log[1] THEN [f EXCEPT !.leaders[t].log = b.last] ELSE f

\* The truncated logs that the disk may still have: those that begin with all that is saved.
\* A truncation may be unsaved only while every look tells how far the log is saved.
truncated(f, i, a, b) ==
  LET known == {t \in f.truncated : t[1] = i}
      logs == IF begins(f, a.last, b.last) THEN known ELSE known \cup {<<i, a.last>>}
      saved == <<b.saved, termAt(f, b.last, b.saved)>>
      onDisk == IF b.restart \/ ~ b.hasSaved THEN {} ELSE {t \in logs : t[2][1] > b.saved /\ begins(f, saved, t[2])}
  IN [f EXCEPT !.truncated = (@ \ known) \cup onDisk]

\* The n-th entry that b tells.
entry(b, n) == <<b.written.from + n - 1, b.written.entries[n].term>>
changing(b) == {n \in DOMAIN b.written.entries : b.written.entries[n].changesMembers}

written(f, b) ==
  LET entries == b.written.entries
  IN [f EXCEPT !.values = @ \cup {<<entry(b, n), entries[n].value>> : n \in DOMAIN entries},
               !.changes = @ \cup {entry(b, n) : n \in changing(b)}]

\* The entries that a log shows to be acknowledged: those of the terms that the server has been in.
RECURSIVE acknowledged(_, _, _, _, _)
acknowledged(f, i, from, log, saved) ==
  IF log[1] = 0 \/ log[2] < from THEN {} ELSE
  {<<log[2], i, IF log[1] < saved THEN log[1] ELSE saved>>}
  \cup (IF log[2] \in DOMAIN f.leaders /\ f.leaders[log[2]].base[2] < log[2]
        THEN acknowledged(f, i, from, f.leaders[log[2]].base, saved) ELSE {})

held(f, i, from, b) == [f EXCEPT !.held = @ \cup acknowledged(f, i, from, b.last, b.saved)]

(* The rules, for server i that was a and is b. *)

\* currentTerm is on disk, and never falls; and who leads in a term sends no entries of later ones.
Terms(f, i, a, b) == (b.last[2] <= b.term \/ isBootstrap(f, b.last)) /\ b.term >= a.term

\* votedFor is on disk: a vote is for the whole of the term.
Votes(f, i, a, b) == b.term # a.term \/ a.vote = Nobody \/ a.vote = b.vote

\* Fig2.L2: a leader's log grows by its own entries alone.
AppendOnly(f, i, a, b) ==
  LET t == ledIn(f, i, a, b)
  IN t = Absent \/ a.last = b.last \/ (b.last[2] = t /\ b.last[1] > a.last[1] /\ ~ isBootstrap(f, <<a.last[1] + 1, t>>))

\* Fig2.C2: a leader has a majority's votes. Others can vote only for who has asked, which is a look before.
Elected(f, i, a, b) ==
  LET t == ledIn(f, i, a, b)
  IN \/ t = Absent
     \/ t \in DOMAIN f.leaders /\ f.leaders[t].id = i
     \/ /\ b.leader => b.vote = i
        /\ isQuorum(a, b, IF a.term = t /\ a.vote = i THEN voters(f, i, t) ELSE {i})

\* A first look fits the looks at the other servers: its leader may have been elected, and a leader has had its log.
Began(f, i, a, b) ==
  b.first => IF b.leader THEN mayHaveLedUnseen(f, i, b.term)
             ELSE b.last[1] = 0 \/ isBootstrap(f, b.last) \/ isFromLeader(f, i, b.last, b.last[2], b.term)

\* Fig2.RV2
Voting(f, i, a, b) ==
  \/ b.vote \in {Nobody, i}
  \/ b.term = a.term /\ b.vote = a.vote
  \/ mayVoteFor(f, logsIn(f, [id |-> i, before |-> a, after |-> b], b.term), b.vote, b.term)

\* A log that its own crash has shortened, by entries that were on their way to the disk.
isCut(f, a, b) == b.restart /\ begins(f, b.last, a.last) /\ b.last[1] >= a.saved

\* Any server may send a snapshot of committed entries.
isCommittedSnapshot(f, a, b) ==
  b.written.snapshot = b.last[1] /\ begins(f, b.last, f.committed) /\ ~ begins(f, b.last, a.last)

\* A crash brings back entries whose truncation was not saved.
isUndoneTruncation(f, i, a, b) ==
  b.restart /\ b.last[1] >= a.saved /\ \E t \in f.truncated : t[1] = i /\ begins(f, b.last, t[2])

\* Fig2.AE2, Fig2.AE4: a log changes only to what a leader has, or on the way there; or to a committed snapshot, or
\* to what its disk has.
Sent(f, i, a, b) ==
  \/ b.leader \/ a.last = b.last \/ isCut(f, a, b) \/ mayBecome(f, i, a.last, b.last, a.term, b.term)
  \/ isCommittedSnapshot(f, a, b) \/ isUndoneTruncation(f, i, a, b)

\* Fig2.AE3, and that log[] is on disk: only what conflicts with a leader's log is lost.
Kept(f, i, a, b) ==
  \/ b.leader \/ a.last = b.last \/ isCut(f, a, b) \/ ~ begins(f, b.last, a.last)
  \/ b.last[1] >= a.commit /\ conflicts(f, a.last, b.last, a.term, b.term)

\* Fig2.AE2, Fig2.AE3, if looks tell entries: they are those of a leader's log, and so is what comes before them.
Fitting(f, i, a, b) ==
  LET prev == b.written.from - 1
  IN \/ b.written.from = 0
     \/ /\ b.written.snapshot >= prev \/ mayEqual(termAt(f, a.last, prev), termAt(f, b.last, prev))
        /\ \A n \in DOMAIN b.written.entries : mayEqual(entry(b, n)[2], termAt(f, b.last, entry(b, n)[1]))

\* Log Matching, if looks tell what entries hold.
Matching(f, i, a, b) ==
  \A n \in DOMAIN b.written.entries, v \in f.values : v[1] = entry(b, n) => v[2] = b.written.entries[n].value

\* Diss. 4.1: a leader begins one change of the members at a time.
OneChange(f, i, a, b) ==
  b.leader => \A n \in changing(b) : entry(b, n)[2] = b.term =>
    \A c \in f.changes \cup {entry(b, m) : m \in changing(b)} :
      \/ c[1] >= entry(b, n)[1] \/ c[1] <= b.commit \/ c[1] <= f.committed[1]
      \/ termAt(f, b.last, c[1]) # c[2]

\* commitIndex never falls, but by a restart; and what is committed is stored.
Commits(f, i, a, b) == (b.restart \/ b.commit >= a.commit) /\ b.commit <= b.last[1]

at(f, log, k) == <<k, termAt(f, log, k)>>

\* The entry of its own term that a majority must hold before the leader of term t may commit entry k.
\* If the base ends in term t, the leader's first entry is unknown.
needed(f, t, k) ==
  LET base == f.leaders[t].base
  IN <<IF k > base[1] \/ (base[2] = t /\ ~ isBootstrap(f, base)) THEN k ELSE base[1] + 1, t>>

\* The terms of a and b in which i has led with b's committed entries in its log.
termsLed(f, i, a, b) ==
  {t \in {a.term, b.term} \cap DOMAIN f.leaders :
     f.leaders[t].id = i /\ begins(f, at(f, b.last, b.commit), f.leaders[t].log)}

\* The entries by which i, as a leader, has committed what b shows. A commit index may rise to such an entry in steps.
ownCommits(f, i, a, b) ==
  {own \in {needed(f, t, b.commit) : t \in termsLed(f, i, a, b)} : isQuorum(a, b, holders(f, own))}

\* What b shows to be committed, and by which term.
counted(f, i, a, b) ==
  LET log == at(f, b.last, b.commit)
      owns == ownCommits(f, i, a, b)
  IN IF log[2] = Unknown \/ isBootstrap(f, log) \/ owns = {} THEN [log |-> log, by |-> b.term] ELSE
     LET own == CHOOSE own \in owns : \A other \in owns : own[2] >= other[2] IN [log |-> own, by |-> own[2]]

\* Whether a leader may have committed what b shows before that leader's first look.
isCommittedUnseen(f, a, b) ==
  LET t == termAt(f, b.last, b.commit)
  IN \/ \E j \in DOMAIN f.first : f.first[j].leader /\ f.first[j].term <= b.term /\ f.first[j].commit >= b.commit
     \/ ~ (a.leader /\ b.leader /\ a.term = b.term) /\ (t = Unknown \/ hasUnknownLeader(f, t, b.term))

\* Fig2.L4, Fig2.AE5: a leader commits what a majority holds of its term's entries; others what leaders have.
Counting(f, i, a, b) ==
  \/ b.commit <= f.committed[1]
  \/ isBootstrap(f, at(f, b.last, b.commit))
  \/ ownCommits(f, i, a, b) # {}
  \/ isCommittedUnseen(f, a, b)

\* Fig2.A1: lastApplied falls only by a restart, and rises only up to commitIndex. A state machine that is read from
\* disk or from a snapshot may be ahead of commitIndex, by committed entries.
Applying(f, i, a, b) ==
  LET last == at(f, b.last, b.applied)
  IN \/ b.applied = Unknown
     \/ /\ b.applied >= a.applied \/ b.restart
        /\ \/ b.applied <= b.commit \/ b.applied <= a.applied
           \/ /\ b.applied <= b.last[1] /\ (b.restart \/ b.applied <= b.written.snapshot)
              /\ \/ begins(f, last, f.committed) \/ isBootstrap(f, last)
                 \/ isCommittedUnseen(f, a, [b EXCEPT !.commit = b.applied])

\* Figure 3: a term has one leader.
OneLeader(f, i, a, b) == LET t == ledIn(f, i, a, b) IN t = Absent \/ t \notin DOMAIN f.leaders \/ f.leaders[t].id = i

\* Figure 3: leaders have what was committed in earlier terms.
Complete(f, i, a, b) ==
  LET t == ledIn(f, i, a, b)
  IN t = Absent \/ t \in DOMAIN f.leaders \/ f.by >= t \/ begins(f, f.committed, a.last)

\* Fig2.AE5: whatever is counted as committed is what leaders have committed.
Agreed(f, i, a, b) == b.commit > f.committed[1] \/ begins(f, at(f, b.last, b.commit), f.committed)

\* Figure 3: what is committed stays, and later leaders have it.
Durable(f, i, a, b) ==
  LET last == counted(f, i, a, b).log
  IN \/ b.commit <= f.committed[1]
     \/ /\ begins(f, f.committed, last)
        /\ \A t \in DOMAIN f.leaders : t > counted(f, i, a, b).by => begins(f, last, f.leaders[t].base)

committed(f, i, a, b) ==
  IF b.commit <= f.committed[1] THEN f ELSE
  LET now == counted(f, i, a, b) IN [f EXCEPT !.committed = now.log, !.by = now.by]

\* Server i, which was a, is b: what is known afterwards, or nothing if a rule forbids it.
take(f, i, a, b) ==
  LET f1 == deposed(told(f, i, a, b), i, a, b)
      f2 == led(f1, i, a, b)
      f3 == truncated(logged(f2, a, b), i, a, b)
      f4 == held(written(f3, b), i, a.term, b)
  IN IF /\ Terms(f1, i, a, b) /\ Votes(f1, i, a, b) /\ AppendOnly(f1, i, a, b) /\ Elected(f1, i, a, b)
        /\ OneLeader(f1, i, a, b) /\ Complete(f1, i, a, b)
        /\ Began(f2, i, a, b) /\ Voting(f2, i, a, b) /\ Sent(f2, i, a, b) /\ Kept(f2, i, a, b)
        /\ Fitting(f3, i, a, b) /\ Matching(f3, i, a, b) /\ OneChange(f3, i, a, b)
        /\ Commits(f4, i, a, b) /\ Agreed(f4, i, a, b) /\ Counting(f4, i, a, b) /\ Durable(f4, i, a, b)
        /\ Applying(f4, i, a, b)
     THEN {committed(f4, i, a, b)}
     ELSE {}

\* Where a server begins. This is learned of all servers at the start; each first look is also taken, in its place.
begin(f, i, b) ==
  [f EXCEPT !.first = (i :> b) @@ @,
            !.votes = IF b.vote = Nobody THEN @ ELSE @ \cup {<<b.term, i, b.vote>>},
            !.leaders = IF ~ b.leader THEN @
                        ELSE @ @@ (b.term :> [id |-> i, base |-> b.last, log |-> b.last, more |-> FALSE])]
=============================================================================
