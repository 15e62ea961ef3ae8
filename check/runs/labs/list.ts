/**
 * What the labs, their handouts and the students' guide, the paper, the dissertation and etcd ask of Raft, by id: each is
 * tested here, or told by a story, or held to elsewhere, or there is a reason why not. README.md is made of it.
 */

/** Where an id is answered for when no test's title begins with it. */
export type Answer =
  | { readonly story: string }
  /** Another check that holds to it, all the time. */
  | { readonly always: string }
  /** Why there is no test. */
  | { readonly not: string }

/** An id, in words, and where it is answered for; without an answer, tests' titles begin with it. */
export type Row = readonly [id: string, what: string, answer?: Answer]

export interface Section {
  readonly title: string
  readonly rows: ReadonlyArray<Row>
}

const story = (name: string): Answer => ({ story: name })
const always = (how: string): Answer => ({ always: how })
const not = (reason: string): Answer => ({ not: reason })

const noTransactions = not("a command has one key")
const reads = always("ReadsAreFresh, in models and random executions; shell/replica/Reads.test.ts")
const nobodyWaits = not("messages are one-way: no sender waits for a reply, so no call fails (PF-26)")

export const sections: ReadonlyArray<Section> = [
  {
    title: "The network simulator (labrpc)",
    rows: [
      ["N-1", "unreliable: requests are delayed"],
      ["N-2", "unreliable: requests are lost"],
      ["N-3", "unreliable: responses are lost"],
      ["N-5", "calls to a crashed server fail after a delay", nobodyWaits],
      ["N-6", "calls to a crashed server fail", nobodyWaits],
      ["N-8", "messages are reordered, but not duplicated"],
      ["N-9", "disconnection and message counts"],
      ["N-10", "many clients"],
      ["N-11", "unreliable: many clients"],
      ["N-13", "sender and receiver share no memory"]
    ]
  },
  {
    title: "The Raft suite (MIT 6.5840)",
    rows: [
      ["RA-1", "InitialElection"],
      ["RA-2", "ReElection"],
      ["RB-1", "BasicAgree"],
      ["RB-2", "RPCBytes"],
      ["RB-3", "FollowerFailure"],
      ["RB-4", "LeaderFailure"],
      ["RB-5", "FailAgree"],
      ["RB-6", "FailNoAgree"],
      ["RB-7", "ConcurrentStarts"],
      ["RB-8", "Rejoin"],
      ["RB-9", "Backup"],
      ["RB-10", "Count"],
      ["RC-1", "Persist1"],
      ["RC-2", "Persist2"],
      ["RC-4", "Figure8"],
      ["RC-5", "UnreliableAgree"],
      ["RC-7", "ReliableChurn"],
      ["RD-1", "SnapshotBasic"],
      ["RD-2", "SnapshotInstall"],
      ["RD-3", "SnapshotInstallUnreliable"],
      ["RD-4", "SnapshotInstallCrash"],
      ["RD-6", "SnapshotAllCrash"]
    ]
  },
  {
    title: "A single server, and locks (MIT 6.5840, lab 2)",
    rows: [
      ["KS-1", "Basic2"],
      ["KS-2", "Concurrent2"],
      ["KS-3", "Unreliable2"],
      ["KS-5", "MemGet2, MemPut2, MemAppend2 with values of 4 MiB, because a value is limited to 8 MiB; a client's last reply is kept until its next request"],
      ["KS-6", "MemPutManyClients, MemGetManyClients with 300 clients, MemManyAppends; until it expires, the session of a get costs as much as that of a put"],
      ["KV1-1", "ReliablePut; a version is part of the value, and a put is a Cas from that value"],
      ["KV1-2", "PutConcurrentReliable"],
      ["KV1-3", "MemPutManyClients with 300 clients, measured after their sessions have expired"],
      ["LK-1", "lock Basic"],
      ["LK-2", "lock Nested"],
      ["LK-3", "OneClientReliable"],
      ["LK-4", "ManyClientsReliable"],
      ["LK-5", "OneClientUnreliable"]
    ]
  },
  {
    title: "The replicated state machine (MIT 6.5840)",
    rows: [
      ["SM-1", "Basic4A; an Append returns no value, so a read fetches the count"],
      ["SM-2", "Concurrent4A"],
      ["SM-3", "LeaderFailure4A"],
      ["SM-5", "RestartReplay4A"],
      ["SM-6", "Shutdown4A"],
      ["SM-8", "Snapshot4C; the log size is measured as for `maxRaftStateBytes`"]
    ]
  },
  {
    title: "The replicated key-value service (MIT 6.5840)",
    rows: [
      ["KA-1", "Basic"],
      ["KA-2", "Speed"],
      ["KA-3", "Concurrent"],
      ["KA-4", "Unreliable"],
      ["KA-6", "OnePartition"],
      ["KA-7", "ManyPartitionsOneClient"],
      ["KA-8", "ManyPartitionsManyClients"],
      ["KA-9", "PersistOneClient"],
      ["KA-10", "PersistConcurrent"],
      ["KA-11", "PersistConcurrentUnreliable"],
      ["KA-12", "PersistPartition"],
      ["KB-1", "SnapshotRPC"],
      ["KB-2", "SnapshotSize"],
      ["KB-3", "Speed with snapshots"],
      ["KB-4", "SnapshotRecover"],
      ["KB-5", "SnapshotRecoverManyClients"],
      ["KB-6", "SnapshotUnreliable"],
      ["KB-7", "SnapshotUnreliableRecover"],
      ["KB-8", "SnapshotUnreliableRecoverConcurrentPartition"]
    ]
  },
  {
    title: "The shard controller (MIT 6.824, lab 4A; 6.5840, lab 5A)",
    rows: [
      ["C-1", "Basic.LeaveJoin"],
      ["C-2", "Basic.HistoricalQueries"],
      ["C-3", "Basic.Move"],
      ["C-4", "Basic.ConcurrentLeaveJoin"],
      ["C-5", "Basic.MinimalTransfer"],
      ["C-6", "Basic.MinimalTransferAfterLeave"],
      ["C-8", "Multi.LeaveJoin"],
      ["C-9", "Multi.ConcurrentLeaveJoin"],
      ["C-10", "Multi.MinimalTransfer, and after leave"],
      ["C-12", "shardcfg Basic"]
    ]
  },
  {
    title: "The sharded service (MIT 6.824 to 2024, lab 4B)",
    rows: [
      ["S-1", "StaticShards"],
      ["S-3", "JoinLeave"],
      ["S-4", "Snapshot"],
      ["S-6", "Concurrent1"],
      ["S-7", "Concurrent2"],
      ["S-8", "Concurrent3"],
      ["S-9", "Unreliable1"],
      ["S-10", "Unreliable2"],
      ["S-12", "Challenge1Delete"],
      ["S-13", "Challenge1Concurrent"],
      ["S-14", "Challenge2Unaffected"],
      ["S-15", "Challenge2Partial"]
    ]
  },
  {
    title: "The sharded service (MIT 6.5840 since 2025, lab 5)",
    rows: [
      ["S5-1", "InitQuery"],
      ["S5-2", "StaticOneShardGroup"],
      ["S5-3", "JoinBasic"],
      ["S5-5", "JoinLeaveBasic"],
      ["S5-6", "ManyJoinLeaveReliable"],
      ["S5-7", "ManyJoinLeaveUnreliable"],
      ["S5-8", "Shutdown"],
      ["S5-9", "ProgressShutdown"],
      ["S5-11", "OneConcurrentClerkReliable"],
      ["S5-12", "ManyConcurrentClerkReliable"],
      ["S5-13", "OneConcurrentClerkUnreliable"],
      ["S5-15", "JoinLeave, with groups that are down"],
      ["S5-17", "ConcurrentReliable"],
      ["S5-18", "AcquireLockConcurrentUnreliable"],
      ["S5-20", "PartitionRecoveryReliableNoClerk"],
      ["S5-21", "PartitionRecoveryUnreliableNoClerk"],
      ["S5-22", "PartitionRecoveryReliableClerks"]
    ]
  },
  {
    title: "Requirements of the handouts",
    rows: [
      ["HR-1", "heartbeats, and a leader within 5 s"],
      ["HR-2", "submissions return at once; commands are applied in order; a killed server does nothing"],
      ["HR-3", "state is saved before it is visible, together with the snapshot", always("PromisesAreDurable, after every step of every scenario; `perform` saves log and snapshot as one record")],
      ["HR-5", "every server compacts its log, and the snapshot index only grows"],
      ["HR-6", "the key-value service"],
      ["HR-7", "the shard controller", always("C-1 to C-10; HasOnlyItsOwn, after every entry of every group: old configurations never change")],
      ["HR-8", "the sharded service", always("OneServes and DeletedAfterArrival, after every entry of every group, in S, S5 and random executions")],
      ["HR-10", "shards migrate by freeze, install and delete", always("each is an entry of a group's log that carries the configuration's number: spec/Group.tla, and its models")]
    ]
  },
  {
    title: "Stricter than the public suites",
    rows: [
      ["W-1", "no term change without a fault"],
      ["W-2", "definite verdicts on histories", always("random executions, and every scenario with clients, fail when a history's verdict is unknown (LinearizabilityUndecided)")],
      ["W-4", "KA-6's last wait"],
      ["W-7", "S5-15's wait"],
      ["W-8", "conditions hold at every moment, not only when polled", always("`Harness.watch` and `Service.watch`, after every step: RA-2, RB-3, RB-4, RB-6, RD-1 to RD-6, SM-8, KA, KB")],
      ["W-9", "duplicates, one-way partitions, pauses, clocks, disk faults", always("random executions of the Raft core and of replicas; J-9, J-13, J-18, D-19")],
      ["W-10", "any three of seven servers partitioned; a leader in the minority"]
    ]
  },
  {
    title: "Classic pitfalls",
    rows: [
      ["PF-1", "heartbeat without the log check"],
      ["PF-3", "election timer reset by any message"],
      ["PF-4", "candidate never starts a new election"],
      ["PF-5", "higher term handled last"],
      ["PF-6", "log too short"],
      ["PF-8", "longer log of a lower term"],
      ["PF-9", "two code paths apply entries", always("AppliedInOrder, after every step of every scenario")],
      ["PF-11", "matchIndex confused with nextIndex"],
      ["PF-12", "replies from old terms"],
      ["PF-13", "stale votes"],
      ["PF-15", "deadlock of four locks", not("the core is a function: it has no locks, and applying an entry never blocks")],
      ["PF-16", "snapshot and log saved separately"],
      ["PF-17", "vote forgotten"],
      ["PF-20", "sessions not in the snapshot", always("EffectOnce and SameReply, in random executions with snapshots, and in every scenario with clients (HR-6, KB-4)")],
      ["PF-21", "sequence numbers and wrong groups", always("RefinesKV in the models of shards; appends take effect once in S-6 to S-10")],
      ["PF-23", "iteration order", always("MachinesAgree and SnapshotsAgree, in random executions")],
      ["PF-24", "shared references"],
      ["PF-25", "a deposed leader keeps clients waiting"],
      ["PF-26", "sending to peers sequentially"],
      ["PF-28", "activity after a kill"],
      ["PF-29", "fails once in 500 runs", always("`lockstep check --deep`: 1,000 seeds of each scenario of the Raft core, 100 of each with replicas")]
    ]
  },
  {
    title: "The paper",
    rows: [
      ["P-1", "Figure 6: what is committed"],
      ["P-2", "Figure 7: who may vote"],
      ["P-5", "Figure 7: extra entries are overwritten", story("figure-7")],
      ["P-6", "Figure 8 a-c: an old entry on a majority is not committed", story("figure-8")],
      ["P-7", "Figure 8 d: that entry is overwritten", story("figure-8")],
      ["P-9", "a candidate hears from a leader"],
      ["P-10", "up-to-date logs; repeated messages"],
      ["P-11", "Figure 10: switching configurations directly"],
      ["P-13", "Figure 12: a snapshot"],
      ["P-14", "Figure 13: installing a snapshot"],
      ["P-15", "reads", reads],
      ["P-16", "Figure 16: election times"],
      ["P-18", "Figure 3", always("all properties of check/models/raft/Properties.ts, after every step of every scenario")]
    ]
  },
  {
    title: "The dissertation",
    rows: [
      ["D-1", "majorities of consecutive configurations overlap"],
      ["D-2", "a configuration takes effect when it is appended"],
      ["D-3", "messages from unknown servers"],
      ["D-4", "one change at a time"],
      ["D-6", "catching up before voting"],
      ["D-8", "a new server with an empty log"],
      ["D-9", "a leader that removes itself"],
      ["D-11", "a removed server"],
      ["D-12", "leaders at every stage of a change"],
      ["D-14", "changes under load"],
      ["D-15", "leadership transfer"],
      ["D-16", "clients find the leader"],
      ["D-17", "CheckQuorum"],
      ["D-19", "sessions that expire"],
      ["D-20", "ReadIndex", reads],
      ["D-22", "leases", reads],
      ["D-23", "a snapshot of a prefix; no needless snapshots"],
      ["D-24", "the earliest of several timeouts"],
      ["D-26", "elections in a wide-area network"],
      ["D-27", "elections with different logs"],
      ["D-29", "the leader writes while it sends", always("CommittedIsSaved, in models and the simulation; shell/replica/SendWhileSaving.test.ts")],
      ["D-30", "batches and pipelining"],
      ["D-31", "throughput", not("the figures depend on the hardware; bench/cluster measures Lockstep")]
    ]
  },
  {
    title: "etcd/raft",
    rows: [
      ["E-1", "async_storage_writes", not("it tests an interface of that library; D-29 covers a leader that sends while it saves")],
      ["E-3", "campaign"],
      ["E-4", "campaign_learner_must_vote"],
      ["E-5", "checkquorum"],
      ["E-6", "confchange_disable_validation", not("a leader always checks that the previous change is complete (D-4)")],
      ["E-7", "confchange_v1_add_single"],
      ["E-9", "confchange_v1_remove_leader_stepdown"],
      ["E-10", "confchange_v2_add_double_auto"],
      ["E-11", "confchange_v2_add_double_implicit"],
      ["E-12", "confchange_v2_add_single_auto", not("every change of voters, even of one, uses joint consensus (E-11)")],
      ["E-14", "confchange_v2_replace_leader"],
      ["E-15", "confchange_v2_replace_leader_stepdown"],
      ["E-16", "forget_leader (LeaderContactLost)"],
      ["E-17", "forget_leader_prevote_checkquorum"],
      ["E-18", "forget_leader_read_only_lease_based", reads],
      ["E-19", "heartbeat_resp_recovers_from_probing"],
      ["E-21", "prevote"],
      ["E-22", "prevote_checkquorum"],
      ["E-23", "probe_and_replicate", story("figure-7")],
      ["E-24", "replicate_pause"],
      ["E-25", "single_node"],
      ["E-26", "slow_follower_after_compaction"],
      ["E-28", "snapshot_succeed_via_app_resp_behind"],
      ["E-30", "CommitWithoutNewTermEntry"],
      ["E-31", "OldMessages, DuelingCandidates, DuelingPreCandidates, CandidateConcede", story("dueling-candidates, dueling-pre-candidates")],
      ["E-32", "FreeStuckCandidate, DisruptiveFollower, LeaderSuperseding"],
      ["E-34", "ReadOnly", reads],
      ["E-35", "LeaderTransfer"],
      ["E-37", "UncommittedEntryLimit, BoundedLogGrowth, SlowNodeRestore"],
      ["E-38", "ConfChangeCheckBeforeCampaign", not("a configuration takes effect as soon as it is in the log, applied or not (D-2)")]
    ]
  },
  {
    title: "etcd/raft: raft_paper_test.go",
    rows: [
      ["RP-1", "FollowerUpdateTermFromMessage"],
      ["RP-2", "CandidateUpdateTermFromMessage"],
      ["RP-3", "LeaderUpdateTermFromMessage"],
      ["RP-4", "RejectStaleTermMessage"],
      ["RP-5", "StartAsFollower"],
      ["RP-6", "LeaderBcastBeat"],
      ["RP-7", "FollowerStartElection"],
      ["RP-8", "CandidateStartNewElection"],
      ["RP-9", "LeaderElectionInOneRoundRPC"],
      ["RP-10", "FollowerVote"],
      ["RP-11", "CandidateFallback"],
      ["RP-12", "FollowerElectionTimeoutRandomized"],
      ["RP-13", "CandidateElectionTimeoutRandomized"],
      ["RP-14", "FollowersElectionTimeoutNonconflict"],
      ["RP-15", "CandidatesElectionTimeoutNonconflict"],
      ["RP-16", "LeaderStartReplication"],
      ["RP-17", "LeaderCommitEntry"],
      ["RP-18", "LeaderAcknowledgeCommit"],
      ["RP-19", "LeaderCommitPrecedingEntries"],
      ["RP-20", "FollowerCommitEntry"],
      ["RP-21", "FollowerCheckMsgApp"],
      ["RP-22", "FollowerAppendEntries"],
      ["RP-23", "LeaderSyncFollowerLog", story("figure-7")],
      ["RP-24", "VoteRequest"],
      ["RP-25", "Voter"],
      ["RP-26", "LeaderOnlyCommitsLogFromCurrentTerm"]
    ]
  },
  {
    title: "hashicorp/raft: membership and leadership transfer",
    rows: [
      ["HC-2", "JoinNode, RemoveFollower, RemoveLeader"],
      ["HC-9", "VotingGrant_WhenLeaderAvailable"],
      ["HC-15", "LeadershipTransfer"],
      ["HC-17", "fuzz tests of membership changes and leadership transfer"]
    ]
  },
  {
    title: "Jepsen",
    rows: [
      ["J-1", "register"],
      ["J-2", "set"],
      ["J-4", "transactions on registers", noTransactions],
      ["J-5", "locks with a lease", not("the locks of these labs are held until they are released (LK-1 to LK-5)")],
      ["J-6", "queues, counters, watches, bank, long fork", not("these labs use one key-value store, without transactions; `lockstep verify` has models of queue, set and counter")],
      ["J-7", "Maelstrom's workloads", not("the servers do not implement Maelstrom's protocol")],
      ["J-8", "the phases of a run"],
      ["J-9", "partitions"],
      ["J-13", "packet faults, except corruption: TCP and TLS detect bit errors, and test/src/shell/transport covers malformed frames"],
      ["J-14", "kill"],
      ["J-16", "clocks that jump", not("timeouts use a monotonic clock; only sessions read the wall clock, and log time never decreases (D-19)")],
      ["J-17", "membership"],
      ["J-18", "disk"],
      ["J-20", "admin requests, and all faults together: 20 s per seed; for longer runs, use `lockstep fuzz --level runtime`"]
    ]
  }
]
