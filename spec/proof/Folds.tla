-------------------------------- MODULE Folds --------------------------------
(* A snapshot is the fold of its log. For any state machine, every snapshot,  *)
(* chunk and partial snapshot is a piece of the image of a prefix of G, the   *)
(* committed log of Link.tla. The last part derives SnapshotIsFold from that. *)
EXTENDS Safety

\* The state of the machine after a log, as a sequence of pieces. It may be any function of the log.
CONSTANT Image(_)

ImageAt(G, k) == Image(Cut(G, k))

(* Assumptions about the layer above Raft. *)

\* The image of the empty log, which is a new server's snapshot, has no pieces.
StartsEmpty(l) == ImageAt(l, 0) = <<>>

\* TakeSnapshot(s, index, data) gets the image of the log l of s up to that index, if s has applied it.
IsOwnImage(s, l, index, data) ==
  s.log.lastIncludedIndex < index /\ index <= s.lastApplied => data = ImageAt(l, index)

(* The invariant. *)

\* `data` stands in `image` after `offset` pieces.
IsPiece(data, offset, image) ==
  /\ offset + Len(data) <= Len(image)
  /\ \A k \in DOMAIN data : data[k] = image[offset + k]

\* A snapshot is the image of the committed log up to its index.
SnapshotIsImage(s, G) ==
  /\ s.log.lastIncludedIndex \in 0 .. Length(G)
  /\ s.snapshot.data = ImageAt(G, s.log.lastIncludedIndex)

\* A partial snapshot is the beginning of such an image, even if its chunks came from several leaders.
PartialIsPrefix(s, G) ==
  /\ s.partial.lastIncludedIndex \in 0 .. Length(G)
  /\ IsPiece(s.partial.data, 0, ImageAt(G, s.partial.lastIncludedIndex))

HasImages(s, G) == SnapshotIsImage(s, G) /\ PartialIsPrefix(s, G)

\* A chunk is the piece at its offset, and `done` marks the end. No follower accepts an offset outside the image, so
\* the invariant needs no fact about the leader's snapshotOffset.
ChunkIsPiece(m, G) ==
  m.type = "InstallSnapshotRequest" =>
    LET image == ImageAt(G, m.lastIncludedIndex)
    IN /\ m.lastIncludedIndex \in 0 .. Length(G)
       /\ m.offset \in 0 .. Len(image) =>
            /\ IsPiece(m.data, m.offset, image)
            /\ m.done => m.offset + Len(m.data) = Len(image)

(* The induction. A step keeps the invariant for the G before it, and the invariant survives the growth of G. *)

\* A lemma of the safety proof: the applied part of the log l of s is a prefix of G.
AppliedIsCommitted(s, l, G) ==
  /\ s.lastApplied <= Length(G)
  /\ \A k \in 0 .. s.lastApplied : Cut(l, k) = Cut(G, k)

\* To be proved of every step of every rule.
KeepsImages(step, G) == HasImages(Settle(step.server), G) /\ \A m \in step.sends : ChunkIsPiece(m, G)

(* The machine of World.tla is one such machine. Both lemmas hold by induction on k. *)

\* The definition of its Image, by recursion on the log. StartsEmpty is the base case.
FoldsEntry(l, k) == k \in 1 .. Length(l) => ImageAt(l, k) = Fold(ImageAt(l, k - 1), Last(Cut(l, k)))

\* SnapshotAction meets the assumption IsOwnImage.
MachineIsImage(s, l, k) == k \in s.log.lastIncludedIndex .. s.lastApplied => MachineAt(s, k) = ImageAt(l, k)

\* SnapshotIsFold compares snapshots with images.
CommittedIsImage(g, G, k) == k \in 0 .. Length(G) => CommittedMachine(g.committed, k) = ImageAt(G, k)

\* The theorem. The obligations "fold" prove it, with `Linked` of Safety.tla as a part of the induction hypothesis.
THEOREM IsNewCluster /\ Spec => []SnapshotIsFold
=============================================================================
