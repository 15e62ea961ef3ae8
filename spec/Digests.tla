------------------------------- MODULE Digests -------------------------------
(* Servers compare the digests of their states at a log index. All servers  *)
(* have the same log, and a fault makes a server's state wrong. Any index   *)
(* may be named at any time, and an answer may arrive late, twice or never. *)
(* Formats, incarnations and time are left to the simulation and the tests. *)
(* Twin of src/shell/digests/Round.ts, which has the rules, and of          *)
(* check/models/raft/Digests.ts, which has the steps.                       *)
EXTENDS FiniteSets, Integers, Sequences, TLC

CONSTANTS Configuration,  \* [voters: a sequence of one or two sets, learners]
          Last,           \* the last index of the log
          Budgets         \* what may happen: [faults, restarts]

Voters(configuration) == UNION {configuration.voters[n] : n \in DOMAIN configuration.voters}
Servers == Voters(Configuration) \cup Configuration.learners

(* The rules. A round has an index, and the digests that a server knows for it. *)

NoRound == [index |-> 0, digests |-> <<>>]

Name(round, index, lastApplied) ==
  IF index = round.index \/ index < lastApplied THEN round ELSE [index |-> index, digests |-> <<>>]

\* Digest.SameIndex
Hear(round, j, index, digest) ==
  IF index = round.index THEN [round EXCEPT !.digests = (j :> digest) @@ @] ELSE round

\* Digest.Majority
HasMajority(round, configuration, digest) ==
  \A n \in DOMAIN configuration.voters :
    LET half == configuration.voters[n]
    IN 2 * Cardinality({j \in half \cap DOMAIN round.digests : round.digests[j] = digest}) > Cardinality(half)

\* Digest.Evidence
Verdict(round, configuration, i) ==
  LET ofVoters == {round.digests[j] : j \in Voters(configuration) \cap DOMAIN round.digests}
      majority == {digest \in ofVoters : HasMajority(round, configuration, digest)}
  IN IF i \notin DOMAIN round.digests THEN "open"
     ELSE IF majority # {} THEN (IF round.digests[i] \in majority THEN "agrees" ELSE "differs")
     ELSE IF Cardinality(ofVoters) > 1 THEN "disputed" ELSE "open"

\* Digest.Resume
Refuses(refused, verdict) == verdict = "disputed" \/ (refused /\ verdict # "agrees")

(* The servers. Each one starts with the first entry applied. *)

VARIABLES servers,
          answers,  \* the digests that were ever computed
          faulty,   \* the servers whose state was ever wrong
          left
vars == <<servers, answers, faulty, left>>

Started == [lastApplied |-> 1, isWrong |-> FALSE, round |-> NoRound, refuses |-> FALSE, isStopped |-> FALSE]

Init == servers = [i \in Servers |-> Started] /\ answers = {} /\ faulty = {} /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Become(i, s) == ~ servers[i].isStopped /\ s # servers[i] /\ servers' = [servers EXCEPT ![i] = s]

\* All wrong states are alike, so that they can form a majority.
digestOf(s) == (IF s.isWrong THEN "wrong" ELSE "right") \o ToString(s.lastApplied)

Judged(i, answer) ==
  LET s == servers[i]
      round == Hear(s.round, answer.source, answer.index, answer.digest)
      verdict == Verdict(round, Configuration, i)
  IN [s EXCEPT !.round = round, !.refuses = Refuses(@, verdict), !.isStopped = (verdict = "differs")]

ApplyAction(i) ==
  /\ servers[i].lastApplied < Last
  /\ Become(i, [servers[i] EXCEPT !.lastApplied = @ + 1])
  /\ UNCHANGED <<answers, faulty, left>>

NameAction(i) ==
  /\ \E index \in 1..Last : Become(i, [servers[i] EXCEPT !.round = Name(@, index, servers[i].lastApplied)])
  /\ UNCHANGED <<answers, faulty, left>>

HashAction(i) ==
  LET s == servers[i]
      answer == [source |-> i, index |-> s.lastApplied, digest |-> digestOf(s)]
  IN /\ s.round.index = s.lastApplied /\ i \notin DOMAIN s.round.digests
     /\ Become(i, Judged(i, answer))
     /\ answers' = answers \cup {answer}
     /\ UNCHANGED <<faulty, left>>

HearAction(i) ==
  /\ \E answer \in answers : answer.source # i /\ Become(i, Judged(i, answer))
  /\ UNCHANGED <<answers, faulty, left>>

DivergeAction(i) ==
  /\ Spend("faults")
  /\ Become(i, [servers[i] EXCEPT !.isWrong = TRUE])
  /\ faulty' = faulty \cup {i}
  /\ UNCHANGED answers

\* A faulty server starts again with the right state.
RepairAction(i) ==
  /\ servers[i].isWrong /\ Spend("restarts")
  /\ servers' = [servers EXCEPT ![i] = Started]
  /\ UNCHANGED <<answers, faulty>>

(* What must hold. *)

halves == {Configuration.voters[n] : n \in DOMAIN Configuration.voters}
isQuorum(ids) == \A half \in halves : 2 * Cardinality(ids \cap half) > Cardinality(half)
with(i, digest) == LET known == servers[i].round.digests IN {j \in DOMAIN known : known[j] = digest}
hashed == {i \in Servers : i \in DOMAIN servers[i].round.digests}
alike(i) == with(i, servers[i].round.digests[i])

\* No server refuses writes unless a voter's state was wrong.
NoFalseAlarm == faulty \cap Voters(Configuration) = {} => \A i \in Servers : ~ servers[i].refuses

\* Only a faulty server stops, unless the faulty servers are a majority.
OnlyFaultyStop == isQuorum(faulty) \/ \A i \in Servers : servers[i].isStopped => i \in faulty

\* A server that knows a majority with another digest has stopped. Otherwise, if it knows of two voters that differ, it
\* refuses writes, unless a majority has its own digest. Then it takes writes.
DivergenceNoticed ==
  \A i \in hashed :
    LET known == servers[i].round.digests
        voting == Voters(Configuration) \cap DOMAIN known
    IN IF isQuorum(alike(i)) THEN ~ servers[i].refuses
       ELSE IF \E j \in voting : isQuorum(with(i, known[j])) THEN servers[i].isStopped
       ELSE (\E j, k \in voting : known[j] # known[k]) => servers[i].refuses

=============================================================================
