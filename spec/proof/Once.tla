-------------------------------- MODULE Once ---------------------------------
(* Sessions apply each command at most once, in any log and for any state    *)
(* machine. A command is named by its session and its number. A state        *)
(* S has the replicated state `kv`, the index of the last applied entry, and *)
(* a history that only grows: each OK reply that was ever given.             *)
EXTENDS Sessions, Issuing

CONSTANTS Responses,         \* any set
          Offset(_),         \* a state's difference between a session's id and its index: 0 without an epoch
          AnyMachine(_, _)   \* any function of a state's time, data and ends, and of an operation

NoneApplied == [kv |-> InitKV, index |-> 0, answered |-> [id \in Int, seq \in Int, response \in Responses |-> FALSE]]

\* The state after an entry at a later index gave `result`. Indexes may be skipped, as those of configurations are.
AfterEntry(S, index, result) ==
  LET says(id, seq, response) ==
        \E reply \in {result.reply} :
          reply.status = "OK" /\ id = reply.session /\ seq = reply.seq /\ response = reply.response
  IN [kv       |-> result.kv,
      index    |-> index,
      answered |-> [id \in Int, seq \in Int, response \in Responses |->
                      S.answered[id, seq, response] \/ says(id, seq, response)]]

(* The invariant. *)

IsLive(S, id) == id \in DOMAIN S.kv.sessions
IsKept(S, id, seq) == IsLive(S, id) /\ seq \in DOMAIN S.kv.sessions[id].replies
KeptResponse(S, id, seq) == S.kv.sessions[id].replies[seq]

\* A session's id is that of a past index, so no later entry opens the session again.
IsPast(S, id) == id <= S.index + Offset(S.kv)
SessionsArePast(S) == \A id \in Int : IsLive(S, id) => IsPast(S, id)
AnswersArePast(S) == \A id, seq \in Int, response \in Responses : S.answered[id, seq, response] => IsPast(S, id)

\* A live session keeps each response until the client has acknowledged it.
AnswersAreKept(S) ==
  \A id, seq \in Int, response \in Responses :
    S.answered[id, seq, response] /\ IsLive(S, id) /\ seq >= S.kv.sessions[id].first =>
      IsKept(S, id, seq) /\ KeptResponse(S, id, seq) = response

\* A session keeps only responses that were given.
RepliesWereGiven(S) == \A id, seq \in Int : IsKept(S, id, seq) => S.answered[id, seq, KeptResponse(S, id, seq)]

\* All OK replies to one command have the same response.
OneResponse(S) == \A id, seq \in Int, a, b \in Responses : S.answered[id, seq, a] /\ S.answered[id, seq, b] => a = b

OnceInvariant(S) ==
  SessionsArePast(S) /\ AnswersArePast(S) /\ AnswersAreKept(S) /\ RepliesWereGiven(S) /\ OneResponse(S)

(* The theorem, of every entry in every state of the invariant. *)

SameData(a, b) == a.data = b.data /\ a.ends = b.ends

\* The entry that gets a command's first OK reply executes the command. Any other entry only lets time pass.
AtMostOnce(machine(_, _), S, entry, result) ==
  LET command == entry.request
      now == Advance(S.kv, entry.time)
      done == machine(now, command.operation)
      isNew == \A response \in Responses : ~ S.answered[command.session, command.seq, response]
  IN \A reply \in {result.reply} :
       /\ reply.status = "OK" => reply.session = command.session /\ reply.seq = command.seq
       /\ IF reply.status = "OK" /\ isNew
          THEN SameData(result.kv, done) /\ reply.response = done.response
          ELSE SameData(result.kv, now)

\* The store executes a lock with the token for the entry's number: the id of a session that this entry would open.
IssuedAt(S, index, entry) ==
  IF entry.request.type = "open" THEN entry ELSE [entry EXCEPT !.request.operation = Issued(@, index + Offset(S.kv))]

\* Indexes rise, so a later entry has a greater number, also in a later epoch.
OffsetNeverFalls(S, result) == Offset(result.kv) >= Offset(S.kv)

\* The obligations "sessions" prove the theorems. An entry with an OK reply makes `isNew` false for ever, so at most
\* one entry executes a command. The last theorem is about the store, whose `apply` could leave the shared rule.
\* The obligations "sessions served" prove it of mapMachine in src/kv/Machine.ts too, which the server calls. They also
\* show that an entry without a request, such as the start of an epoch, preserves the invariant and the data,
\* and does not lower the offset.
THEOREM OnceInvariant(NoneApplied)
THEOREM \A S, index, entry :
          OnceInvariant(S) /\ index > S.index =>
            LET result == applyOn(AnyMachine, S.kv, index, entry)
            IN /\ OnceInvariant(AfterEntry(S, index, result)) /\ OffsetNeverFalls(S, result)
               /\ AtMostOnce(AnyMachine, S, entry, result)
THEOREM \A S, index, entry :
          OnceInvariant(S) /\ index > S.index =>
            LET result == apply(S.kv, index, entry)
            IN /\ OnceInvariant(AfterEntry(S, index, result)) /\ OffsetNeverFalls(S, result)
               /\ AtMostOnce(storeMachine, S, IssuedAt(S, index, entry), result)
=============================================================================
