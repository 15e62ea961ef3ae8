------------------------------ MODULE Snapshot ------------------------------
(* Log compaction (7, Figure 13). Twin of src/raft/Snapshot.ts.             *)
EXTENDS Replication

\* A server's own snapshot of what it has applied: `data` is the state machine's at `index`, in pieces. Servers compact
\* on their own, and never past commitIndex (7). A leader begins to send the snapshot from its start.
\* Not by a server that was added and hasn't got as far as a configuration, which would belong to it.
TakeSnapshot(s, index, data) ==
  IF index <= s.log.lastIncludedIndex \/ index > s.lastApplied THEN None ELSE
  IF configurationAt(s, index) = NoConfiguration THEN None ELSE
  Step([s EXCEPT !.log = compact(@, index), !.snapshot = [configuration |-> configurationAt(s, index), data |-> data],
                 !.pipelined = {j \in @ : s.nextIndex[j] > index},
                 !.snapshotOffset = forAll(DOMAIN s.snapshotOffset, 0)],
       {}, FALSE)

\* Fig13.IS5 to Fig13.IS8: the snapshot has arrived. What it says is committed, and more than s knew to be.
Install(s, m, data) ==
  Meet([s EXCEPT
    \* Fig13.IS6: a log that holds the entry at which the snapshot ends, with the same term, keeps its later entries.
    \* Fig13.IS7: any other log is emptied.
    !.log = IF m.lastIncludedIndex <= lastIndex(@) /\ termAt(@, m.lastIncludedIndex) = m.lastIncludedTerm
            THEN compact(@, m.lastIncludedIndex)
            ELSE [lastIncludedIndex |-> m.lastIncludedIndex, lastIncludedTerm |-> m.lastIncludedTerm, entries |-> <<>>],
    \* Fig13.IS8: the snapshot replaces the state machine and brings its configuration.
    !.snapshot = [configuration |-> m.configuration, data |-> data],
    !.commitIndex = m.lastIncludedIndex,
    !.lastApplied = m.lastIncludedIndex,
    \* Fig13.IS5: older snapshots, complete or not, are dropped.
    !.partial = NoPartial])

\* InstallSnapshot RPC, receiver. Chunks may be lost, come twice or out of order: the answer says how many pieces are here,
\* which is where to go on.
HandleInstallSnapshotRequest(s0, m) ==
  LET s1 == UpdateTerm(s0, m.term)
  IN \* Fig13.IS1: a chunk from an older term is rejected. The reply has the newer term, so it names no round: a sender
     \* that also leads that term would count the old round as an answer to one of its new rounds.
     IF m.term < s1.currentTerm THEN Step(s1, {Received(s1, m.source, 0, 0, FALSE, 0)}, FALSE) ELSE
  LET s == Follow(s1)
      index == m.lastIncludedIndex
      \* Fig13.IS2: the chunk at offset 0 starts a partial snapshot.
      held == IF index = s.partial.lastIncludedIndex THEN s.partial.data ELSE <<>>
      \* Fig13.IS3: the chunk is stored at its offset.
      data == held \o m.data
  IN \* A snapshot of what is known to be committed says nothing new: it must not roll anything back.
     IF index <= s.commitIndex THEN Step(s, {Received(s, m.source, index, 0, TRUE, m.round)}, TRUE) ELSE
     \* Not the chunk that is needed, or of a snapshot that a newer one has replaced.
     IF m.offset # Len(held) \/ index < s.partial.lastIncludedIndex
     THEN Step(s, {Received(s, m.source, index, Len(held), FALSE, m.round)}, TRUE) ELSE
     \* Fig13.IS4: a chunk before the last is only acknowledged.
     IF ~ m.done
     THEN Step([s EXCEPT !.partial = [lastIncludedIndex |-> index, data |-> data]],
               {Received(s, m.source, index, Len(data), FALSE, m.round)}, TRUE)
     ELSE Step(Install(s, m, data), {Received(s, m.source, index, 0, TRUE, m.round)}, TRUE)

\* InstallSnapshot RPC, the answer at the leader: the next chunk, from where the follower is. It may have less than it had
\* acknowledged, lost in a restart. That can't be told from a late answer; to believe it costs a chunk, and not to believe
\* it would be to wait for ever.
HandleInstallSnapshotResponse(s0, m) ==
  IF m.term > s0.currentTerm THEN Step(UpdateTerm(s0, m.term), {}, FALSE) ELSE
  IF m.term < s0.currentTerm \/ s0.role # "leader" \/ m.source \notin s0.members THEN None ELSE
  LET j == m.source
      s1 == Answered(s0, j, m.round)
      heard == IF s1 = s0 THEN None ELSE Step(s1, {}, FALSE)
  IN IF m.done
     THEN IF m.lastIncludedIndex <= s0.matchIndex[j] THEN heard ELSE Matched(s1, j, m.lastIncludedIndex)
     ELSE \* Of a snapshot that isn't sent any more, or to one who doesn't need it any more.
          IF \/ m.lastIncludedIndex # s0.log.lastIncludedIndex
             \/ s0.nextIndex[j] > s0.log.lastIncludedIndex
             \/ m.offset = s0.snapshotOffset[j]
          THEN heard ELSE
          LET s == [s1 EXCEPT !.snapshotOffset[j] = m.offset]
          IN Step(s, {InstallSnapshot(s, j)}, FALSE)
=============================================================================
