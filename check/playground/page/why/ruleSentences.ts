/**
 * What each rule does, in plain words, by module and name. A function that implements a rule of Figure 2 takes its
 * sentences from the figure's source. It is listed here only if the figure covers just some of its outcomes.
 */
export const ruleSentences: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Alone: {
    IsIndispensable: "A server is indispensable if no majority exists without it. It then holds every committed entry.",
    GoOnAlone: "An operator makes an indispensable server the only voter, after the other server has lost its disk."
  },
  Commit: {
    KnowsCommitted: "A new leader knows everything that is committed once it has committed an entry of its own term."
  },
  Election: {
    StepDown: "A server becomes a follower, and forgets what only a candidate or a leader needs.",
    Follow: "A server that hears from the leader of its term is a follower from then on.",
    HasLeases: "Leases are on if the settings give them a duration. A leader with a lease answers reads on its own.",
    HearsLeader: "A server is in contact with a leader if it leads, or if it has recently heard from the leader.",
    Electors: "A candidate asks every other voter of its configuration for a vote.",
    Eligible: "A server may start an election only if it is a voter, in its newest configuration or in the last one "
      + "that it knows to be committed.",
    LeaderContactLost: "A server that has not heard from its leader for an election timeout may vote for others again.",
    HandlePreVoteRequest: "A server says whether it would vote for the sender, and keeps its real vote. A server in "
      + "contact with a leader does not reply.",
    HandlePreVoteResponse: "A pre-candidate starts a real election once a majority has said that it would vote for it.",
    HandleRequestVoteResponse: "A candidate counts each vote of its current term once, and waits for a majority. Any "
      + "other server has no use for a vote.",
    BecomeLeader: "A new leader appends a no-op entry and sends it to every follower. It guesses that each log is as "
      + "long as its own, and knows of no match yet."
  },
  Membership: {
    Configure: "The leader appends a configuration to its log and follows it at once, before it is committed.",
    ConfigurationIsCommitted: "A server knows that its configuration is committed once `commitIndex` has reached it.",
    ChangeMembers: "The leader changes the voters through a joint configuration, in which each decision needs a "
      + "majority of the old voters and a majority of the new ones. Only one change runs at a time.",
    FinishChange: "Once the joint configuration is committed, the leader appends the new one. A leader that the new "
      + "configuration leaves out steps down when that entry is committed."
  },
  Message: {
    RequestVote: "A request for a vote says where the candidate's log ends, and in which term.",
    Vote: "The reply to a candidate has the voter's term and its decision.",
    RequestPreVote: "A request for a pre-vote describes the sender's log, and keeps the sender's present term.",
    PreVote: "The reply to a pre-candidate says whether the server would vote for it.",
    AppendEntries: "An AppendEntries has a run of entries, the index and term of the entry before them, and the "
      + "leader's `commitIndex`.",
    Accept: "A follower that accepts a request reports how far its log now matches the leader's.",
    Refuse: "The reply to a leader of an older term has the newer term, and nothing about the log.",
    Conflict: "A follower whose log does not match tells the leader where to try next.",
    InstallSnapshot: "The leader sends the chunk of its snapshot that follows what the follower has acknowledged.",
    Received: "A follower reports how much of a snapshot it has.",
    TimeoutNow: "A leader tells its successor to start an election."
  },
  Raft: {
    Handle: "A server passes each message to the rule for its type.",
    Heard: "A model checks whether the leader already has a reply from this follower to so late a round.",
    Dead: "A model drops a message that can never have an effect again."
  },
  Read: {
    ReadIndex: "A leader begins a read by noting its `commitIndex`. It must first have committed an entry of its term.",
    Confirmed: "The invariants use this case of `ConfirmedBy`, which counts only heartbeats. No server calls it.",
    HoldsLease: "A leader may answer a read on its own while a majority has acknowledged a heartbeat so recently that "
      + "none of those servers may vote for another leader yet."
  },
  ReadRound: {
    BeginRound: "A server begins one round of confirmation for all reads that wait. A leader notes its read index.",
    Vouched: "The leader counts a confirmation only for the round and the term in which it asked.",
    Told: "A follower takes the leader's read index only from the reply to its current round.",
    RoundIndex: "The reads of a confirmed round may be answered once the server has applied the round's read index."
  },
  Replication: {
    ExceedsWindow: "A leader holds a batch back while too many bytes are in flight to the follower.",
    batchEnd: "One AppendEntries carries at least one entry, and as many more as fit into the size limit.",
    Probe: "The leader sends a follower one message that starts at its `nextIndex`. The message is a chunk of the "
      + "snapshot if the log no longer has that entry.",
    Full: "A leader refuses commands while its uncommitted entries would exceed the size limit.",
    Extend: "A leader whose log has grown sends the new entries at once to each follower whose log is known to match.",
    firstNew: "A follower skips the entries that it already has, and finds the first that is missing or has another "
      + "term.",
    firstOfTerm: "A follower finds where its conflicting term begins, so that the leader can skip that whole term.",
    HandleAppendEntriesRequest: "A follower accepts a request of the current leader if it holds the entry at "
      + "`prevLogIndex` with the term `prevLogTerm`. A request that brings nothing new only restarts its timer.",
    Answered: "The leader notes that a follower has replied. CheckQuorum and reads count these replies.",
    CheckQuorum: "A leader steps down if no majority has replied to it for a whole election timeout.",
    HandleAppendEntriesResponse: "The leader records a success, and tries an earlier entry after a mismatch. It "
      + "ignores a reply from an older term, and a late reply that newer ones have overtaken."
  },
  Server: {
    Configuration:
      "A configuration has one group of voters, or two during a change, and learners, who count in no quorum.",
    forAll: "A table gives every member the same value.",
    InitServer: "A new server is a follower in term 0, with an unused vote and an empty log.",
    lastIndex: "The last index counts all entries, including those that a snapshot has replaced.",
    entryAt: "An entry is found by its index, which does not change when the log is compacted.",
    termAt: "The term at an index is that of its entry. The log remembers the term at the end of its snapshot.",
    lastTerm: "The last term of a log is that of its last entry, or 0 if the log never had one.",
    Size: "The size of an entry counts towards the limits of flow control.",
    sizeOf: "The size of a run of entries is the sum of their sizes.",
    entriesFrom: "A run of entries is taken from the log by its first and last index.",
    compact: "Compaction removes the entries that a snapshot covers, and keeps the index and term of the last one.",
    replaceAfter: "The log keeps its entries up to an index, and the given entries replace the rest.",
    configurationIndex: "The configuration at an index is in the last configuration entry up to there.",
    configurationAt: "The configuration at an index comes from the log, or from the snapshot if the log has none.",
    InForce: "A server follows the newest configuration in its log, whether or not it is committed.",
    Voters: "The voters of a joint configuration are those of both groups.",
    Members: "The members are the voters and the learners. All of them receive the log.",
    Peers: "A server's peers are all other members.",
    IsQuorum: "A majority is more than half of the voters, so any two majorities share a server. During a membership "
      + "change, both the old and the new voters must give one.",
    Meet: "A server updates its list of members when its log has a different configuration."
  },
  Snapshot: {
    TakeSnapshot: "A server saves its state machine as a snapshot, and removes the entries that the snapshot covers. "
      + "A snapshot covers only applied entries.",
    Install: "A complete snapshot replaces the follower's state machine. The follower keeps its later entries only if "
      + "its log matches the snapshot's last entry.",
    HandleInstallSnapshotRequest: "A follower collects the chunks of a snapshot in order, and replies how much it "
      + "has. It installs no snapshot of entries that it already knows to be committed.",
    HandleInstallSnapshotResponse: "The leader sends the next chunk of its snapshot. Once the follower has all of it, "
      + "the leader continues with entries."
  },
  Transfer: {
    TransferLeadership: "A leader tells a voter that has its whole log to start an election now, and gives up its "
      + "lease.",
    HandleTimeoutNowRequest: "A voter that the leader of its term has chosen starts an election without waiting for "
      + "its timer."
  },
  Unsaved: {
    Uncounted: "A leader does not count itself for entries that it has yet to save, so appending them commits nothing.",
    CountSaved: "After a save, the leader counts itself for the entries on its disk, which may commit them.",
    MaySendUnsaved: "A leader's messages need not wait for its disk once the disk has the first entry of its term."
  },
  Vouch: {
    Vouches: "A server confirms a leader if it is still in that leader's term.",
    ConfirmedBy: "A read is confirmed once a majority has confirmed the leader, or has answered a heartbeat sent "
      + "after the read began. No newer leader can have committed anything before that read.",
    Ticket: "The leader gives a follower a read index at once if that follower's own confirmation completes a majority."
  },
  World: {
    Remember: "The model records each committed entry and each leader, so that the invariants can check them later.",
    BeginRead: "The model records a read whose index is behind the committed log. Such a read must never be confirmed.",
    Fold: "The state machine of a model remembers every command that was applied to it.",
    MachineAt: "The state at an index is the snapshot with the later entries up to that index applied to it.",
    Settle: "A model applies entries in the step that commits them, unless applying is a step of its own.",
    Batches: "A model tries every sequence of commands that may reach a leader together."
  },
  Client: {
    outstanding: "A client keeps the numbers of the commands that have no reply yet.",
    Invoke: "A client gives each new command the next number of its session.",
    commandOf: "A retry has the same session and number as the first attempt, so the servers can recognize it.",
    Hear: "A client accepts one reply for each command. If its session has expired, it does not retry in a new "
      + "session, because the command may have taken effect."
  },
  Locks: {
    tokenFor: "A token is a fixed base plus a number of the counter, which no command can write.",
    isNumbered: "A new session and a `lock` each use up one number of the counter.",
    Numbered: "A `lock` gets its token when its entry is applied. The counter only grows, so the token is greater than "
      + "all earlier ones.",
    Guarded: "A guarded write takes effect only while the lock's key has the writer's token.",
    Renew: "A client extends its lease only while the lock's key has its token.",
    Release: "A client releases a lock only while the lock's key has its token."
  },
  Sessions: {
    Advance: "Each entry carries a time. Sessions and keys expire by that time, so all servers drop them at the same "
      + "entry.",
    Reading: "A server stamps an entry with the log's time plus the time that has since passed on its own clock.",
    OpenSession: "A session gets its id from the index of the entry that opens it, so all servers agree on the id.",
    ExecuteOn: "A command takes effect once. The session stores the reply, and a retry gets that reply without being "
      + "executed again.",
    applyOn: "The state machine first advances to the entry's time. It then opens a session or executes a command.",
    storeMachine: "The key-value store is one state machine. The sessions pass each new operation to it.",
    Execute: "The key-value store executes a command by the rule that all state machines share.",
    apply:
      "The key-value store gives a `lock` its token, and applies the entry by the rule that all state machines share."
  },
  Coordinator: {
    Enter: "The coordinator enters a phase and lists the shards to ask. Its first outcome is final.",
    Begin: "A transaction begins by asking its participants to prepare.",
    RecoverIntent: "A server that finds an abandoned intent asks the transaction's primary shard for the decision.",
    RecoverRecord: "A server that finds an abandoned commit record tells every participant to commit.",
    Wanted: "The coordinator prepares one shard at a time, in ascending order, so transactions cannot deadlock. In "
      + "later phases it asks all remaining shards at once.",
    Step:
      "The coordinator asks the primary shard to decide once every participant has voted yes, and otherwise aborts. "
      + "From that request on, only the primary shard chooses between commit and abort."
  },
  Group: {
    InitGroup: "A new group has no shards.",
    Done: "The result of a group's step is its new state and its replies.",
    awaited: "A group awaits each shard that its configuration assigns to it and that has not arrived yet.",
    serves: "A group serves a shard if it holds the shard and belongs to the configuration.",
    joined: "A group adds the keys and sessions of a chunk to the part of the shard that it has received.",
    Look: "A read that bypasses the log sees a shard only while the group serves it.",
    Serve: "A group checks that it serves the shard when it applies a request, in log order. Otherwise it replies "
      + "`WRONG_GROUP` and changes nothing.",
    Reconfigure: "A group applies configurations one by one, each after all awaited shards have arrived. It freezes "
      + "each shard that leaves, and sends it to the new owner.",
    departuresOf: "A group sends its frozen shards, and copies ahead those that the next configuration gives away.",
    hasArrived: "A shard has arrived if the group no longer awaits it, or has moved on to a later configuration.",
    arrivingIn: "A new leader of the sending group starts the copy again, and the receiver drops the earlier chunks.",
    Install: "A group applies the chunks of a shard in order, and each only once. It serves the shard as soon as the "
      + "last chunk is applied.",
    replyTo:
      "A group reports an arrival only for a complete shard. Otherwise it names the next chunk, or asks to wait.",
    Forget: "A group deletes its frozen copy of a shard once the new owner has confirmed the shard's arrival."
  },
  Intents: {
    blockerOf: "A key with an intent is locked: no other request reads or writes it.",
    anyBlocker: "Any intent of a shard blocks a flush.",
    withWrites: "Each write raises the version of the key's bucket.",
    versionOf: "An unchanged version shows that none of the keys was written or has expired.",
    voteIn: "A shard looks up its earlier vote, so that a repeated request gets the same answer.",
    Cast: "A shard stores its vote in the session, and never votes differently on the same request.",
    swapped: "A swap writes its keys only if all its comparisons hold.",
    Prepare: "A participant compares its keys. If they match, it locks them with an intent and votes yes.",
    Decide: "The primary shard compares and writes its own keys, and records the commit. This one entry commits the "
      + "whole transaction.",
    Settle: "The primary shard reports its decision. If it has none yet, it aborts the transaction permanently.",
    Abort: "A participant drops the transaction's intent, which unlocks the keys.",
    Commit: "A participant writes the values of the transaction's intent, and unlocks the keys. It cannot refuse.",
    Transact: "A shard advances to the entry's time, and applies one step of two-phase commit.",
    Restored: "A restore gives open transactions new ids, so that a coordinator from before it cannot touch them."
  }
}
