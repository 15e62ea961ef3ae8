------------------------------ MODULE ReadRound ------------------------------
(* One round of linearizable reads (diss. 6.4), from its start until it     *)
(* yields the index that its reads must wait for. A leader collects         *)
(* confirmations. Any other server asks its leader for the index. Twin of   *)
(* src/raft/ReadRound.ts.                                                   *)
EXTENDS Vouch

\* A new round at s; {} while s leads and has not committed an entry of its term.
BeginRound(s, number) ==
  {[number   |-> number,          \* unique among the server's rounds; replies repeat it
    term     |-> s.currentTerm,
    read     |-> read,            \* at a leader: its ReadIndex when the round began; else Nil
    vouchers |-> {},              \* at a leader: the servers that have confirmed it since
    told     |-> Nil]             \* at any other server: the index that the leader replied with
     : read \in IF s.role = "leader" THEN ReadIndex(s) ELSE {Nil}}

\* The round after j has confirmed the leader; {} if the reply is to another round, and so may be older.
Vouched(round, j, term, number) ==
  IF round.read = Nil \/ round.term # term \/ round.number # number THEN {} ELSE {[round EXCEPT !.vouchers = @ \cup {j}]}

\* The round after the leader has replied with an index; {} if the reply is to another round.
Told(round, number, index) ==
  IF round.read # Nil \/ round.number # number THEN {} ELSE {[round EXCEPT !.told = index]}

\* The round's reads may see any state after this many entries; {} while the round is not confirmed.
RoundIndex(s, round) ==
  IF round.read = Nil THEN {round.told} \ {Nil}
  ELSE IF ConfirmedBy(s, round.read, round.vouchers) THEN {round.read.index} ELSE {}
=============================================================================
