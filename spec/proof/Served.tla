-------------------------------- MODULE Served --------------------------------
(* The reads that a server serves are never stale, at a leader or at a       *)
(* follower. The theorem is about the functions that the server calls:       *)
(* BeginRound, Vouches, Vouched, Ticket, Told and RoundIndex. The proof      *)
(* builds on the invariant and the lemmas of Reads.tla.                      *)
EXTENDS Reads, ReadRound

\* Every round of reads that has begun, in every state that it has had. Rounds survive restarts here.
VARIABLE served

(* The server's part. These definitions are the theorem's assumptions about src/shell. Only the field `round` is *)
(* real; the others record its history.                                                                          *)

\* A round begins at s, when the ghost is g.
Begins(s, g, number) ==
  {[round     |-> round,
    at        |-> s.id,
    term      |-> s.currentTerm,      \* its requests carry this term and this number
    number    |-> number,
    began     |-> Len(g.committed),   \* the number of entries that were committed when it began
    confirmed |-> {},                 \* the servers that have replied to its requests with a confirmation
    replied   |-> {}]                 \* the indexes in the replies to its requests
     : round \in BeginRound(s, number)}

\* The server s gets a request of w, and confirms its leader.
Confirms(w, s) == IF Vouches(s, w.term) THEN {[w EXCEPT !.confirmed = @ \cup {s.id}]} ELSE {}

WithReply(w, indexes) == {[w EXCEPT !.replied = @ \cup {index}] : index \in indexes}

\* The server s gets a request of w, and replies at once with an index.
RepliesAtOnce(w, s) == WithReply(w, Ticket(s, w.at, w.term))

\* The server s replies with at least the index of a round of its own, which began after w: see CommitsGrow.
RepliesAfterRound(w, s, own) ==
  WithReply(w, {k \in Int : own.began >= w.began /\ \E index \in RoundIndex(s, own.round) : k >= index})

\* Any confirmation may arrive, at any time and however often. One with the term and the number of w is a reply to w.
HearsConfirmation(w, j, term, number) ==
  IF term = w.term /\ number = w.number /\ j \notin w.confirmed THEN {}
  ELSE {[w EXCEPT !.round = round] : round \in Vouched(w.round, j, term, number)}

\* So may any index. One with the number of w is a reply to w.
HearsIndex(w, number, index) ==
  IF number = w.number /\ index \notin w.replied THEN {}
  ELSE {[w EXCEPT !.round = round] : round \in Told(w.round, number, index)}

Adds(rounds) == \E w \in rounds : served' = served \cup {w}

Serves(i) ==
  \/ \E number \in Int : Adds(Begins(servers[i], ghost, number))
  \/ \E w \in served :
       \/ Adds(Confirms(w, servers[i]))
       \/ Adds(RepliesAtOnce(w, servers[i]))
       \/ \E own \in served : own.at = i /\ Adds(RepliesAfterRound(w, servers[i], own))
       \/ \E term, number \in Int : Adds(HearsConfirmation(w, i, term, number))
       \/ \E number, index \in Int : Adds(HearsIndex(w, number, index))

ServedNext == (Next /\ UNCHANGED served) \/ ((\E i \in Server : Serves(i)) /\ UNCHANGED vars)

\* If s confirms the round w, its index covers every entry that was committed when w began.
IsFresh(w, s) == \A index \in RoundIndex(s, w.round) : index >= w.began

ServedReadsAreFresh == \A w \in served : IsFresh(w, servers[w.at])

THEOREM IsNewCluster /\ Init /\ served = {} /\ [][ServedNext]_<<vars, served>> => []ServedReadsAreFresh

-----------------------------------------------------------------------------
(* The invariant. *)

\* The entries that w must see were committed in its term or earlier. Otherwise the leader of that term has a successor
\* for which the server of w has not voted, so that this server and that leader are no quorum.
AsksInTime(w, A) ==
  \/ \E l \in Logs : A.known[l, w.term] /\ Length(l) >= w.began
  \/ \E c \in Ids, u \in Int, b \in Logs, q \in Groups : Succeeds(A, w.term, c, u, b, q) /\ w.at \notin q

