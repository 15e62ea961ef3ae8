---------------------------- MODULE ChunkReplies ----------------------------
(* ShardedKV keeps only the reply ARRIVED, because the other replies of a   *)
(* migration's target only make the source resend. This module adds a step  *)
(* that keeps every reply, so that equal graphs compare all of replyTo.     *)
(* Twin of check/models/shards/ChunkReplies.ts.                             *)
EXTENDS ShardedKV

\* Group i replies to each chunk that was sent to it, and to an offer of that chunk's copy. No step reads the replies.
InquireAction(i) ==
  LET chunks == {m \in messages : m.type = "Offer" /\ m.dest = i}
      inquiries == UNION {{[shard |-> m.shard, num |-> m.num, copy |-> m.copy, done |-> done] : done \in {m.done, FALSE}} : m \in chunks}
  IN /\ left.inquiries > 0
     /\ i \notin Down
     /\ chunks # {}
     /\ messages' = messages \cup {[type |-> "ChunkReply", reply |-> replyTo(groups[i], i, q)] @@ q : q \in inquiries}
     /\ left' = [left EXCEPT !.inquiries = @ - 1]
     /\ UNCHANGED <<configs, groups, logs, clients, terms>>
=============================================================================
