/** Models for mutants that the table's models are too small for, or that pruning would hide there. */
import { loadModels } from "../models/table/load.ts"
import type { KVSpec, ModelSpec, RaftSpec } from "../models/table/Table.ts"
import { figure2 } from "../../src/raft/Server.ts"

const defaults = {
  layer: "raft",
  servers: 3,
  maxTerm: 2,
  values: ["x"],
  together: 1,
  settings: { ...figure2, maxInflight: 8 },
  applyAlone: false,
  prune: true,
  left: { requests: 0, heartbeats: 0, restarts: 0, snapshots: 0 },
  scope: "check",
  edges: false,
  mustReach: []
} as const satisfies Partial<RaftSpec>

/** Changes of members, and reads. */
const changingModels: ReadonlyArray<RaftSpec> = [
  {
    ...defaults,
    name: "zoo-two-majorities",
    about: "C_old,new is at s3, s4 and s5 only, and s1 and s4 campaign in the same term",
    servers: 5,
    first: ["s1", "s2", "s3"],
    values: [],
    root: [
      "elect s3 by s1 s2",
      "replicate s3 to s1 s2",
      "change s3 to s3 s4 s5",
      "replicate s3 to s4 s5",
      "lose",
      "timeout s4",
      "timeout s1",
      "deliver RequestVoteRequest s4->s5"
    ]
  },
  {
    ...defaults,
    name: "zoo-grown",
    about: "a cluster has grown from one server to three, and a server restarts",
    first: ["s1"],
    values: [],
    left: { ...defaults.left, restarts: 1 },
    root: [
      "timeout s1",
      "change s1 to s1 s2 s3",
      "replicate s1 to s2 s3",
      "finish-change s1",
      "replicate s1 to s2 s3",
      "heartbeat s1",
      "deliver AppendEntriesRequest s1->s2",
      "deliver AppendEntriesRequest s1->s3",
      "lose"
    ]
  },
  ...[0, 1].map((restarts): RaftSpec => ({
    ...defaults,
    name: restarts === 0 ? "zoo-unapplied" : "zoo-unapplied-restart",
    about: `two servers were added to three; s2 has applied that, s3 only knows that it is committed${restarts === 0 ? "" : "; a server restarts"}`,
    servers: 5,
    first: ["s1", "s2", "s3"],
    values: [],
    applyAlone: true,
    left: { ...defaults.left, restarts },
    root: [
      "elect s1 by s2 s3",
      "replicate s1 to s2 s3",
      "apply s1",
      "change s1 to s1 s2 s3 s4 s5",
      "replicate s1 to s2 s3",
      "apply s1",
      "heartbeat s1",
      "replicate s1 to s4 s5",
      "deliver AppendEntriesRequest s1->s2",
      "deliver AppendEntriesRequest s1->s3",
      "apply s2",
      "apply s2",
      "lose"
    ]
  })),
  {
    ...defaults,
    name: "zoo-two-removals",
    about: "four servers: the leader of term 1 has appended the removal of s4 to its own log only; that of term 2 may remove s1",
    servers: 4,
    maxTerm: 3,
    values: [],
    change: [{ voters: ["s2", "s3", "s4"], learners: [] }],
    left: { ...defaults.left, changes: 1 },
    root: [
      "elect s1 by s2 s3",
      "replicate s1 to s2 s3 s4",
      "change s1 to s1 s2 s3",
      "lose",
      "elect s2 by s3 s4",
      "deliver RequestVoteRequest s2->s1"
    ]
  },
  {
    ...defaults,
    name: "zoo-learners",
    about: "two voters: a learner may be added and removed",
    first: ["s1", "s2"],
    maxTerm: 1,
    values: [],
    change: [{ voters: ["s1", "s2"], learners: ["s3"] }, { voters: ["s1", "s2"], learners: [] }],
    left: { ...defaults.left, changes: 2 },
    root: ["elect s1 by s2", "replicate s1 to s2", "lose"]
  },
  {
    ...defaults,
    name: "zoo-snapshot-for-new",
    about: "a snapshot is in flight to a server that was added",
    first: ["s1", "s2"],
    maxTerm: 1,
    values: [],
    settings: { ...defaults.settings, chunkSize: 4 },
    root: [
      "elect s1 by s2",
      "replicate s1 to s2",
      "change s1 to s1 s2 learners s3",
      "replicate s1 to s2",
      "snapshot s1",
      "lose",
      "heartbeat s1"
    ]
  },
  {
    ...defaults,
    name: "zoo-snapshot-of-change",
    about: "C_old,new is committed, and both servers may take a snapshot",
    servers: 2,
    maxTerm: 1,
    values: [],
    left: { ...defaults.left, snapshots: 2 },
    root: [
      "elect s1 by s2",
      "replicate s1 to s2",
      "change s1 to s2",
      "replicate s1 to s2",
      "heartbeat s1",
      "deliver AppendEntriesRequest s1->s2",
      "lose"
    ]
  },
  {
    ...defaults,
    name: "zoo-new-learner",
    about: "two servers have a learner that has received nothing yet",
    first: ["s1", "s2"],
    maxTerm: 1,
    values: [],
    root: ["elect s1 by s2", "replicate s1 to s2", "change s1 to s1 s2 learners s3", "replicate s1 to s2", "lose"]
  },
  {
    ...defaults,
    name: "zoo-inherited",
    about: "all have C_old,new, and their leader may step down",
    first: ["s1", "s2"],
    maxTerm: 1,
    values: [],
    settings: { ...defaults.settings, preVote: true, checkQuorum: true },
    root: ["elect s1 by s2", "replicate s1 to s2", "change s1 to s2 s3", "replicate s1 to s2 s3", "lose"]
  },
  {
    ...defaults,
    name: "zoo-read-outlives",
    about: "s1 accepted a read in term 1 when s2 already led term 2, and starts another election",
    maxTerm: 2,
    values: [],
    left: { ...defaults.left, heartbeats: 1, reads: 1 },
    root: [
      "elect s1 by s2 s3",
      "replicate s1 to s2 s3",
      "elect s2 by s3",
      "replicate s2 to s3",
      "read s1",
      "deliver AppendEntriesRequest s2->s1",
      "elect s1 by s2",
      "lose"
    ]
  }
]

