------------------------------- MODULE Saving --------------------------------
(* Save, then send (Figure 2, diss. 3.8): World, in which a server's memory *)
(* is ahead of its disk, and a crash takes back what isn't saved. What a    *)
(* step sends waits until the disk has all that the server remembers; what  *)
(* servers say when they vouch for a leader doesn't. Twin of                *)
(* check/models/raft/Saving.ts.                                                    *)
EXTENDS Properties, Vouch

VARIABLES disk,      \* [Server -> what a crash would make of it]
          held,      \* [Server -> what it has to say once it has saved]
          vouches    \* who has vouched for which term's leader, and how much was committed then
svars == <<servers, messages, left, ghost, disk, held, vouches>>

\* What a crash makes of s if its disk has all of it.
Found(s) == (CHOOSE step \in Restart(s) : TRUE).server

\* Server i is s now, of whose disk a crash makes `found`, and these messages leave. What can't act on it any more could still act on
\* what a crash makes of it.
Become(i, s, found, sends) ==
  /\ servers' = [servers EXCEPT ![i] = s]
  /\ disk' = [disk EXCEPT ![i] = found]
  /\ messages' = {m \in messages \cup sends : ~ (Dead(servers'[m.dest], m) /\ Dead(disk'[m.dest], m))}
  /\ ghost' = Remember(ghost, s)

\* Server i takes one of these steps, in memory.
TakeAhead(i, steps) ==
  /\ \E step \in steps :
       LET s == Settle(step.server)
           isSaved == held[i] = {} /\ Found(s) = disk[i]
       IN /\ Become(i, s, disk[i], IF isSaved THEN step.sends ELSE {})
          /\ held' = IF isSaved THEN held ELSE [held EXCEPT ![i] = @ \cup step.sends]
  /\ UNCHANGED vouches

Campaigns(i) ==
  /\ servers[i].currentTerm < MaxTerm
  /\ TakeAhead(i, Timeout(servers[i]))
  /\ UNCHANGED left

Appends(i) ==
  /\ left.requests > 0
  /\ \E values \in Batches : TakeAhead(i, ClientRequest(servers[i], values))
  /\ left' = [left EXCEPT !.requests = @ - 1]

Receives(i) ==
  /\ \E m \in messages : m.dest = i /\ TakeAhead(i, Handle(servers[i], m))
  /\ UNCHANGED left

\* All that i remembers is on its disk now, and only then others hear of it.
Saves(i) ==
  /\ Found(servers[i]) # disk[i]
  /\ Become(i, servers[i], Found(servers[i]), held[i])
  /\ held' = [held EXCEPT ![i] = {}]
  /\ UNCHANGED <<left, vouches>>

\* And starts again, with what it has saved.
Crashes(i) ==
  /\ left.restarts > 0
  /\ Become(i, disk[i], disk[i], {})
  /\ held' = [held EXCEPT ![i] = {}]
  /\ left' = [left EXCEPT !.restarts = @ - 1]
  /\ UNCHANGED vouches

\* At any time, whatever waits for the disk.
VouchesFor(i) ==
  /\ left.reads > 0
  /\ \E l \in ghost.leaders :
       /\ Vouches(servers[i], l.term)
       /\ vouches' = vouches \cup {[by |-> i, term |-> l.term, known |-> Len(ghost.committed)]}
  /\ left' = [left EXCEPT !.reads = @ - 1]
  /\ UNCHANGED <<servers, messages, ghost, disk, held>>

SavingInit == Init /\ disk = [i \in Server |-> Found(servers[i])] /\ held = [i \in Server |-> {}] /\ vouches = {}

SavingNext ==
  \E i \in Server :
    \/ Campaigns(i)
    \/ Appends(i)
    \/ Receives(i)
    \/ Saves(i)
    \/ Crashes(i)
    \/ VouchesFor(i)

SavingSpec == SavingInit /\ [][SavingNext]_svars

\* Whatever is committed is on the disks of a majority: so a read may show it at once, whatever its server still has to save.
CommittedIsSaved ==
  \A k \in DOMAIN ghost.committed :
    areMajority({j \in Server : k <= lastIndex(disk[j].log) /\ entryAt(disk[j].log, k) = ghost.committed[k].entry},
                ghost.committed[k].configuration)

\* Real time: nobody is told of less than was committed when the read began. Who vouches does so after that: so whoever leads and knows
\* of less has no quorum of them, now or ever (what a later leader commits, it can't get to know as long as it leads).
VouchedReadsAreFresh ==
  \A i \in Server : \A read \in ReadIndex(servers[i]) :
    ~ ConfirmedBy(servers[i], read, {v.by : v \in {w \in vouches : w.term = read.term /\ w.known > read.index}})
=============================================================================