\* A leader's round counts only servers that have confirmed it. If its index is stale, it is overtaken (Reads.tla).
CountsConfirmations(w, A, H) ==
  \A read \in {w.round.read} \ {Nil} :
    /\ read.leader = w.at /\ read.term = w.term /\ w.round.vouchers \subseteq w.confirmed
    /\ read.index < w.began => IsOvertaken(read, w.confirmed, A, H)

\* No index that the round was sent or has taken is stale.
HasFreshReplies(w) == (\A k \in w.replied : k >= w.began) /\ \A k \in {w.round.told} \ {Nil} : k >= w.began

\* The server takes the term and the number for its requests from the round.
KeepsName(w) == w.round.term = w.term /\ w.round.number = w.number

IsSound(w, A, H) == KeepsName(w) /\ HasFreshReplies(w) /\ AsksInTime(w, A) /\ CountsConfirmations(w, A, H)

\* The induction hypothesis.
ServedLinked(A, H) == ReadsLinked(A, H) /\ \A w \in served : IsSound(w, A, H)

-----------------------------------------------------------------------------
(* The obligations. Each is proved for all values of its parameters. *)

\* What ReadsLinked says of the server s. ConfirmingTakesQuorum derives each NeedsQuorum below from it.
IsLinked(s, A, H) == Is(s, A) /\ SeenWasBegun(H) /\ CountsRounds(s, H) /\ HasOwnCommits(s, A)

AreSound(rounds, A, H) == \A w \in rounds : IsSound(w, A, H)

\* There is one obligation for each disjunct of Serves.
BeginningIsSound(s, g, number, G, A, H) ==
  IsLinked(s, A, H) /\ HasEntries(g, G) /\ HasAll(G, A) => AreSound(Begins(s, g, number), A, H)

ConfirmingIsSound(w, s, A, H) == TermAndRole(s, A) /\ IsSound(w, A, H) => AreSound(Confirms(w, s), A, H)

ReplyingAtOnceIsSound(w, s, A, H) ==
  IsLinked(s, A, H) /\ IsSound(w, A, H) /\ (\A read \in ReadIndex(s) : NeedsQuorum(s, read, {w.at}, A)) =>
    AreSound(RepliesAtOnce(w, s), A, H)

ReplyingAfterRoundIsSound(w, s, own, A, H) ==
  IsFresh(own, s) /\ IsSound(w, A, H) => AreSound(RepliesAfterRound(w, s, own), A, H)

HearingConfirmationIsSound(w, i, term, number, A, H) ==
  IsSound(w, A, H) => AreSound(HearsConfirmation(w, i, term, number), A, H)

HearingIndexIsSound(w, number, index, A, H) == IsSound(w, A, H) => AreSound(HearsIndex(w, number, index), A, H)

\* A step of Next from s to r with the explanation x keeps a round sound. Reads.tla proves MovesOn of each rule.
SoundStays(w, s, r, A, H, x) ==
  TermAndRole(s, A) /\ MovesOn(s, r) /\ IsSound(w, A, H) => IsSound(w, x.after, WithRoundOf(H, r))

\* No step of Next shortens the committed log. So a round that begins after w has at least the `began` of w.
CommitsGrow(g, r, read) ==
  Len(Remember(g, r).committed) >= Len(g.committed) /\ Len(BeginRead(g, read).committed) >= Len(g.committed)

\* The conclusion.
SoundIsFresh(w, s, A, H) ==
  (/\ s.id = w.at /\ IsLinked(s, A, H) /\ IsSound(w, A, H)
   /\ \A read \in {w.round.read} \ {Nil} : NeedsQuorum(s, read, w.round.vouchers, A))
  => IsFresh(w, s)
=============================================================================
