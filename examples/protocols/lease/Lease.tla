------------------------------- MODULE Lease -------------------------------
\* A lease with fencing tokens. A lease may expire while its holder is paused,
\* so the storage rejects a write whose token is older than one it has seen.
EXTENDS Naturals, Sequences

CONSTANTS Client, Nil

VARIABLES
  holder,  \* the client that holds the lease, or Nil
  issued,  \* the last token that the service has issued
  token,   \* the last token that each client has received, or 0
  writes   \* the tokens of the writes that the storage has accepted

vars == <<holder, issued, token, writes>>

Init ==
  /\ holder = Nil
  /\ issued = 0
  /\ token = [c \in Client |-> 0]
  /\ writes = <<>>

Acquire(c) ==
  /\ holder = Nil
  /\ holder' = c
  /\ issued' = issued + 1
  /\ token' = [token EXCEPT ![c] = issued + 1]
  /\ UNCHANGED writes

Release(c) ==
  /\ holder = c
  /\ holder' = Nil
  /\ UNCHANGED <<issued, token, writes>>

\* The holder is not told, and keeps its token.
Expire ==
  /\ holder # Nil
  /\ holder' = Nil
  /\ UNCHANGED <<issued, token, writes>>

Fence == IF writes = <<>> THEN 1 ELSE writes[Len(writes)]

Write(c) ==
  /\ token[c] >= Fence
  /\ writes' = Append(writes, token[c])
  /\ UNCHANGED <<holder, issued, token>>

Next == Expire \/ \E c \in Client : Acquire(c) \/ Release(c) \/ Write(c)

Spec == Init /\ [][Next]_vars

WritesInOrder == \A i, j \in DOMAIN writes : i < j => writes[i] <= writes[j]
HolderHasLastToken == holder # Nil => token[holder] = issued
TokensGrow == [][\A c \in Client : token'[c] >= token[c]]_vars

Bounded == issued <= 3 /\ Len(writes) <= 3
=============================================================================
