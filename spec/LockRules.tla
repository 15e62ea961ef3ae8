----------------------------- MODULE LockRules ------------------------------
(* The operations of locks with fencing tokens. Twin of src/kv/Locks.ts,    *)
(* and of the rules for tokens in src/kv/Epochs.ts. Locks.tla and           *)
(* Epochs.tla have the clients.                                             *)
(* Abstract on purpose: there is one lock, its values are numbers and not   *)
(* texts, and its tokens have 4 digits where the code's have 15.            *)
EXTENDS Map

CONSTANT Lease   \* how long the lock lasts, unless it is renewed

\* The key "lock" exists while a client has the lock, and its value is the token. The key "token" has the latest token, unless the
\* lock is ephemeral. The key "owner" has <<token, owner>> if the holder has asked by its name.

\* The value of a lock whose holder has no token yet. Each id is used only once.
ticketOf(id) == -id

isTicket(value) == value < 0

\* Whether a client must hold the lock while it draws (Lock.Ticket). held is the value with which it does so already.
needsTicket(held, greatest) == held = Nil /\ greatest = Nil

\* Takes a free lock without a token.
Hold(ticket) == [op |-> "swap", from |-> <<<<"lock", Nil>>>>, to |-> <<<<"lock", ticket>>>>, lives |-> <<<<"lock", Lease>>>>]

\* The token for a drawn number (Lock.Drawn). A client of an earlier version counts on from greatest, and may be ahead.
tokenFor(drawn, greatest) == Max({drawn, IF greatest = Nil THEN 1 ELSE greatest + 1})

\* The key that holds a token for as long as it is valid. A lock that has the key "token" keeps using it (Lock.Ephemeral).
fenceKey(ephemeral, greatest) == IF ephemeral /\ greatest = Nil THEN "lock" ELSE "token"

\* Takes the lock if it is free or still has the client's value (Lock.Free), and no client has taken it since greatest was read
\* (Lock.Greater). It expires (Lock.Ends).
Take(held, greatest, token, fence) ==
  [op |-> "swap", from |-> <<<<"lock", held>>, <<"token", greatest>>>>,
   to |-> IF fence = "lock" THEN <<<<"lock", token>>>> ELSE <<<<"lock", token>>, <<fence, token>>>>,
   lives |-> <<<<"lock", Lease>>>>]

\* Restarts the lease, if the lock still has this token.
Renew(token) == [op |-> "swap", from |-> <<<<"lock", token>>>>, to |-> <<>>, lives |-> <<<<"lock", Lease>>>>]

\* Frees the lock, if it still has this token or ticket (Lock.Mine).
Release(value) == [op |-> "swap", from |-> <<<<"lock", value>>>>, to |-> <<<<"lock", Nil>>>>]

ownerRecord(owner, value) == <<value, owner>>

\* The swap that gives the lock this token or ticket also records the owner (Lock.Owner).
Owned(owner, value, swap) ==
  [swap EXCEPT !.to = Append(@, <<"owner", ownerRecord(owner, value)>>), !.lives = Append(@, <<"owner", swap.lives[1][2]>>)]

\* Whether the lock's value is a token that its fence accepts. Otherwise its owner needs a new one.
isValid(held, ephemeral, greatest) == ~ isTicket(held) /\ (fenceKey(ephemeral, greatest) = "lock" \/ greatest = held)

\* Restarts the lease, if this owner still holds the lock: a retry gets the same token.
Keep(owner, held) ==
  [op |-> "swap", from |-> <<<<"lock", held>>, <<"owner", ownerRecord(owner, held)>>>>, to |-> <<>>,
   lives |-> <<<<"lock", Lease>>, <<"owner", Lease>>>>]

\* The swap, unless a later token was issued (Lock.Fence).
Guarded(fence, token, swap) == [swap EXCEPT !.from = <<<<fence, token>>>> \o @]

(* Tokens in an epoch. *)

\* The least number with as many digits as an epoch. The code has 10^14, which is too large for TLC.
tokenRange == 1000

tokenBase == 3 * tokenRange

\* The number that a client has drawn by opening this session (Epoch.Tokens).
drawnFrom(session) == tokenBase + session

\* The session id behind a token. A stored token of an earlier version has no base, and an ephemeral one has a digit fewer.
sourceOf(token) == IF token > tokenBase THEN token - tokenBase ELSE IF token < tokenRange THEN 10 * token ELSE token

\* Whether a token was drawn in this epoch (Epoch.Checked, Epoch.Reissue).
isCurrent(token, epoch) == epoch = 0 \/ sourceOf(token) > epoch

\* Whether no lock can have stored this number before the session was opened (Epoch.Foreign).
isForeign(greatest, session) ==
  /\ greatest # Nil
  /\ IF greatest < tokenRange THEN session > tokenRange ELSE sourceOf(greatest) > session + tokenRange \div 10000
=============================================================================
