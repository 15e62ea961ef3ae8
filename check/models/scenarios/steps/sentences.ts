/** A sentence for each action, which needs no state. `%` stands for the actor. A layer's `Wording` takes precedence. */

type Sentences = Readonly<Record<string, string>>

const raft: Sentences = {
  Timeout: "The election timer of % expires",
  ClientRequest: "% appends a client's command",
  HeartbeatTimeout: "% sends heartbeats",
  Apply: "% applies a committed entry",
  Restart: "% crashes and restarts",
  Snapshot: "% takes a snapshot",
  Change: "% begins a membership change",
  FinishChange: "% leaves the joint configuration",
  Transfer: "% begins to transfer leadership",
  Read: "% begins a read",
  LeaderContactLost: "% has heard no leader for an election timeout",
  CheckQuorum: "% checks whether a majority still replies",
  GoOnAlone: "% continues without the other server"
}

/** By layer, and by the action's name without the suffix `Action`. */
export const actionSentences: Readonly<Record<string, Sentences>> = {
  raft,
  "one-of-two": raft,
  saving: {
    Campaigns: "The election timer of % expires",
    Appends: "% appends a client's command",
    ChangesMembers: "% begins a membership change",
    FinishesChange: "% leaves the joint configuration",
    Receives: "% receives a message",
    Saves: "% completes an fsync, and sends the messages that waited for it",
    SavesPart: "% completes an fsync that lacks its newest entries",
    CountsSaved: "% counts itself for the entries on its disk",
    Crashes: "% crashes, and restarts from its disk",
    VouchesFor: "% confirms a leader"
  },
  reads: {
    Campaigns: "The election timer of % expires",
    Beats: "% sends heartbeats",
    ChangesMembers: "% begins a membership change",
    FinishesChange: "% leaves the joint configuration",
    Receives: "% receives a message",
    BeginsRound: "% begins a round of reads",
    Replies: "% replies to a round of reads",
    HearsReply: "% receives a reply to its round of reads",
    ServesRound: "% serves the reads of its round",
    ConfirmsByHeartbeats: "% finds its round of reads confirmed by heartbeats"
  },
  kv: {
    Open: "% requests a session",
    Call: "% sends a command",
    Retry: "% retries a command",
    Hear: "% receives a reply",
    Decide: "% commits a request to the log",
    Learn: "% applies the next log entry",
    Snapshot: "% takes a snapshot",
    Install: "% installs a snapshot",
    Restart: "% crashes and restarts"
  },
  disk: {
    Save: "The server begins to save a record",
    Write: "The server writes to the log file",
    Sync: "An fsync completes",
    Seal: "The server seals the frame with an empty one, and acknowledges its records",
    WriteFails: "A write fails",
    SyncFails: "An fsync fails",
    NewSegment: "The server begins a new log segment",
    Compact: "The server compacts its log",
    SyncFolder: "An fsync of the directory completes",
    Trim: "The server deletes an old log segment",
    Release: "The server acknowledges what is durable",
    Kill: "The process is killed",
    PowerCut: "The power fails",
    Damage: "Data on the disk is corrupted",
    Recover: "The server recovers from its disk"
  },
  identity: {
    Start: "% starts from its data directory",
    Stop: "% shuts down cleanly",
    Kill: "% is killed",
    Meet: "% presents its disk's identity to another server",
    Welcome: "% learns that another server has accepted its disk",
    Promise: "% grants a vote or acknowledges an entry",
    Tell: "% hears from a leader what it had acknowledged",
    Segment: "The log of % begins a new segment",
    Cut: "The log of % loses its end",
    Wipe: "The data directory of % is wiped",
    Copy: "The data directory of % is copied",
    PutBack: "The data directory of % is replaced by the copy",
    Replace: "% rejoins under a new id"
  },
  origins: {
    Start: "% starts with the new version",
    StartOld: "% starts with version 0.9.2",
    Stop: "% stops or crashes",
    Elect: "% wins an election, and saves an entry",
    ElectAndCrash: "% wins an election, and crashes between its record and its entry",
    Follow: "% follows a leader, and saves nothing",
    Append: "% saves entries from a leader",
    FollowAndCrash: "% follows a leader, and crashes between its record and the entries",
    Change: "% appends a new configuration",
    Commit: "% commits the configuration"
  },
  controller: {
    Wish: "% requests a change of the shard configuration",
    Reply: "An operation of % takes effect, and its reply arrives",
    LoseReply: "An operation of % takes effect, and its reply is lost",
    LoseRequest: "An operation of % is lost",
    Return: "% receives the outcome of its request"
  },
  "log-time": {
    Set: "Group % logs a write that sets the key's TTL",
    Touch: "Group % logs an entry for the key's shard",
    Other: "Group % logs an entry for another shard",
    Pulse: "Group % logs an entry that only advances time",
    Freeze: "Group % freezes the shard, and sends its last chunk",
    Install: "Group % installs the last chunk",
    Apply: "s% applies the next log entry",
    Elect: "s% becomes the leader",
    Restart: "s% crashes and restarts",
    Tick: "Real time advances by %"
  },
  locks: {
    Take: "% tries to acquire the lock",
    Lose: "% tries to acquire the lock, and the reply is lost",
    Retry: "The latest acquisition of % enters the log again",
    Renew: "% tries to renew the lock",
    Read: "% reads the guarded value",
    Write: "% tries to write the guarded value",
    Release: "% releases the lock",
    Pass: "Log time advances by %",
    Delete: "A % deletes the lock's key",
    Flush: "A % flushes the store"
  },
  digests: {
    Apply: "% applies the next log entry",
    Name: "% learns the index of a comparison",
    Hash: "% hashes its state",
    Hear: "% receives a digest",
    Diverge: "The state of % becomes wrong",
    Repair: "% starts again with the right state"
  },
  epochs: {
    Open: "A client opens a session",
    Take: "A client tries to acquire the lock",
    Retry: "The client retries its latest acquisition",
    Expire: "The lock expires",
    Delete: "A user deletes the lock's key",
    Flush: "A user flushes the store",
    ReadEpoch: "An entry of an earlier version reads the epoch",
    Backup: "The operator takes a backup",
    Migrate: "The shard migrates",
    Restore: "The operator restores backup %"
  },
  versions: {
    Install: "% restarts with another version",
    Join: "% becomes a member",
    Elect: "% becomes the leader",
    Learn: "% applies the committed log",
    Survey: "% asks the members which versions they run",
    Report: "% reports its version",
    Hear: "The leader receives a report from %",
    ProposeBegin: "% proposes to begin the group with its version",
    ProposeUpgrade: "% proposes to move the group to its version",
    CommitBegin: "The entry that begins the group with version % commits",
    CommitUpgrade: "The entry that moves the group to version % commits",
    Submit: "The leader admits a command that is new in version %"
  },
  migrations: {
    Command: "A command commits while the group is at version %",
    Upgrade: "The entry that moves the group to version % commits",
    Apply: "% applies the next log entry",
    Snapshot: "% takes a snapshot",
    InstallSnapshot: "% installs another server's snapshot",
    Restart: "% restarts, with the same program or another",
    StartEmpty: "% starts on an empty directory, with any program"
  },
  rehearsals: {
    Install: "% restarts with another migrate",
    Append: "% appends a log entry",
    Apply: "% applies the next log entry",
    Ask: "% asks the members to rehearse the migration at its last index",
    Rehearse: "% migrates its state, and reports the digest",
    Upgrade: "% appends the entry that migrates"
  },
  watch: {
    Write: "Group % commits a write",
    Freeze: "Group % freezes the shard",
    Install: "Group % installs the shard",
    Forget: "Group % deletes its outgoing copy",
    Apply: "% applies the next log entry",
    Cut: "% is cut off from its group",
    Open: "The client opens a watch on %",
    Report: "The watch on % learns of a state",
    Probe: "% probes its group with a read",
    Election: "A probe of % fails during an election",
    Disconnect: "The connection to % breaks"
  },
  "watched-keys": {
    Write: "The other client sends the operation %",
    Repeat: "% gets a retry of the other client",
    Tick: "The clock of % advances",
    Apply: "% applies the next log entry",
    Follow: "% applies an entry as a follower",
    Elect: "% becomes the leader",
    Disconnect: "% loses its hold on the key",
    Watch: "% serves the client's WATCH",
    Check: "EXEC reads the key's version at %",
    Send: "The swap of EXEC reaches %",
    Reply: "% replies to the swap"
  }
}
