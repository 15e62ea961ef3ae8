----------------------------- MODULE Migration ------------------------------
(* Shard migration is safe for any number of groups, shards, configurations, *)
(* leaders, chunks and re-created groups, on a network that loses, repeats   *)
(* and reorders messages. The rules are those of Group.tla and               *)
(* GroupIdentity.tla, or their twins in src/shards.                          *)
(*                                                                           *)
(* The argument: each shard passes through the configurations in order.      *)
(* `reach` is the last one in which the shard was with its holder. So only   *)
(* migration reach + 1 can be under way, and only the log `at` can be its    *)
(* source. Any other chunk is refused, or lands in a log that must skip, and *)
(* so drop the chunk, before it can complete the shard.                      *)
(*                                                                           *)
(* The theorem assumes the following of the server, besides Raft's safety:   *)
(*                                                                           *)
(*  1. OnlyRules. A log starts as InitGroup. Its configuration, shards,      *)
(*     arriving and leaving change only by Reconfigure, Skip, Install,       *)
(*     Forget and Serve, or by an edit of the content of a shard that it     *)
(*     has. A restore from a backup starts another history.                  *)
(*  2. OneHistory. All logs get the same configuration for one number. A     *)
(*     shard that has a holder has one in all later configurations.          *)
(*  3. OwnersEnter. No two logs have one identity. The owner of a tenure     *)
(*     changes only by Claim, and a log applies Reconfigure only if MayTake  *)
(*     holds of that owner.                                                  *)
(*  4. SinceIsLastSkip. `since` is the configuration of the log's last Skip  *)
(*     that had an effect, and 0 before the first.                           *)
(*  5. OnlyDepartures. A leader sends an offer or a chunk only for an        *)
(*     element of departuresOf, of a state that it has applied and of that   *)
(*     state's configuration or the next. Only logs of group `dest` get it.  *)
(*  6. OneChunkPerOffset. One log, term, shard and configuration have one    *)
(*     chunk for each offset, and the offsets count from 0.                  *)
(*  7. LastChunkCompletes. A chunk is `done` only if the departure is        *)
(*     frozen, and if the chunks up to it, joined to InitShard in order,     *)
(*     give the departure's content.                                         *)
(*  8. AnswersOnlyItsOwn. A log installs a chunk, or replies ARRIVED, only   *)
(*     if answersFor holds of its `since`.                                   *)
(*  9. ForgetAfterArrival. A log applies Forget only after replyTo, of an    *)
(*     applied state of a log that was asked, has said ARRIVED for that      *)
(*     shard and configuration.                                              *)
(* 10. ReadsLook. A read without a log entry returns from Look, of a state   *)
(*     that was the log's latest at some moment during the read.             *)
(* 11. EditsKeepSessions. A session is used for commands or for              *)
(*     transactions, never both. An edit opens no session, changes no        *)
(*     session of commands except by expiry, and does not lower `opened`.    *)
(*     Only ShardOnce.tla needs this.                                        *)
(*                                                                           *)
(* The actions allow more than ShardedKV.tla does: a former log may run      *)
(* again, a deposed leader may act on any earlier state, and a log may skip  *)
(* any tenure.                                                               *)
EXTENDS GroupIdentity

CONSTANTS Identities,    \* of all logs that will ever exist
          GroupIds,      \* the numbers of groups
          Number(_),     \* the number of a log's group
          ConfigAt(_),   \* the controller's configurations: any endless sequence
          Named(_, _), TenureOf(_, _)   \* defined below

Holder(n, s) == ConfigAt(n).holder[s]
NumOf(A, l) == A.groups[l].config.num
Has(A, l, s) == s \in DOMAIN A.groups[l].shards
OwnerAt(A, i, n) == A.owners[i, TenureOf(n, i)]

\* Named(n, i): configuration n names group i. TenureOf(n, i): the first configuration of that tenure. An action gets
\* only the instances of these definitions that it needs, because Z3 would unroll the general form for ever.
NamedIsDefined(n, i) == Named(n, i) <=> (i \in ConfigAt(n).groups \/ \E s \in Shard : Holder(n, s) = i)
TenureIsDefined(n, i) ==
  /\ NamedIsDefined(n, i) /\ NamedIsDefined(n - 1, i)
  /\ TenureOf(n, i) = IF Named(n - 1, i) THEN TenureOf(n - 1, i) ELSE n

Axioms ==
  /\ \A l \in Identities : Number(l) \in GroupIds
  \* OneHistory
  /\ ConfigAt(0) = InitConfig
  /\ \A s \in Shard, n, m \in Nat : n <= m /\ Holder(n, s) # Nil => Holder(m, s) # Nil
  \* These two follow from the definition of Named.
  /\ \A n \in Int, s \in Shard : Holder(n, s) # Nil => Named(n, Holder(n, s))
  /\ \A i \in GroupIds : ~ Named(0, i)

-----------------------------------------------------------------------------
(* The state. A copy is named by its source l, a term t, a shard s and a configuration n. *)

Start ==
  [groups  |-> [l \in Identities |-> InitGroup],
   since   |-> [l \in Identities |-> 0],
   owners  |-> [i \in GroupIds, n \in Int |-> Nil],
   \* What some leader of l has seen among the departures: the target, that the shard is frozen, and its final content.
   dest    |-> [l \in Identities, s, n \in Int |-> Nil],
   frozen  |-> [l \in Identities, s, n \in Int |-> FALSE],
   final   |-> [l \in Identities, s, n \in Int |-> InitShard],
   \* The chunks 0 .. count - 1 of a copy stay in the network for ever. `sum` is the content that the first k give.
   count   |-> [l \in Identities, t, s, n \in Int |-> 0],
   change  |-> [l \in Identities, t, s, n, k \in Int |-> 0],
   done    |-> [l \in Identities, t, s, n, k \in Int |-> FALSE],
   sum     |-> [l \in Identities, t, s, n, k \in Int |-> InitShard],
   arrived |-> [s, n \in Int |-> FALSE],
   \* The rest is history, which no rule reads.
   truth   |-> [s \in Int |-> InitShard],   \* the shard in a store that never moves it
   at      |-> [s \in Int |-> Nil],         \* the last log that had the shard
   reach   |-> [s \in Int |-> 0],           \* the last configuration in which a log had it
   visited |-> [i \in GroupIds, s \in Int |-> 0]]   \* the last one in which a log of group i had it

\* The log v has become g. The history follows from g alone, whichever rule made it.
Became(A, v, g) ==
  [A EXCEPT !.groups[v] = g,
            !.at = [s \in Int |-> IF s \in DOMAIN g.shards THEN v ELSE A.at[s]],
            !.reach = [s \in Int |-> IF s \in DOMAIN g.shards THEN g.config.num ELSE A.reach[s]],
            !.visited = [i \in GroupIds, s \in Int |->
                           IF i = Number(v) /\ s \in DOMAIN g.shards THEN g.config.num ELSE A.visited[i, s]]]

-----------------------------------------------------------------------------
(* The actions of a log v. MayX is the guard, AfterX the next state, and TrueOfX a part of the theorem. *)

MayClaim(A, v, num) == v \in Identities
AfterClaim(A, v, num) == [A EXCEPT !.owners[Number(v), num] = Claim(@, v)]

MayReconfigure(A, v, num) ==
  /\ v \in Identities /\ num >= 1 /\ TenureIsDefined(num, Number(v))
  /\ MayTake(A.groups[v], Number(v), ConfigAt(num), A.owners[Number(v), num], v)
AfterReconfigure(A, v, num) == Became(A, v, Reconfigure(A.groups[v], Number(v), ConfigAt(num)).group)

MaySkip(A, v, num) == v \in Identities /\ num >= 1 /\ NamedIsDefined(num, Number(v))
AfterSkip(A, v, num) ==
  LET g == Skip(A.groups[v], Number(v), ConfigAt(num))
  IN [Became(A, v, g) EXCEPT !.since[v] = IF g.config.num = NumOf(A, v) THEN @ ELSE g.config.num]

\* A leader of v finds a departure in its applied state. It may act on that at any later time.
MayNotice(A, v, num, departure) ==
  /\ v \in Identities /\ num \in {NumOf(A, v), NumOf(A, v) + 1}
  /\ departure \in departuresOf(A.groups[v], Number(v), ConfigAt(num))
AfterNotice(A, v, num, departure) ==
  LET s == departure.shard
      n == departure.num
  IN [A EXCEPT !.dest[v, s, n] = departure.dest,
               !.frozen[v, s, n] = (@ \/ departure.frozen),
               !.final[v, s, n] = IF departure.frozen THEN departure.content ELSE @]

\* The leader of a term sends the next chunk. All chunks but the last may be anything.
MaySend(A, v, term, shard, num, delta, done) ==
  /\ v \in Identities /\ A.dest[v, shard, num] # Nil
  /\ done => /\ A.frozen[v, shard, num]
             /\ joined(A.sum[v, term, shard, num, A.count[v, term, shard, num]], delta) = A.final[v, shard, num]
AfterSend(A, v, term, shard, num, delta, done) ==
  LET k == A.count[v, term, shard, num]
  IN [A EXCEPT !.count[v, term, shard, num] = k + 1,
               !.change[v, term, shard, num, k] = delta,
               !.done[v, term, shard, num, k] = done,
               !.sum[v, term, shard, num, k + 1] = joined(A.sum[v, term, shard, num, k], delta)]

IsAsked(A, v, source, shard, num) ==
  v \in Identities /\ source \in Identities /\ A.dest[source, shard, num] = Number(v) /\ answersFor(A.since[v], num)

MayInstall(A, v, source, term, shard, num, offset) ==
  IsAsked(A, v, source, shard, num) /\ 0 <= offset /\ offset < A.count[source, term, shard, num]
AfterInstall(A, v, source, term, shard, num, offset) ==
  LET piece == [shard |-> shard, num |-> num, copy |-> term, offset |-> offset,
                done |-> A.done[source, term, shard, num, offset], change |-> A.change[source, term, shard, num, offset]]
  IN Became(A, v, Install(A.groups[v], Number(v), piece).group)

\* The reply to an offer or to a chunk. The source may match it by the question or by the reply's own fields.
MayReply(A, v, source, term, shard, num, done) == IsAsked(A, v, source, shard, num)
AfterReply(A, v, source, term, shard, num, done) ==
  LET replies == {replyTo(A.groups[v], Number(v), [shard |-> shard, num |-> num, copy |-> term, done |-> done])}
      says(s, n) == \E r \in replies : r.status = "ARRIVED" /\ ((s = shard /\ n = num) \/ (s = r.shard /\ n = r.num))
  IN [A EXCEPT !.arrived = [s, n \in Int |-> A.arrived[s, n] \/ says(s, n)]]

MayForget(A, v, shard, num) == v \in Identities /\ A.arrived[shard, num]
AfterForget(A, v, shard, num) == Became(A, v, Forget(A.groups[v], shard, num).group)

\* The result of a request in a group that has always served the shard, and always will.
Unmoved(A, i, entry) ==
  LET config == [num |-> 1, groups |-> {i}, holder |-> [s \in Shard |-> i]]
  IN Serve([InitGroup EXCEPT !.config = config, !.shards = [s \in {entry.shard} |-> A.truth[entry.shard]]], i, entry)

\* Any request may reach any log at any time. Unless the log turns it away, the store that never moves gets it too.
MayServe(A, v, entry) == v \in Identities
AfterServe(A, v, entry) ==
  LET result == Serve(A.groups[v], Number(v), entry)
      isTurnedAway == \A reply \in result.says : reply.status = "WRONG_GROUP"
  IN [Became(A, v, result.group) EXCEPT
        !.truth[entry.shard] = IF isTurnedAway THEN @ ELSE Unmoved(A, Number(v), entry).group.shards[entry.shard]]
\* Both give the same reply.
TrueOfServe(A, v, entry) ==
  \A reply \in Serve(A.groups[v], Number(v), entry).says :
    reply.status # "WRONG_GROUP" =>
      \E other \in Unmoved(A, Number(v), entry).says : reply.status = other.status /\ reply = other

\* Anything else that a log does to a shard that it has, such as a request of a transaction.
MayEdit(A, v, shard, content) == v \in Identities /\ Has(A, v, shard)
AfterEdit(A, v, shard, content) == [A EXCEPT !.groups[v].shards[shard] = content, !.truth[shard] = content]

-----------------------------------------------------------------------------
(* The invariant. *)

InConfiguration(A) ==
  \A l \in Identities : A.groups[l].config = ConfigAt(NumOf(A, l)) /\ 0 <= A.since[l] /\ A.since[l] <= NumOf(A, l)

\* So two logs of one number are never in the same tenure.
OwnsItsTenure(A) == \A l \in Identities : Named(NumOf(A, l), Number(l)) => OwnerAt(A, Number(l), NumOf(A, l)) = l

HasTheTruth(A) ==
  \A l \in Identities, s \in Int :
    Has(A, l, s) => s \in Shard /\ A.at[s] = l /\ A.reach[s] = NumOf(A, l) /\ A.groups[l].shards[s] = A.truth[s]

IsWithItsHolder(A) ==
  \A s \in Shard :
    IF A.at[s] = Nil THEN A.reach[s] = 0 /\ A.truth[s] = InitShard
    ELSE A.reach[s] >= 1 /\ Holder(A.reach[s], s) = Number(A.at[s])

IsKeptInTransit(A) ==
  \A s \in Shard :
    A.at[s] # Nil /\ ~ Has(A, A.at[s], s) =>
      /\ A.reach[s] < NumOf(A, A.at[s])
      /\ \E x \in A.groups[A.at[s]].leaving : x.shard = s /\ x.num = A.reach[s] + 1

\* Each holder up to `reach` has had the shard. So no log still awaits it in one of those configurations.
HoldersHadIt(A) ==
  \A s \in Shard, n \in Int :
    1 <= n /\ n <= A.reach[s] /\ Holder(n, s) # Nil =>
      LET o == OwnerAt(A, Holder(n, s), n)
      IN o # Nil /\ n <= A.visited[Holder(n, s), s] /\ (NumOf(A, o) > n \/ (NumOf(A, o) = n /\ Has(A, o, s)))

\* No log has passed a configuration without its shards, except by a skip.
NobodyOvertakes(A) ==
  \A l \in Identities, s \in Shard, n \in Int :
    A.since[l] < n /\ n < NumOf(A, l) /\ Holder(n, s) = Number(l) => n <= A.reach[s]

\* The migration is over, or it is the next one and l is its source.
Departs(A, l, s, n, dest) ==
  /\ s \in Shard /\ 1 <= n /\ n <= A.reach[s] + 1 /\ dest = Holder(n, s) /\ dest # Nil
  /\ n = A.reach[s] + 1 => l = A.at[s] /\ dest # Number(l)
IsFinal(A, l, s, n, content) == n = A.reach[s] + 1 => ~ Has(A, l, s) /\ content = A.truth[s]

LeavingIsFinal(A) ==
  \A l \in Identities : \A x \in A.groups[l].leaving :
    Departs(A, l, x.shard, x.num, x.dest) /\ IsFinal(A, l, x.shard, x.num, x.content)

LeadersKnow(A) ==
  \A l \in Identities, s, n \in Int :
    /\ A.dest[l, s, n] # Nil => Departs(A, l, s, n, A.dest[l, s, n])
    /\ A.frozen[l, s, n] => A.dest[l, s, n] # Nil /\ IsFinal(A, l, s, n, A.final[l, s, n])

CopiesStartEmpty(A) ==
  \A l \in Identities, t, s, n \in Int : A.count[l, t, s, n] >= 0 /\ A.sum[l, t, s, n, 0] = InitShard

ChunksAddUp(A) ==
  \A l \in Identities, t, s, n, k \in Int :
    0 <= k /\ k < A.count[l, t, s, n] => A.sum[l, t, s, n, k + 1] = joined(A.sum[l, t, s, n, k], A.change[l, t, s, n, k])

LastChunksAreFinal(A) ==
  \A l \in Identities, t, s, n, k \in Int :
    0 <= k /\ k < A.count[l, t, s, n] /\ A.done[l, t, s, n, k] =>
      A.dest[l, s, n] # Nil /\ IsFinal(A, l, s, n, A.sum[l, t, s, n, k + 1])

VisitsArePast(A) ==
  \A i \in GroupIds, s \in Shard :
    A.visited[i, s] = 0 \/ (0 < A.visited[i, s] /\ A.visited[i, s] <= A.reach[s] /\ Holder(A.visited[i, s], s) = i)

ArrivalsAreTrue(A) == \A s, n \in Int : A.arrived[s, n] => n <= A.reach[s]

\* `arriving` does not record its configuration. It is a prefix of a copy of the next migration; or the shard has
\* already been with another log of this number, in a tenure that this log has yet to skip.
ArrivingIsAPrefix(A) ==
  \A l \in Identities : \A s \in DOMAIN A.groups[l].arriving :
    LET a == A.groups[l].arriving[s]
        n == A.reach[s] + 1
    IN /\ s \in Shard
       /\ \/ /\ A.at[s] # Nil /\ A.dest[A.at[s], s, n] = Number(l) /\ A.since[l] < n
             /\ 0 <= a.pieces /\ a.pieces <= A.count[A.at[s], a.copy, s, n]
             /\ a.content = A.sum[A.at[s], a.copy, s, n, a.pieces]
          \/ NumOf(A, l) < A.visited[Number(l), s]

Invariant(A) ==
  /\ InConfiguration(A) /\ OwnsItsTenure(A) /\ HasTheTruth(A) /\ IsWithItsHolder(A) /\ IsKeptInTransit(A)
  /\ HoldersHadIt(A) /\ NobodyOvertakes(A) /\ LeavingIsFinal(A) /\ LeadersKnow(A) /\ CopiesStartEmpty(A)
  /\ ChunksAddUp(A) /\ LastChunksAreFinal(A) /\ VisitsArePast(A) /\ ArrivalsAreTrue(A) /\ ArrivingIsAPrefix(A)

-----------------------------------------------------------------------------
(* The theorem: these goals hold in every reachable state, and TrueOfServe of every request. *)

\* At most one log has a shard, and so at most one serves it.
OneServes(A) == \A a, b \in Identities, s \in Int : Has(A, a, s) /\ Has(A, b, s) => a = b

\* The content of a shard, with its sessions and its ledger, is that of a store that never moves it.
ServesTheTruth(A) ==
  \A l \in Identities, s \in Int : serves(A.groups[l], Number(l), s) => Has(A, l, s) /\ A.groups[l].shards[s] = A.truth[s]

LooksAreFresh(A) == \A l \in Identities, s \in Int : \A kv \in Look(A.groups[l], Number(l), s) : kv = A.truth[s].kv

\* Some log has that content, or keeps it as an outgoing shard. So Forget never deletes the only copy.
NothingIsLost(A) ==
  \A s \in Shard :
    \/ A.truth[s] = InitShard
    \/ \E l \in Identities : Has(A, l, s) \/ \E x \in A.groups[l].leaving : x.shard = s /\ x.content = A.truth[s]

Goals(A) == OneServes(A) /\ ServesTheTruth(A) /\ LooksAreFresh(A) /\ NothingIsLost(A)
=============================================================================
