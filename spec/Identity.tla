------------------------------ MODULE Identity ------------------------------
(* Whose disk is whose. What a server has promised is on its disk, so       *)
(* another disk must not count for it. Each start with a disk adds a mark   *)
(* to it, which is chance. Others write down the last one: a disk that      *)
(* lacks it is another one, or an older copy. The end of the log belongs to *)
(* the identity too: a disk whose log is shorter than it was is outdated.   *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Server,     \* all that take part, as strings
          Restless,   \* those that promise, stop, and lose or copy their folders
          Restored,   \* whether a backup has made all folders
          Budgets     \* the initial value of `left`

VARIABLES servers,    \* [Server -> the record of InitSeat]
          copy,       \* of whose folder there is a copy (or ""), and the copy: [of, folder, promises]
          left        \* what may still happen: [starts, promises, wipes, clones, replacements]
vars == <<servers, copy, left>>

(* Rules for one folder. Twin of src/shell/identity/DiskIdentity.ts. *)

\* What is known of another server's disk: whether one may have promised something, and the last start that is known.
Unknown == [used |-> FALSE, starts |-> 0, mark |-> 0]
\* By a disk that nobody here has met.
Used == [Unknown EXCEPT !.used = TRUE]

\* A folder.
Blank ==
  [marks    |-> <<>>,     \* one for each start
   standing |-> "new",    \* nobody relies on it yet; "counts"; "moved": it did count, and may have gone on elsewhere since
   stopped  |-> FALSE,    \* its server has stopped in order, and not started since
   copied   |-> FALSE,    \* its files aren't those that its server wrote
   end      |-> 0,       \* the number of a record that its log has durably had
   outdated |-> FALSE,   \* a peer has shown that its log lacks an acknowledged entry
   book     |-> [j \in Server |-> Unknown]]

\* The folder once its server has started. A copy lacks whatever was promised after it was made. If the server had stopped by
\* then, others can tell whether it went on elsewhere. If not, nobody can, and it is another disk.
Begin(f, mark) ==
  IF f.copied /\ ~ f.stopped
  THEN [f EXCEPT !.marks = <<mark>>, !.standing = "new", !.copied = FALSE, !.end = 0, !.outdated = FALSE]
  ELSE [f EXCEPT !.marks = Append(@, mark), !.standing = IF f.copied /\ @ = "counts" THEN "moved" ELSE @,
                 !.stopped = FALSE, !.copied = FALSE]

\* What others write down of it.
KnownOf(f) == [used |-> TRUE, starts |-> Len(f.marks), mark |-> f.marks[Len(f.marks)]]

\* Whether this is what is known of the disk, or what has become of that.
Follows(f, known) ==
  known.starts <= Len(f.marks) /\ (known.starts = 0 \/ f.marks[known.starts] = known.mark)

\* Whether a server of which this is known may have forgotten something with this disk: then it is refused.
MayHaveForgotten(f, known) == ~ Follows(f, known) \/ (known.used /\ known.starts = 0 /\ f.standing # "counts")

\* Whether one of whom this is known can speak for the folder. For one that has moved only who was there before can: who has come
\* since needn't know of its latest start, and is refused.
CanVouch(f, known) == f.standing = "moved" => known.starts > 0

\* The folder, where this is written down of server j.
WriteDown(f, j, known) == [f EXCEPT !.book[j] = known]

\* Whether a server may count among so many once these others have written its disk down. A new one: any two such sets have more
\* servers in common than the cluster may lose beside that one, so one of them knows an earlier disk. (A majority would do for up
\* to five.) One that has moved: all, for anybody may have its latest promise. A founder: all, because any of them may have the
\* cluster's data under another list.
Enough(f, founder, many, others) ==
  IF f.standing = "moved" \/ founder THEN others = many - 1 ELSE 2 * others >= many - 1 + (many - 1) \div 2

\* Whether the folder's log, whose last record has this number, has lost its end. The numbers of records only grow, also when a
\* record truncates a conflicting suffix or installs a snapshot.
IsOutdated(f, end) == f.outdated \/ end < f.end

\* The folder once the record with this number is durable. A shorter log never erases the evidence against it.
RecordEnd(f, end) == IF IsOutdated(f, end) THEN f ELSE [f EXCEPT !.end = end]

\* Whether a log with this current term and last index can be that of a follower which has acknowledged that index in that term.
\* Only the leader of a later term may truncate the entry, and the follower saves that term with the truncation.
Reaches(log, acknowledged) ==
  log.term > acknowledged.term \/ (log.term = acknowledged.term /\ log.index >= acknowledged.index)

\* The folder, which started with this log, once a peer has said what the server acknowledged before that start.
Confront(f, log, acknowledged) == IF Reaches(log, acknowledged) THEN f ELSE [f EXCEPT !.outdated = TRUE]

\* The folder under a new id, which has promised nothing.
Renew(f) == [f EXCEPT !.standing = "new", !.end = 0, !.outdated = FALSE]

(* The servers. Twin of check/models/disk/Identity.ts. There is one folder where the others look for a server; who starts another one   *)
(* elsewhere isn't asked anything there. Raft itself isn't here: a promise is whatever the others rely on.                      *)

InitSeat ==
  [up       |-> FALSE,
   folder   |-> Blank,
   promises |-> 0,       \* how much it has promised with this folder: the records of its log
   heard    |-> 0,       \* the latest of them that a peer has heard of
   found    |-> 0,       \* `promises` at its start, while it is up
   told     |-> 0,       \* `heard` at its start, while it is up
   exposed  |-> 0,       \* proof only: its promises since its last start, stop or new segment
   vouched  |-> {},      \* who has written its disk down since it started, until it counts
   starts   |-> 0,       \* of all of its disks
   promised |-> 0]       \* proof only: by all of its disks, except those whose loss may go unnoticed (`CutAction`)

NoCopy == [of |-> "", folder |-> Blank, promises |-> 0]

\* A folder that a backup has made knows the disks of all the others. All have started.
RestoredSeat(s) ==
  LET known == KnownOf([marks |-> <<1>>])
  IN [InitSeat EXCEPT !.up = TRUE, !.starts = 1,
                      !.folder = [@ EXCEPT !.marks = <<1>>, !.standing = "counts",
                                            !.book = [j \in Server |-> IF j = s THEN Unknown ELSE known]]]

Others(s) == Server \ {s}

\* A server with an outdated log takes no part in any handshake.
Talks(s) == servers[s].up /\ ~ IsOutdated(servers[s].folder, servers[s].promises)

\* The term and the last index after n records. Every other record begins a term and truncates the log.
PositionAt(n) == [term |-> 1 + n \div 2, index |-> 1 + (n % 2)]

\* Server s starts, with whatever is in its folder.
StartAction(s) ==
  /\ left.starts > 0
  /\ ~ servers[s].up
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.up = TRUE, !.vouched = {}, !.starts = @ + 1,
                                                 !.found = servers[s].promises, !.told = servers[s].heard, !.exposed = 0,
                                                 !.folder = RecordEnd(Begin(@, servers[s].starts + 1), servers[s].promises)]]
  /\ left' = [left EXCEPT !.starts = @ - 1]
  /\ UNCHANGED copy

