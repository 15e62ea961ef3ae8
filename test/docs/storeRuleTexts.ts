/** The sentences of docs/learn/store-rules.md. storeRules.ts adds the links to code and specification. */

export interface Topic {
  readonly title: string
  /** Defines the topic's words, and links to its chapter. */
  readonly introduction: string
  /** By the id that marks the rule in a comment. */
  readonly rules: Readonly<Record<string, string>>
}

export const topics: ReadonlyArray<Topic> = [
  {
    title: "Operations on keys",
    introduction: "The store maps keys to values. These are the operations that [a client](6-clients.md) can send.",
    rules: {
      "KV.Get": "`get` returns the key's value, or null if the key is absent.",
      "KV.Put": "`put` sets the key's value, and replaces any earlier one.",
      "KV.Append": "`append` adds text to the end of the key's value. On an absent key, it acts like `put`.",
      "KV.Add":
        "`add` adds a number to the key's value, and returns the sum. If either is no integer, or the sum exceeds 64 bits, it changes nothing and returns null.",
      "KV.Cas":
        "`cas`, compare-and-set, writes a new value only if the key has the expected one. Null stands for an absent key, so `cas` can also create or delete a key.",
      "KV.Delete": "`delete` removes the key, and reports whether the key was there.",
      "KV.Remove": "`remove` deletes several keys at one moment, and reports how many of them were there.",
      "KV.Clear": "`clear` deletes all keys of a store or a shard at one moment. Sessions and the epoch stay.",
      "KV.Swap":
        "`swap` is a compare-and-set of several keys. If all comparisons succeed, it makes all its writes at one moment, and otherwise none."
    }
  },
  {
    title: "Sessions: the server",
    introduction:
      "A client that gets no reply sends its command again. A [session](6-clients.md#sessions) is the store's record of one client, with which it recognizes such a retry by the command's *sequence number*.",
    rules: {
      "KV.Open":
        "A log entry opens a session. The entry's index gives the session its id, so no two sessions share one.",
      "KV.CacheReply":
        "The store saves each reply in the session, under the command's sequence number. Every server does so, and the next leader therefore has the reply too.",
      "KV.SameSeq":
        "A command whose number already has a saved reply is a retry. It gets that reply again, and is not executed.",
      "KV.OldSeq":
        "A client reports which replies it no longer awaits, and the store discards them. A late copy of such a command is refused as `STALE`.",
      "KV.Expire":
        "A session that is unused for longer than its timeout is removed. All servers remove it at the same log entry.",
      "KV.Expired":
        "A command in a removed session is refused. The store can no longer tell whether it has executed that command before."
    }
  },
  {
    title: "Sessions: the client",
    introduction: "A [session](6-clients.md#sessions) works only if the client keeps these rules.",
    rules: {
      "Client.NewSeq":
        "Each new command gets the next sequence number. With a used number, it would be taken for a retry.",
      "Client.SameSeq": "A retry keeps its command's number. With a new number, it would be executed again.",
      "Client.Expired":
        "When a session expires, the outcome of its pending commands is unknown. The client does not repeat them in a new session, because they may have taken effect.",
      "Client.NewSession":
        "The client accepts only a session that is newer than its last one. A delayed reply could otherwise bring an old session back, whose numbers are already used."
    }
  },
  {
    title: "Sharding: the controller",
    introduction:
      "A *shard* is a part of the keys, and a *group* is one Raft cluster. A numbered *configuration* says which group holds each shard. The [controller](8-sharding.md) stores the configurations.",
    rules: {
      "SC.Minimal":
        "When the shards do not divide evenly, the groups that already have the most keep the extra ones. That moves the fewest shards.",
      "SC.LastHolder":
        "When the last group leaves, it remains the holder of the shards, but serves none. The next group to join gets the data from it.",
      "SC.Latest":
        "The controller takes configuration 4 for the latest only after it has looked for configuration 5, and found none.",
      "SC.OneWinner":
        "Two requests may both try to write configuration 5. A compare-and-set lets only the first succeed, and the second starts over.",
      "SC.Once":
        "If the write of a configuration times out, the controller reports an unknown outcome. Computing the change again could make it twice."
    }
  },
  {
    title: "Sharding: serving and migration",
    introduction:
      "A shard [migrates](8-sharding.md) from a *source* group to a *target* group, in parts that are called *chunks*.",
    rules: {
      "SKV.AtApply":
        "A group checks that it serves a command's shard when it applies the command. An earlier check is not enough, because the shard may leave while the entry is being committed.",
      "SKV.WrongGroup":
        "A group refuses a command for a shard that it does not serve. It does not save that reply in the session, so the retry can succeed at the right group.",
      "SKV.Look": "A read that has no log entry also sees a shard only while the group serves that shard.",
      "SKV.OneByOne":
        "A group applies configurations in order, and skips none. It goes on to the next only when all shards that it awaits in the current one have arrived.",
      "SKV.CopyAhead":
        "The source may begin to copy a shard while it still serves that shard. It sends the later changes afterwards, so the shard is unavailable only briefly.",
      "SKV.Freeze":
        "The source stops serving a shard at the log entry whose configuration gives the shard away. No later write can change its copy.",
      "SKV.InOrder":
        "The target accepts only the next chunk of the current copy. It ignores a duplicate, a chunk that comes too early, and a chunk of an earlier copy.",
      "SKV.NewCopy":
        "A new leader of the source does not know which chunks its predecessor has sent. It starts the copy again, and the target drops the old chunks.",
      "SKV.NotYet":
        "The target accepts a shard's last chunk only after it has applied the configuration that gives it the shard. Until then, the source keeps resending that chunk.",
      "SKV.InstallOnce":
        "Once a shard has arrived, a late chunk of that migration changes nothing. It could otherwise overwrite newer writes.",
      "SKV.EndsTravel":
        "The keys' expiry times migrate with the shard. The target expires no key during the copy, because the source may have extended that key's life since.",
      "SKV.Reply":
        "The target reports an arrival only if it has, or had, the whole shard. Otherwise its reply names the next chunk that it expects, or tells the source to wait.",
      "SKV.Forget": "The source deletes its copy only after the target has reported that this migration is complete."
    }
  },
  {
    title: "Sharding: group identity",
    introduction:
      "A [group](8-sharding.md) that loses all its disks comes back as an empty log with the old number. Each log therefore has a random [identity](../run/members.md#group-identity). A *tenure* is the run of configurations from a group's joining to its leaving.",
    rules: {
      "SKV.Claim": "The first log that claims a tenure at the controller becomes its owner.",
      "SKV.Owner":
        "Only the owner applies a tenure's configurations. An empty log with the same number therefore cannot serve empty shards.",
      "SKV.Skip": "A log skips another log's tenure once that tenure has ended. The group can then join again.",
      "SKV.Since":
        "A log never reports the arrival of a shard in a tenure that it has skipped. It never got that shard, and the source would delete the only copy."
    }
  },
  {
    title: "Transactions",
    introduction:
      "In [two-phase commit](9-transactions.md#two-phase-commit), a *coordinator* asks each shard but one to `prepare`. Each stores an *intent*, which locks its keys and holds its writes. The coordinator then asks the remaining shard, the *primary shard* (`home` in the code), to `decide`.",
    rules: {
      "Txn.Ascending":
        "A coordinator prepares its shards one at a time, in ascending order. Two transactions therefore never wait for each other's keys.",
      "Txn.Locked":
        "No other request reads or writes a key that has an intent. The session does not save that refusal, so a retry can succeed later.",
      "Txn.NoExpiry":
        "A key does not expire while it has an intent. The value that `prepare` has compared thus stays until the decision.",
      "Txn.Once":
        "A shard saves its reply to `prepare` or `decide` in the coordinator's session. A retry gets the same reply, and changes nothing.",
      "Txn.HomeDecides":
        "Once `decide` may have been sent, only the primary shard can say whether the transaction has committed. A coordinator that gets no reply must ask, and may not abort by itself.",
      "Txn.Unconditional":
        "A shard applies the intent of a committed transaction without another check. `prepare` has made all comparisons, so the commit cannot fail halfway.",
      "Txn.ForgetLast":
        "The primary shard keeps its record of a commit until all other shards have applied their intents. Without the record, a remaining intent would be aborted.",
      "Txn.Fence":
        "To abort an abandoned transaction, the primary shard saves a refusal as the reply to its `decide`. If that request still arrives, it looks like a retry, and writes nothing.",
      "Txn.Unknown":
        "If the primary shard has neither a record nor a saved reply any more, the transaction may have committed long ago, or never. Any remaining intents are dropped, since a committed transaction would have none, and the outcome is reported as unknown.",
      "Txn.Version":
        "Every write raises a counter, the *version*, which its key shares with some other keys. A read of several shards compares the versions twice, to learn whether a value changed meanwhile.",
      "Txn.Epoch":
        "A version includes its shard's epoch. A restored or rebuilt cluster can reach the same count of writes with other values, and a read that spans both clusters must notice that.",
      "Txn.Rename":
        "A [restore from a backup](../run/backup.md#transactions-after-a-restore) gives unfinished transactions new ids. A coordinator from before the restore then cannot commit or abort a part of them.",
      "Txn.Barrier":
        "A session from before a restore can neither prepare nor decide. The restore may have lost the intents that its transaction had in other shards."
    }
  },
  {
    title: "Log time and expiry",
    introduction:
      "The leader stamps each command with a time. Keys and sessions expire by these stamps, which give the [log time](10-locks.md#log-time). The comments `T1` to `T5` mark [five further rules](../reference/store.md#log-time) for the servers' clocks.",
    rules: {
      "KV.Reading":
        "A stamp is the log time that the server knows, plus the time that has passed on its own clock since. The time of day plays no part.",
      "KV.LogTime": "Log time is the highest stamp so far. It never goes back, even if a new leader's clock is slower.",
      "KV.End":
        "A key with a time to live is removed by the first entry whose log time is past the key's expiry time. All servers thus remove it at the same entry.",
      "KV.Until":
        "A `swap` can also compare a key's expiry time. A transaction that has read that time then fails if another client has changed it."
    }
  },
  {
    title: "Locks",
    introduction:
      "A lock is a key that expires. Its value is the holder's [fencing token](10-locks.md#fencing-tokens), a number that grows with each acquisition.",
    rules: {
      "Lock.Free": "The operation `lock` stores a new token in the lock's key, but only if that key is absent.",
      "Lock.Greater":
        "The entry that acquires a lock takes its token from the counter of session ids. No command can write that counter, so tokens grow even if all keys are deleted.",
      "Lock.Ends": "A lock expires unless its holder renews it, so a crashed holder blocks nobody forever.",
      "Lock.Mine":
        "A release works only while the lock still has the client's token. A former holder therefore cannot release its successor's lock.",
      "Lock.Fence":
        "A write or a renewal succeeds only while the lock's key has the client's token. A holder that has paused cannot overwrite its successor's work."
    }
  },
  {
    title: "Restores",
    introduction:
      "A restore from a backup takes the store back in time, so it could issue a [session id](6-clients.md#sessions) or a [token](10-locks.md#fencing-tokens) twice. These numbers therefore continue above an [epoch](../run/backup.md#epochs), a number that is greater than all earlier ones.",
    rules: {
      "Epoch.Clock":
        "A new or restored cluster computes its epoch from the time of day, which the restore has not taken back.",
      "Epoch.Sessions": "A session's id is its entry's index plus an offset, which lifts the id above the epoch.",
      "Epoch.Shards": "A shard numbers its sessions with its own counter. A restore raises that counter to the epoch.",
      "Epoch.Travels": "A migrating shard takes its epoch to the next group.",
      "Epoch.Tokens": "Tokens come from the counter of session ids, so they continue above the epoch too."
    }
  },
  {
    title: "Watches",
    introduction:
      "A [watch](../run/clients.md#watches) shows a client the current values of some keys, again and again as they change. It builds on [reads](7-reads.md).",
    rules: {
      "Watch.Open":
        "A watch begins with a linearizable read, so its first view has every write that was acknowledged before.",
      "Watch.Later": "A watch shows a state only if that state is later in the log than the one that it showed last.",
      "Watch.Served": "A watch shows a shard only while its group serves the shard. It ends when the shard migrates.",
      "Watch.Probe":
        "A server with watches regularly makes a linearizable read. If these reads keep failing, the server may be cut off, so it ends its watches, and their clients go elsewhere."
    }
  },
  {
    title: "Redis's WATCH",
    introduction:
      "A client reads a balance of 100, and writes 90 unless someone else has written it meanwhile. For such a [transaction](../reference/redis.md#transactions), the leader keeps a version of each watched key in memory.",
    rules: {
      "Watched.Write":
        "Each write gives a watched key a new version, also a write of the same value. A refused write and a retry do not.",
      "Watched.Gap":
        "A server that installs a snapshot has missed writes, so it gives every watched key a new version.",
      "Watched.Expiry":
        "The transaction compares the expiry times of its watched keys in the log, so it fails if one of them has expired.",
      "Watched.Ahead":
        "The leader compares the versions when it appends the transaction. It first applies the earlier entries of its log to a copy of the state, because they take effect before the transaction.",
      "Watched.Fail":
        "If a version differs or is unknown, the leader appends a transaction that fails, under the same sequence number. An earlier copy may have taken effect, and the session then returns that result."
    }
  }
]