const raftModels: ReadonlyArray<RaftSpec> = [
  ...changingModels,
  {
    ...defaults,
    name: "zoo-late-vote",
    about: "a vote for s1 is in flight, and s1 starts another election; no pruning",
    prune: false,
    root: ["timeout s1", "lose", "deliver RequestVoteRequest s1->s2"]
  },
  {
    ...defaults,
    name: "zoo-second-request",
    about: "all servers have the first entry; a request and another election follow",
    left: { requests: 1, heartbeats: 0, restarts: 0, snapshots: 0 },
    root: ["elect s1 by s2", "replicate s1 to s2 s3", "lose"]
  },
  {
    ...defaults,
    name: "zoo-rivals",
    about: "s1 has an entry that the others lack, and s1 and s2 may campaign in the same term",
    root: ["elect s1 by s2", "restart s1", "lose"]
  },
  {
    ...defaults,
    name: "zoo-longer-log",
    about: "s1 has led alone, and has the longest log",
    maxTerm: 3,
    root: ["elect s1 by s2", "propose s1 x", "propose s1 y", "lose"]
  },
  {
    ...defaults,
    name: "zoo-heartbeats",
    about: "s2 leads term 2 with heartbeats; s1 has an extra entry of term 1, and s3 has an empty log",
    left: { requests: 0, heartbeats: 2, restarts: 0, snapshots: 0 },
    root: ["elect s1 by s2", "replicate s1 to s2", "propose s1 x", "lose", "elect s2 by s3"]
  },
  {
    ...defaults,
    name: "zoo-shared-suffix",
    about: "five servers: s1 and s2 have two entries of term 1, s4 leads term 2 with a different first entry",
    servers: 5,
    root: [
      "elect s1 by s2 s3",
      "propose s1 x",
      "replicate s1 to s2",
      "timeout s4",
      "lose",
      "elect s4 by s3 s5"
    ]
  },
  {
    ...defaults,
    name: "zoo-old-answer",
    about: "five servers: s2's reply to s1 from term 1 is in flight, s3 has overwritten both logs, s1 leads term 3",
    servers: 5,
    prune: false,
    left: { requests: 0, heartbeats: 1, restarts: 0, snapshots: 0 },
    root: [
      "elect s1 by s2 s3",
      "propose s1 x",
      "heartbeat s1",
      "elect s3 by s4 s5",
      "deliver AppendEntriesRequest s3->s1",
      "elect s1 by s4 s5",
      "lose",
      "deliver AppendEntriesRequest s1->s2 #2",
      "deliver AppendEntriesRequest s3->s2"
    ]
  },
  {
    ...defaults,
    name: "zoo-second-campaign",
    about: "five servers: s1 had s2's vote for term 1; in term 2, s3 has voted for s1, s5 for s4, and s4 requests the other votes",
    servers: 5,
    root: [
      "timeout s1",
      "deliver RequestVoteRequest s1->s2",
      "deliver RequestVoteResponse s2->s1",
      "timeout s1",
      "timeout s4",
      "lose",
      "timeout s4",
      "deliver RequestVoteRequest s1->s3",
      "deliver RequestVoteRequest s4->s5"
    ]
  },
  {
    ...defaults,
    name: "zoo-two-answers",
    about: "an elected leader and a request; no pruning",
    maxTerm: 1,
    prune: false,
    left: { requests: 1, heartbeats: 0, restarts: 0, snapshots: 0 },
    root: ["elect s1 by s2", "lose", "heartbeat s1"]
  },
  {
    ...defaults,
    name: "zoo-answered",
    about: "the leader has counted replies from all followers, and has one heartbeat left",
    maxTerm: 1,
    settings: { ...figure2, maxInflight: 8, checkQuorum: true },
    left: { requests: 0, heartbeats: 1, restarts: 0, snapshots: 0 },
    root: ["elect s1 by s2", "replicate s1 to s2 s3", "check-quorum s1", "lose"]
  },
  {
    ...defaults,
    name: "zoo-beside-leader",
    about: "a partitioned server sends a PreVote to a leader and its follower, which are in contact",
    maxTerm: 1,
    prune: false,
    settings: { ...figure2, maxInflight: 8, preVote: true },
    root: ["elect s1 by s2 s3", "replicate s1 to s2 s3", "contact-lost s3", "lose", "timeout s3"]
  },
  {
    ...defaults,
    name: "zoo-kept-leader",
    about: "a partitioned server requests votes from a leader and its follower, which are in contact",
    prune: false,
    settings: { ...figure2, maxInflight: 8, checkQuorum: true },
    root: ["elect s1 by s2 s3", "replicate s1 to s2 s3", "contact-lost s3", "lose", "timeout s3"]
  },
  {
    ...defaults,
    name: "zoo-one-answer",
    about: "four servers, one of which replies to the leader",
    servers: 4,
    maxTerm: 1,
    settings: { ...figure2, maxInflight: 8, checkQuorum: true },
    root: ["elect s1 by s2 s3", "lose", "deliver AppendEntriesRequest s1->s2"]
  },
  {
    ...defaults,
    name: "zoo-repeated-vote",
    about: "five servers: one vote for s1 and two for s4 are in flight; no pruning",
    servers: 5,
    maxTerm: 1,
    prune: false,
    root: [
      "timeout s1",
      "timeout s4",
      "lose",
      "deliver RequestVoteRequest s1->s2",
      "deliver RequestVoteRequest s4->s3",
      "deliver RequestVoteRequest s4->s5"
    ]
  },
  {
    ...defaults,
    name: "zoo-two-two",
    about: "four servers: a vote for s1 and one for s3 are in flight",
    servers: 4,
    maxTerm: 1,
    root: [
      "timeout s1",
      "timeout s3",
      "lose",
      "deliver RequestVoteRequest s1->s2",
      "deliver RequestVoteRequest s3->s4"
    ]
  },
  {
    ...defaults,
    name: "zoo-late-rejection",
    about: "s3 lacks the first of the leader's two entries; no pruning",
    prune: false,
    root: ["elect s1 by s2", "replicate s1 to s2", "restart s1", "lose", "elect s1 by s2"]
  },
  {
    ...defaults,
    name: "zoo-old-match",
    about: "five servers: s2 had two of s1's entries in term 1, s3 has overwritten both logs, s1 leads term 3",
    servers: 5,
    root: [
      "elect s1 by s2 s3",
      "replicate s1 to s2",
      "propose s1 x",
      "replicate s1 to s2",
      "elect s3 by s4 s5",
      "deliver AppendEntriesRequest s3->s1",
      "deliver AppendEntriesRequest s3->s2",
      "lose",
      "elect s1 by s4 s5"
    ]
  },
  {
    ...defaults,
    name: "zoo-own-snapshot",
    about: "a single server applies entries, takes a snapshot and restarts",
    servers: 1,
    maxTerm: 1,
    applyAlone: true,
    left: { requests: 1, heartbeats: 0, restarts: 1, snapshots: 1 },
    root: []
  },
  {
    ...defaults,
    name: "zoo-arriving-snapshot",
    about: "a snapshot is in flight to s3, which may campaign first; applying is a separate step",
    maxTerm: 1,
    applyAlone: true,
    root: ["elect s1 by s2", "replicate s1 to s2", "apply s1", "snapshot s1", "lose", "heartbeat s1"]
  },
  {
    ...defaults,
    name: "zoo-old-snapshot",
    about: "the leader of term 2 has a snapshot of term 1, which s3 needs",
    root: ["elect s1 by s2", "replicate s1 to s2", "snapshot s1", "restart s1", "lose", "elect s1 by s2"]
  },
  {
    ...defaults,
    name: "zoo-compacted-follower",
    about: "two servers: delayed messages carry entries that the follower has compacted",
    servers: 2,
    maxTerm: 1,
    left: { requests: 1, heartbeats: 0, restarts: 0, snapshots: 0 },
    root: [
      "elect s1 by s2",
      "propose s1 x",
      "replicate s1 to s2",
      "heartbeat s1",
      "deliver AppendEntriesRequest s1->s2",
      "snapshot s2"
    ]
  },
  {
    ...defaults,
    name: "zoo-batch",
    about: "the leader has committed two entries, and one of them is in flight to s3, which has none",
    maxTerm: 1,
    settings: { ...figure2, maxInflight: 8, maxBatchBytes: 1 },
    root: ["elect s1 by s2", "propose s1 x", "replicate s1 to s2", "lose", "heartbeat s1"]
  },
  {
    ...defaults,
    name: "zoo-two-in-flight",
    about: "two servers: two entries are in flight to the follower, each in a message of its own",
    servers: 2,
    maxTerm: 1,
    root: ["elect s1 by s2", "replicate s1 to s2", "lose", "propose s1 x", "propose s1 x"]
  },
  {
    ...defaults,
    name: "zoo-uncommitted",
    about: "two servers: the leader has applied one entry, has another, and may take a snapshot",
    servers: 2,
    maxTerm: 1,
    left: { requests: 0, heartbeats: 0, restarts: 0, snapshots: 1 },
    root: ["elect s1 by s2", "replicate s1 to s2", "propose s1 x", "lose"]
  },
  {
    ...defaults,
    name: "zoo-long-log",
    about: "two servers: the leader has more entries than the window allows, and one heartbeat left",
    servers: 2,
    maxTerm: 1,
    settings: { ...figure2, maxInflight: 2 },
    left: { requests: 0, heartbeats: 1, restarts: 0, snapshots: 0 },
    root: ["elect s1 by s2", "propose s1 x", "propose s1 x", "lose"]
  }
]