\* It stops in order, or it doesn't.
StopAction(s) ==
  /\ s \in Restless /\ servers[s].up
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.up = FALSE, !.vouched = {}, !.found = 0, !.told = 0, !.exposed = 0,
                                                 !.folder = [RecordEnd(@, servers[s].promises) EXCEPT !.stopped = TRUE]]]
  /\ UNCHANGED <<copy, left>>

KillAction(s) ==
  /\ s \in Restless /\ servers[s].up
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.up = FALSE, !.vouched = {}, !.found = 0, !.told = 0]]
  /\ UNCHANGED <<copy, left>>

\* It says hello to another one, which writes its disk down, or refuses it.
MeetAction(s) ==
  /\ Talks(s)
  /\ \E j \in Others(s) :
       LET disk == servers[s].folder
           known == servers[j].folder.book[s]
       IN /\ Talks(j) /\ known # KnownOf(disk) /\ ~ MayHaveForgotten(disk, known)
          /\ CanVouch(servers[j].folder, known)
          /\ servers' = [servers EXCEPT ![j].folder = WriteDown(@, s, KnownOf(disk))]
  /\ UNCHANGED <<copy, left>>

\* It hears that it is welcome, and writes down by whom. When these are enough, it counts. The model has no cluster file and
\* no membership, so the server may take itself for a founder or not.
WelcomeAction(s) ==
  /\ Talks(s) /\ servers[s].folder.standing # "counts"
  /\ \E j \in Others(s) \ servers[s].vouched :
       LET disk == servers[s].folder
           other == servers[j].folder
           all == servers[s].vouched \cup {j}
       IN /\ Talks(j) /\ other.book[s] = KnownOf(disk) /\ ~ MayHaveForgotten(other, disk.book[j])
          /\ CanVouch(disk, disk.book[j])
          /\ \E counts \in {Enough(disk, founder, Cardinality(Server), Cardinality(all)) : founder \in BOOLEAN} :
               servers' = [servers EXCEPT ![s] = [@ EXCEPT !.vouched = IF counts THEN {} ELSE all,
                                                           !.folder = [WriteDown(disk, j, KnownOf(other)) EXCEPT
                                                                         !.standing = IF counts THEN "counts" ELSE @]]]
  /\ UNCHANGED <<copy, left>>

\* A welcome says what it acknowledged before this start. No loss of that may go unnoticed any more.
TellAction(s) ==
  /\ s \in Restless /\ Talks(s)
  /\ {j \in Others(s) : Talks(j) /\ servers[j].folder.book[s] = KnownOf(servers[s].folder)} # {}
  /\ LET seat == servers[s]
         next == [seat EXCEPT !.folder = Confront(@, PositionAt(seat.found), PositionAt(seat.told)),
                              !.promised = IF seat.found < seat.told THEN seat.promises + 1 ELSE @]
     IN next # seat /\ servers' = [servers EXCEPT ![s] = next]
  /\ UNCHANGED <<copy, left>>

