----------------------------- MODULE LockRules ------------------------------
(* Locks with fencing tokens. A lock is one key, and its value is the       *)
(* token. The entry that acquires the lock issues the token. Twin of        *)
(* src/kv/Locks.ts. Locks.tla and Epochs.tla have the clients.              *)
EXTENDS Map

\* The token for a number of the counter: 4 * 10^14 plus that number, as text. The sum is too large for TLC, so the digits are
\* spelled out. They equal the code's for numbers below 10,000.
tokenFor(number) ==
  "40000000000" \o (IF number < 10 THEN "000" ELSE IF number < 100 THEN "00" ELSE IF number < 1000 THEN "0" ELSE "") \o ToString(number)

\* Whether the request uses up a number of the counter, as a session's id or as a token.
isNumbered(request) == request.type = "open" \/ request.operation.op = "lock"

\* The entry with its token, if it is a `lock`. `number` is the counter's next number (Lock.Greater).
Numbered(entry, number) ==
  IF entry.request.type = "command" /\ entry.request.operation.op = "lock"
    THEN [entry EXCEPT !.request.operation = [op |-> "lock", key |-> @.key, lease |-> @.lease, token |-> tokenFor(number)]]
    ELSE entry

\* The swap, on the condition that the lock is held with this token (Lock.Fence).
Guarded(name, token, swap) == [swap EXCEPT !.from = <<<<name, token>>>> \o @]

\* Restarts the lease, if the lock is held with this token.
Renew(name, token, lease) == Guarded(name, token, [op |-> "swap", from |-> <<>>, to |-> <<>>, lives |-> <<<<name, lease>>>>])

\* Releases the lock, if it is held with this token (Lock.Mine).
Release(name, token) == Guarded(name, token, [op |-> "swap", from |-> <<>>, to |-> <<<<name, Nil>>>>])
=============================================================================
