-------------------------------- MODULE Locks --------------------------------
(* Locks that end by log time, and why they need tokens. A client that      *)
(* pauses doesn't notice that its time is over, and writes as if it still   *)
(* had the lock. So each taking of the lock has a greater number, the       *)
(* token, and a write that says an older one is refused. Each step is one   *)
(* operation of Map. Twin of src/kv/Locks.ts, which has these operations,   *)
(* and of check/models/kv/Locks.ts, which has who takes the lock.                  *)
EXTENDS Sessions, Integers

CONSTANTS Client,  \* ids
          Lease,   \* how long the lock lasts, unless it is renewed
          Pause,   \* how much time may pass at once
          Budgets  \* what may happen: [takes, writes, passes]

\* The lock's key is there while somebody has it, and its value is the token. Another key has the greatest token that there ever was,
\* and one whose the lock is, where it was taken by those who ask again: <<token, owner>>.
\* The counter is shared by the ephemeral locks of many names.
ASSUME Key = {"lock", "token", "owner", "counter", "guarded"}

\* No counter reaches this number. The code has 10^14, which is too large for TLC.
tokenRange == 1000
ASSUME Budgets.takes < tokenRange

(* The operations. *)

\* After this greatest token; Nil: there was none.
tokenAfter(greatest) == IF greatest = Nil THEN 1 ELSE greatest + 1

\* Takes the lock if it is free (Lock.Free), and nobody has had it since the greatest token was seen (Lock.Greater). It ends (Lock.Ends).
Take(greatest) ==
  LET token == tokenAfter(greatest)
  IN [op |-> "swap", from |-> <<<<"lock", Nil>>, <<"token", greatest>>>>, to |-> <<<<"lock", token>>, <<"token", token>>>>,
      lives |-> <<<<"lock", Lease>>>>]

\* It lasts as long again from now on, if it still is this one.
Renew(token) == [op |-> "swap", from |-> <<<<"lock", token>>>>, to |-> <<>>, lives |-> <<<<"lock", Lease>>>>]

\* It is free, if it still was this one (Lock.Mine).
Release(token) == [op |-> "swap", from |-> <<<<"lock", token>>>>, to |-> <<<<"lock", Nil>>>>]

\* An ephemeral token is below the epoch, so the first ordinary token exceeds it without any record of it (Lock.Below).
\* This module has epoch 0, like a cluster that an old version has begun, so its ephemeral tokens are negative.
ephemeralToken(count, epoch) == IF epoch < tokenRange THEN count - tokenRange ELSE count

isEphemeral(token) == token < 0 \/ (10 * token > tokenRange /\ token < tokenRange)

\* The value of the counter that has issued this token.
countOf(token) == IF token < 0 THEN token + tokenRange ELSE token

\* Takes the lock with a token from the counter, unless Take has ever issued a token for it (Lock.Ephemeral).
TakeEphemeral(count, token) ==
  [op |-> "swap", from |-> <<<<"lock", Nil>>, <<"token", Nil>>, <<"counter", count>>>>,
   to |-> <<<<"lock", token>>, <<"counter", countOf(token)>>>>, lives |-> <<<<"lock", Lease>>>>]

\* Takes an ephemeral lock without a token yet. The ticket is a number that is no token.
Reserve(ticket) ==
  [op |-> "swap", from |-> <<<<"lock", Nil>>, <<"token", Nil>>>>, to |-> <<<<"lock", ticket>>>>, lives |-> <<<<"lock", Lease>>>>]

\* Replaces the ticket by a token that was drawn after Reserve, if the reservation still holds (Lock.Reserved).
Confirm(ticket, token) ==
  [op |-> "swap", from |-> <<<<"lock", ticket>>>>, to |-> <<<<"lock", token>>>>, lives |-> <<<<"lock", Lease>>>>]

\* The swap that takes the lock with this token also records the owner (Lock.Owner).
Owned(owner, token, swap) ==
  [swap EXCEPT !.to = Append(@, <<"owner", <<token, owner>>>>), !.lives = Append(@, <<"owner", Lease>>)]

TakeFor(owner, greatest) == Owned(owner, tokenAfter(greatest), Take(greatest))

\* It lasts as long again from now on, if it is this owner's already: who asks again has it by the same token.
Keep(owner, greatest) ==
  [op |-> "swap", from |-> <<<<"lock", greatest>>, <<"owner", <<greatest, owner>>>>>>, to |-> <<>>,
   lives |-> <<<<"lock", Lease>>, <<"owner", Lease>>>>]

\* The key that holds a token for as long as the token is valid.
fenceKey(token) == IF isEphemeral(token) THEN "lock" ELSE "token"

\* The swap, unless somebody has taken the lock since (Lock.Fence).
Guarded(token, swap) == [swap EXCEPT !.from = <<<<fenceKey(token), token>>>> \o @]

(* Clients that count: each adds one to the guarded value while it has the lock. *)

VARIABLES kv,       \* the map, and when its keys end
          clients,  \* [Client -> client record]
          writes,   \* how many have taken effect
          latest,   \* the token of the latest acquisition; 0: there was none
          left      \* what may still happen
vars == <<kv, clients, writes, latest, left>>

InitHolder ==
  [seen     |-> <<>>,  \* the greatest token or the counter, as it has seen it to take the lock
   reserved |-> <<>>,  \* its ticket, and then also the token that it has drawn
   token    |-> 0,     \* by which it has the lock, as far as it knows; 0: it hasn't
   value    |-> <<>>]  \* what it has read under the lock

Holds(c) == clients[c].token # 0
Become(c, client) == clients' = [clients EXCEPT ![c] = client]

\* What the operation leaves of the map, and how it was answered.
after(operation) ==
  LET done == execute(kv.data, operation)
  IN [kv |-> [kv EXCEPT !.data = done.data, !.ends = endsAfter(@, kv.data, operation, kv.time)], isDone |-> done.response]

Look(c, key) ==
  /\ clients[c] = InitHolder
  /\ Become(c, [clients[c] EXCEPT !.seen = <<kv.data[key]>>])
  /\ UNCHANGED <<kv, writes, latest, left>>

\* Client c wants the lock, and looks.
LookAction(c) == Look(c, "token")
LookEphemeralAction(c) == Look(c, "counter")

Acquire(c, take, token) ==
  /\ LET done == after(take)
     IN /\ kv' = done.kv /\ Become(c, IF done.isDone THEN [InitHolder EXCEPT !.token = token] ELSE InitHolder)
        /\ latest' = IF done.isDone THEN token ELSE latest
  /\ UNCHANGED writes

Try(c, take, token) == left.takes > 0 /\ Acquire(c, take, token) /\ left' = [left EXCEPT !.takes = @ - 1]

\* It tries to take the lock. If that is refused, it looks again.
TakeAction(c) ==
  /\ clients[c].seen # <<>>
  /\ LET greatest == clients[c].seen[1] IN Try(c, Take(greatest), tokenAfter(greatest))

TakeEphemeralAction(c) ==
  /\ clients[c].seen # <<>>
  /\ LET count == clients[c].seen[1]
         token == ephemeralToken(tokenAfter(count), 0)
     IN Try(c, TakeEphemeral(count, token), token)

\* Tickets are random in the code. Here each acquisition takes the least one that no client has.
Tickets == {clients[c].reserved[1] : c \in {d \in Client : clients[d].reserved # <<>>}}
FreshTicket == CHOOSE t \in tokenRange..(2 * tokenRange) : t \notin Tickets /\ tokenRange..(t - 1) \subseteq Tickets

\* The client does this when other names have used the counter. The model allows it at any time.
ReserveAction(c) ==
  /\ left.takes > 0 /\ clients[c] = InitHolder
  /\ LET done == after(Reserve(FreshTicket))
     IN kv' = done.kv /\ Become(c, IF done.isDone THEN [InitHolder EXCEPT !.reserved = <<FreshTicket>>] ELSE InitHolder)
  /\ left' = [left EXCEPT !.takes = @ - 1]
  /\ UNCHANGED <<writes, latest>>

\* Draw of the code is the operation add. Map's add works on texts, and this module stores numbers.
DrawAction(c) ==
  /\ Len(clients[c].reserved) = 1
  /\ LET count == tokenAfter(kv.data["counter"])
     IN /\ kv' = [kv EXCEPT !.data["counter"] = count]
        /\ Become(c, [clients[c] EXCEPT !.reserved = Append(@, ephemeralToken(count, 0))])
  /\ UNCHANGED <<writes, latest, left>>

ConfirmAction(c) ==
  /\ Len(clients[c].reserved) = 2
  /\ Acquire(c, Confirm(clients[c].reserved[1], clients[c].reserved[2]), clients[c].reserved[2])
  /\ UNCHANGED left

Ask(c, held, take, next) ==
  /\ left.takes > 0
  /\ LET kept == after(Keep(c, held))
         taken == after(take)
         token == IF kept.isDone THEN held ELSE IF taken.isDone THEN next ELSE 0
     IN /\ kv' = IF kept.isDone THEN kept.kv ELSE taken.kv
        /\ Become(c, IF token = clients[c].token THEN clients[c] ELSE [InitHolder EXCEPT !.token = token])
        /\ latest' = IF token = 0 THEN latest ELSE token
  /\ left' = [left EXCEPT !.takes = @ - 1]
  /\ UNCHANGED writes

\* It asks for the lock by its name, whether it has it or not: takes it, keeps it, or hears that somebody else has it. What it has read
\* counts only under the same token.
AskAction(c) == LET greatest == kv.data["token"] IN Ask(c, greatest, TakeFor(c, greatest), tokenAfter(greatest))

AskEphemeralAction(c) ==
  LET count == kv.data["counter"]
      token == ephemeralToken(tokenAfter(count), 0)
  IN Ask(c, kv.data["lock"], Owned(c, token, TakeEphemeral(count, token)), token)

\* The answer is lost, or it starts anew: it doesn't know that it has the lock.
ForgetAction(c) ==
  /\ Holds(c)
  /\ Become(c, InitHolder)
  /\ UNCHANGED <<kv, writes, latest, left>>

\* It wants to keep the lock; or hears that it has lost it.
RenewAction(c) ==
  /\ Holds(c)
  /\ LET done == after(Renew(clients[c].token))
     IN kv' = done.kv /\ Become(c, IF done.isDone THEN clients[c] ELSE InitHolder)
  /\ UNCHANGED <<writes, latest, left>>

\* It reads, whatever it has read before.
ReadAction(c) ==
  /\ Holds(c)
  /\ Become(c, [clients[c] EXCEPT !.value = <<kv.data["guarded"]>>])
  /\ UNCHANGED <<kv, writes, latest, left>>

\* It writes one more than it has read; or hears that it has lost the lock.
WriteAction(c) ==
  /\ left.writes > 0 /\ clients[c].value # <<>>
  /\ LET more == [op |-> "swap", from |-> <<>>, to |-> <<<<"guarded", tokenAfter(clients[c].value[1])>>>>]
         done == after(Guarded(clients[c].token, more))
     IN /\ kv' = done.kv
        /\ writes' = IF done.isDone THEN writes + 1 ELSE writes
        /\ Become(c, IF done.isDone THEN [clients[c] EXCEPT !.value = <<>>] ELSE InitHolder)
  /\ left' = [left EXCEPT !.writes = @ - 1]
  /\ UNCHANGED latest

\* It wants the lock no more, or is gone and has forgotten it.
ReleaseAction(c) ==
  /\ Holds(c)
  /\ kv' = after(Release(clients[c].token)).kv /\ Become(c, InitHolder)
  /\ UNCHANGED <<writes, latest, left>>

\* Time passes, for the log. What clients do takes as long as it takes.
PassAction(pause) ==
  /\ left.passes > 0
  /\ kv' = Advance(kv, kv.time + pause)
  /\ left' = [left EXCEPT !.passes = @ - 1]
  /\ UNCHANGED <<clients, writes, latest>>

Init ==
  /\ kv = InitKV
  /\ clients = [c \in Client |-> InitHolder]
  /\ writes = 0
  /\ latest = 0
  /\ left = Budgets

Next ==
  \/ \E c \in Client :
       \/ LookAction(c)
       \/ LookEphemeralAction(c)
       \/ TakeAction(c)
       \/ TakeEphemeralAction(c)
       \/ ReserveAction(c)
       \/ DrawAction(c)
       \/ ConfirmAction(c)
       \/ AskAction(c)
       \/ AskEphemeralAction(c)
       \/ ForgetAction(c)
       \/ RenewAction(c)
       \/ ReadAction(c)
       \/ WriteAction(c)
       \/ ReleaseAction(c)
  \/ \E pause \in Pause :
       \/ PassAction(pause)

Spec == Init /\ [][Next]_vars

\* The lock's value is this client's token, or its ticket.
Has(client, value) == client.token = value \/ (client.reserved # <<>> /\ client.reserved[1] = value)

(* What must hold. *)

\* Each token is one client's.
OneHolder == \A c, d \in Client : c # d /\ Holds(c) => clients[c].token # clients[d].token

\* The lock of a client that is gone is free after its time.
LocksEnd == kv.data["lock"] # Nil => "lock" \in DOMAIN kv.ends /\ kv.ends["lock"] \in kv.time..(kv.time + Lease)

\* All keys of a lock expire if all of its acquisitions were ephemeral.
NothingIsLeft == latest < 0 => \A key \in {"lock", "token", "owner"} : kv.data[key] = Nil \/ key \in DOMAIN kv.ends

\* As many as there were writes: none was made of a value that had changed meanwhile.
NoUpdateIsLost == kv.data["guarded"] = (IF writes = 0 THEN Nil ELSE writes)

\* Who takes the lock has a greater token than all before.
TokensGrow == [][/\ kv'.data["token"] # kv.data["token"] => kv'.data["token"] = tokenAfter(kv.data["token"])
                 /\ latest = 0 \/ latest' >= latest]_vars

\* Until its time is over, only its holder ends it.
KeptUntilItsTime == [][LET token == kv.data["lock"]
                       IN token # Nil /\ kv'.data["lock"] # token =>
                            kv'.time > kv.ends["lock"] \/ \E c \in Client : Has(clients[c], token) /\ ~ Has(clients'[c], token)]_vars

\* Who asks while the lock is its own has it by the same token, even if it doesn't know.
AskedAgainIsTheSame == [][\A c \in Client : LET token == kv.data["lock"]
                                           IN token # Nil /\ kv.data["owner"] = <<token, c>> /\ (AskEphemeralAction(c) \/ (token > 0 /\ AskAction(c)))
                                                => clients'[c].token = token]_vars

\* Who writes has the greatest token.
OldTokensAreRefused == [][writes' # writes =>
  \E c \in Client : clients'[c] # clients[c] /\ clients[c].token = latest]_vars
=============================================================================