\* It promises something to another one, which has written its disk down before: a vote, or to have an entry.
PromiseAction(s) ==
  /\ left.promises > 0
  /\ s \in Restless /\ Talks(s) /\ servers[s].folder.standing = "counts"
  /\ {j \in Others(s) : Talks(j) /\ servers[j].folder.book[s] = KnownOf(servers[s].folder)} # {}
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.promised = @ + 1, !.promises = @ + 1, !.exposed = @ + 1,
                                                 !.heard = IF @ > servers[s].promises THEN @ ELSE servers[s].promises + 1]]
  /\ left' = [left EXCEPT !.promises = @ - 1]
  /\ UNCHANGED copy

\* Its log has begun a new segment.
SegmentAction(s) ==
  /\ s \in Restless /\ servers[s].up /\ servers[s].exposed > 0
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.exposed = 0, !.folder = RecordEnd(@, servers[s].promises)]]
  /\ UNCHANGED <<copy, left>>

\* Its log loses records at its end. After a kill, the loss of those since the last start or new segment may go unnoticed.
CutAction(s) ==
  /\ left.wipes > 0
  /\ s \in Restless /\ ~ servers[s].up
  /\ \E lost \in 1 .. servers[s].promises :
       LET excused == IF lost <= servers[s].exposed THEN lost ELSE 0
       IN servers' = [servers EXCEPT ![s] = [@ EXCEPT !.promises = @ - lost, !.promised = @ - excused, !.exposed = 0]]
  /\ left' = [left EXCEPT !.wipes = @ - 1]
  /\ UNCHANGED copy

\* Its folder is emptied.
WipeAction(s) ==
  /\ left.wipes > 0
  /\ s \in Restless /\ ~ servers[s].up /\ servers[s].folder.marks # <<>>
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.folder = Blank, !.promises = 0, !.heard = 0, !.exposed = 0]]
  /\ left' = [left EXCEPT !.wipes = @ - 1]
  /\ UNCHANGED copy

\* Its folder is copied, at any moment.
CopyAction(s) ==
  /\ left.clones > 0
  /\ s \in Restless /\ servers[s].folder.marks # <<>>
  /\ copy' = [of |-> s, folder |-> [servers[s].folder EXCEPT !.copied = TRUE], promises |-> servers[s].promises]
  /\ left' = [left EXCEPT !.clones = @ - 1]
  /\ UNCHANGED servers

\* The copy is put back, or the server moves to where it is.
PutBackAction(s) ==
  /\ copy.of = s /\ ~ servers[s].up
  /\ servers' = [servers EXCEPT ![s] = [@ EXCEPT !.folder = copy.folder, !.promises = copy.promises, !.heard = 0, !.exposed = 0]]
  /\ copy' = NoCopy
  /\ UNCHANGED left

\* The others let what is in its folder now take part under a new id, which has promised nothing: they know of no disk of it.
\* It can't know who else was in use before.
ReplaceAction(s) ==
  /\ left.replacements > 0
  /\ s \in Restless /\ servers[s].up /\ (servers[s].folder.standing # "counts" \/ ~ Talks(s))
  /\ servers' = [j \in Server |->
       IF j # s THEN [servers[j] EXCEPT !.folder = WriteDown(@, s, Unknown)]
       ELSE [servers[s] EXCEPT !.promised = 0, !.vouched = {}, !.promises = 0, !.heard = 0, !.found = 0, !.told = 0, !.exposed = 0,
                               !.folder = [Renew(@) EXCEPT !.book = [i \in Server |-> IF i = s THEN Unknown ELSE Used]]]]
  /\ copy' = IF copy.of = s THEN NoCopy ELSE copy
  /\ left' = [left EXCEPT !.replacements = @ - 1]

Init ==
  /\ servers = [s \in Server |-> IF Restored THEN RestoredSeat(s) ELSE InitSeat]
  /\ copy = NoCopy
  /\ left = Budgets

Next ==
  \E s \in Server :
    \/ StartAction(s)
    \/ StopAction(s)
    \/ KillAction(s)
    \/ MeetAction(s)
    \/ WelcomeAction(s)
    \/ TellAction(s)
    \/ PromiseAction(s)
    \/ SegmentAction(s)
    \/ CutAction(s)
    \/ WipeAction(s)
    \/ CopyAction(s)
    \/ PutBackAction(s)
    \/ ReplaceAction(s)

Spec == Init /\ [][Next]_vars

(* What must hold. *)

\* Who counts has all that was promised in its name: no two disks that count have forgotten each other's promises.
NothingIsForgotten ==
  \A s \in Server : Talks(s) /\ servers[s].folder.standing = "counts" => servers[s].promises = servers[s].promised

\* Only who has lost something is refused.
OnlyLossIsRefused ==
  left.wipes = Budgets.wipes =>
    /\ \A s \in Server : ~ IsOutdated(servers[s].folder, servers[s].promises)
    /\ (left.clones = Budgets.clones /\ left.replacements = Budgets.replacements) =>
         \A s, j \in Server : servers[s].up => ~ MayHaveForgotten(servers[s].folder, servers[j].folder.book[s])
=============================================================================