/** The table's models, then those of the zoo. */
const kvDefaults = {
  layer: "kv",
  servers: 1,
  operations: { c1: [{ op: "append", key: "k", value: "x" }] },
  timeout: 5,
  clock: [0],
  scope: "check",
  edges: false,
  mustReach: []
} as const satisfies Partial<KVSpec>

const nothingLeft = { opens: 0, calls: 0, retries: 0, entries: 0, snapshots: 0, restarts: 0 }

/** A client gets a session, at the first time of the clock; nothing of it comes again. */
const opened = (client: string): ReadonlyArray<string> =>
  [`OpenAction_${client}`, "DecideAction_s1", "LearnAction_s1", `HearAction_${client}`, "lose"]

const kvModels: ReadonlyArray<KVSpec> = [
  {
    ...kvDefaults,
    name: "zoo-two-clients",
    about: "two clients with a session each call once",
    operations: { c1: [{ op: "append", key: "k", value: "x" }], c2: [{ op: "append", key: "k", value: "y" }] },
    left: { ...nothingLeft, calls: 2, entries: 2 },
    root: [...opened("c1"), ...opened("c2")]
  },
  {
    ...kvDefaults,
    name: "zoo-two-cas",
    about: "two calls of the same Cas, only one of which can succeed, and a duplicate of one",
    operations: { c1: [{ op: "cas", key: "k", from: null, to: "x" }] },
    left: { ...nothingLeft, calls: 2, entries: 3 },
    root: opened("c1")
  },
  {
    ...kvDefaults,
    name: "zoo-refused-cas",
    about: "a Cas that fails, a command after which it would succeed, and a duplicate of one",
    operations: { c1: [{ op: "cas", key: "k", from: "x", to: "y" }, { op: "cas", key: "k", from: null, to: "x" }] },
    left: { ...nothingLeft, calls: 2, entries: 3 },
    root: opened("c1")
  },
  {
    ...kvDefaults,
    name: "zoo-idle-session",
    about: "a session is idle for some time, and the server takes a snapshot and restarts",
    clock: [0, 4],
    left: { ...nothingLeft, snapshots: 1, restarts: 1 },
    root: [...opened("c1").slice(0, -1), "DecideAction_s1 #2", "LearnAction_s1"]
  },
  {
    ...kvDefaults,
    name: "zoo-used-in-time",
    about: "a session is used regularly for longer than its timeout",
    clock: [0, 4, 8],
    left: { ...nothingLeft, calls: 1, entries: 2 },
    root: opened("c1")
  },
  {
    ...kvDefaults,
    name: "zoo-behind",
    about: "a server that has not seen a session's latest use accepts a request",
    clock: [0, 4],
    left: { ...nothingLeft, calls: 1, retries: 1, entries: 3 },
    root: opened("c1")
  },
  {
    ...kvDefaults,
    name: "zoo-late-session",
    about: "a client has a session and a reply; duplicates of all replies are still in flight",
    clock: [0, 9],
    left: { ...nothingLeft, calls: 2, entries: 1 },
    root: [...opened("c1").slice(0, -1), "CallAction_c1", "DecideAction_s1", "LearnAction_s1", "HearAction_c1"]
  }
]

export const allModels = (): ReadonlyArray<ModelSpec> => [...loadModels(), ...raftModels, ...kvModels]

/** The model of this name. Throws when there is none. */
export const modelNamed = (name: string): ModelSpec => {
  const found = allModels().find((model) => model.name === name)
  if (found === undefined) throw new Error(`there is no model ${name}`)
  return found
}

/** The model of Raft of this name. Throws when there is none. */
export const raftModelNamed = (name: string): RaftSpec => {
  const found = modelNamed(name)
  if (found.layer !== "raft") throw new Error(`${name} is no model of Raft`)
  return found
}
