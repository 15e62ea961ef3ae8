/** The table of models, spec/models.json: what each is and what it must reach; and the pins of spec/pins.json. */
import * as Schema from "effect/Schema"
import { SettingsSchema } from "../../../src/shell/Configuration.ts"

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

/** What the two state graphs were when TLC last explored the model. */
export const Pinned = Schema.Struct({
  distinct: Count,
  generated: Count,
  depth: Count,
  /** Edges by label. */
  labels: Schema.Record(Schema.String, Count),
  /** That TLC took when it was pinned, with one worker. */
  seconds: Schema.Number,
  /** Whether states and edges were compared, too, and not only their numbers. */
  edges: Schema.Boolean,
  /** The day: `2026-12-31`. */
  date: Schema.optionalKey(Schema.String),
  /** The graph of the TypeScript (`digestOf`), and all that TLC read (`tlcInputsDigest`): of others the pin says nothing. */
  graph: Schema.optionalKey(Schema.String),
  reads: Schema.optionalKey(Schema.String)
})
export type Pinned = typeof Pinned.Type

/** TLC's last result on liveness: the number of states, and the digest of its inputs (`livenessInputsDigest`). */
export const LivenessPin = Schema.Struct({ distinct: Count, reads: Schema.optionalKey(Schema.String) })
export type LivenessPin = typeof LivenessPin.Type

/** The pins of one model. */
export const ModelPins = Schema.Struct({
  safety: Schema.optionalKey(Pinned),
  liveness: Schema.optionalKey(LivenessPin)
})
export type ModelPins = typeof ModelPins.Type

/** The contents of spec/pins.json, by the name of the model. */
export const Pins = Schema.Record(Schema.String, ModelPins)
export type Pins = typeof Pins.Type

/** What models of all layers have. */
const common = {
  name: Schema.String,
  about: Schema.String,
  /** What leads to the world it starts from; none: nothing has happened yet. */
  root: Schema.Array(Schema.String),
  /** Whether `check` explores it, or only `check --deep`. A model of the scope `zoo` shows a mutant, and has no pin. */
  scope: Schema.Literals(["check", "deep", "zoo"]),
  /** The number of distinct states of a model without a pin. Absent: too many for `lockstep explore` to visit unasked. */
  states: Schema.optionalKey(Count),
  /** Whether states and edges are compared, too, and not only their numbers (models of at most 100,000 states). */
  edges: Schema.Boolean,
  mustReach: Schema.Array(Schema.String)
}

/** A model's entry, and the pin that `withPins` adds from spec/pins.json. */
type WithPin<Entry extends Schema.Top> = Entry["Type"] & { readonly pinned?: Pinned }

/** Sorted, as the core has them. */
const Ids = Schema.Array(Schema.String)

/** Servers of Raft, and what may happen to them. `root`: commands (`rootOf`). */
const world = {
  ...common,
  servers: Count,
  /** The first configuration: the others wait to be added. Absent: all. */
  first: Schema.optionalKey(Ids),
  maxTerm: Count,
  values: Schema.Array(Schema.String),
  together: Count,
  /** What operators may ask for; absent: nothing. `places`: the members that get a new address, in a model of World.tla. */
  change: Schema.optionalKey(Schema.Array(Schema.Struct({ voters: Ids, learners: Ids, places: Schema.optionalKey(Ids) }))),
  settings: Schema.Struct({ ...SettingsSchema.fields, lease: Schema.optionalKey(Count) }),
  applyAlone: Schema.Boolean,
  prune: Schema.Boolean,
  left: Schema.Struct({
    requests: Count,
    heartbeats: Count,
    restarts: Count,
    snapshots: Count,
    changes: Schema.optionalKey(Count),
    transfers: Schema.optionalKey(Count),
    reads: Schema.optionalKey(Count)
  })
}

/** What the roots of Raft's models are made of. */
export type WorldSpec = Schema.Schema.Type<Schema.Struct<typeof world>>

/** A model of spec/World.tla. */
export const RaftSpec = Schema.Struct({
  ...world,
  layer: Schema.Literal("raft"),
  /**
   * Marks a model of millions of states, which has no pin and runs only in `check --deep`. `memory` is what the explorer's
   * process needs, in MiB, and `tlc` says whether TLC's counts are compared too.
   */
  large: Schema.optionalKey(Schema.Struct({ memory: Count, tlc: Schema.Boolean })),
  /**
   * That TLC checks progress, too (spec/Liveness.tla), and where; `withPins` adds its `LivenessPin`, if it has one.
   * The explorer does so for every model whose states are compared. A model of the zoo has no pin: `distinct` is the
   * explorer's count, and lets `lockstep explore` check the model's progress after an edit.
   */
  liveness: Schema.optionalKey(Schema.Struct({
    scope: Schema.Literals(["check", "deep"]),
    distinct: Schema.optionalKey(Count)
  }))
})
export type RaftSpec = WithPin<typeof RaftSpec> & { readonly liveness?: { readonly reads?: string } }
export type LargeSpec = RaftSpec & Required<Pick<RaftSpec, "large">>

/** A model of spec/Clocks.tla. */
export const ClocksSpec = Schema.Struct({
  ...world,
  layer: Schema.Literal("clocks"),
  /** In ticks: the least election timeout, how far clocks may differ, and where they end. */
  electionTimeout: Count,
  drift: Count,
  end: Count,
  /** Pairs of servers that can't reach each other. */
  apart: Schema.Array(Ids)
})
export type ClocksSpec = WithPin<typeof ClocksSpec>

/** A model of spec/Saving.tla. `root` may end with labels of edges (`replayed`), which can leave state unsaved. */
export const SavingSpec = Schema.Struct({
  ...world,
  layer: Schema.Literal("saving"),
  /** Whether a leader sends entries while it saves them. Absent: it saves first. */
  sendWhileSaving: Schema.optionalKey(Schema.Boolean)
})
export type SavingSpec = WithPin<typeof SavingSpec>

/** A model of spec/ServedReads.tla. `readers`: the servers at which clients read. */
export const ReadsSpec = Schema.Struct({ ...world, layer: Schema.Literal("reads"), readers: Ids })
export type ReadsSpec = WithPin<typeof ReadsSpec>

/** A model of spec/OneOfTwo.tla. */
export const OneOfTwoSpec = Schema.Struct({ ...world, layer: Schema.Literal("one-of-two") })
export type OneOfTwoSpec = WithPin<typeof OneOfTwoSpec>

/** Of keys: the values that they have, or get. */
const Said = Schema.Array(Schema.Tuple([Schema.String, Schema.NullOr(Schema.String)]))

const Operation = Schema.Union([
  Schema.Struct({ op: Schema.Literals(["get", "delete"]), key: Schema.String }),
  Schema.Struct({ op: Schema.Literals(["put", "append", "add"]), key: Schema.String, value: Schema.String }),
  Schema.Struct({ op: Schema.Literal("cas"), key: Schema.String, from: Schema.NullOr(Schema.String), to: Schema.String }),
  Schema.Struct({ op: Schema.Literal("cas"), key: Schema.String, from: Schema.String, to: Schema.Null }),
  Schema.Struct({ op: Schema.Literal("remove"), keys: Schema.Array(Schema.String) }),
  Schema.Struct({ op: Schema.Literal("clear") }),
  Schema.Struct({
    op: Schema.Literal("swap"),
    from: Said,
    to: Said,
    lives: Schema.optionalKey(Schema.Array(Schema.Tuple([Schema.String, Schema.NullOr(Count)]))),
    until: Schema.optionalKey(Schema.Array(Schema.Tuple([Schema.String, Schema.NullOr(Count)])))
  })
])

/** A model of spec/ReplicatedKV.tla. `root`: labels of edges, and `lose` (`kvRootOf`). */
export const KVSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("kv"),
  servers: Count,
  /** What each client may ask for. */
  operations: Schema.Record(Schema.String, Schema.Array(Operation)),
  timeout: Count,
  clock: Schema.Array(Count),
  left: Schema.Struct({
    opens: Count,
    calls: Count,
    retries: Count,
    entries: Count,
    snapshots: Count,
    restarts: Count
  })
})
export type KVSpec = WithPin<typeof KVSpec>

/** A model of spec/Disk.tla, which starts with an empty disk. */
export const DiskSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("disk"),
  left: Schema.Struct({
    saves: Count,
    segments: Count,
    compactions: Count,
    fails: Count,
    crashes: Count,
    damages: Count
  })
})
export type DiskSpec = WithPin<typeof DiskSpec>

/** A model of spec/Identity.tla, which starts with empty folders, or with those that a backup has made. */
export const IdentitySpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("identity"),
  servers: Count,
  /** Those that promise, stop, and lose or copy their folders. */
  restless: Schema.Array(Schema.String),
  restored: Schema.Boolean,
  left: Schema.Struct({ starts: Count, promises: Count, wipes: Count, clones: Count, replacements: Count })
})
export type IdentitySpec = WithPin<typeof IdentitySpec>

/** A model of spec/Origins.tla, whose constants these are. It starts with empty directories. */
export const OriginsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("origins"),
  /** By server: the lists of voters with which it may start. An empty list stands for `--join`. */
  lists: Schema.Record(Schema.String, Schema.Array(Ids)),
  /** The servers that may also start with version 0.9.2. */
  old: Ids,
  /** The intended first voters, and the voters after the membership change. */
  founders: Ids,
  target: Ids,
  /** Whether no file lists `target` before that change has committed. */
  patient: Schema.Boolean,
  left: Schema.Struct({ changes: Count })
})
export type OriginsSpec = WithPin<typeof OriginsSpec>

/** A model of spec/ShardedKV.tla. `root`: labels of edges, and `lose` (`shardsRootOf`). */
export const ShardsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("shards"),
  groups: Count,
  shards: Count,
  /** What each client may ask for, and the shard of each key. */
  operations: Schema.Record(Schema.String, Schema.Array(Operation)),
  shardOf: Schema.Record(Schema.String, Count),
  timeout: Count,
  clock: Schema.Array(Count),
  /** By number, from 1: the configurations that may have it. `holder`: by shard, the group that is to have it. */
  plan: Schema.Array(Schema.Array(Schema.Struct({ groups: Schema.Array(Count), holder: Schema.Array(Count) }))),
  /** How many a shard moves in. */
  pieces: Schema.Literals([1, 2]),
  /** Groups that do nothing. */
  down: Schema.Array(Count),
  /** The shards begin with this epoch and with a ledger, as `init` creates them. Absent: they are those of an older cluster. */
  epoch: Schema.optionalKey(Count),
  left: Schema.Struct({ opens: Count, calls: Count, copies: Count, terms: Count, recreations: Count, reads: Schema.optionalKey(Count), inquiries: Schema.optionalKey(Count) })
})
export type ShardsSpec = WithPin<typeof ShardsSpec>

/** A model of spec/ShardController.tla, which starts without a configuration. */
export const ControllerSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("controller"),
  shards: Count,
  admins: Schema.Array(Schema.String),
  /** What each may ask for. */
  wishes: Schema.Array(Schema.Union([
    Schema.Struct({ type: Schema.Literals(["join", "leave"]), groups: Schema.Array(Count) }),
    Schema.Struct({ type: Schema.Literal("move"), shard: Count, group: Count })
  ])),
  left: Schema.Struct({ changes: Count })
})
export type ControllerSpec = WithPin<typeof ControllerSpec>

/** A model of spec/Transactions.tla. */
export const TransactionsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("transactions"),
  /** What each client may ask for, and the shard of each key. */
  operations: Schema.Record(Schema.String, Schema.Array(Operation)),
  shardOf: Schema.Record(Schema.String, Count),
  /** The clients that continue the session of another client, which they name. */
  follows: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  /** Each key's value at the start, and whether it is about to expire. */
  initial: Schema.Record(Schema.String, Schema.Struct({ value: Schema.NullOr(Schema.String), expires: Schema.Boolean })),
  left: Schema.Struct({ calls: Count, undos: Count, failures: Count, passes: Count, endings: Count, restores: Count, reads: Count, moves: Count })
})
export type TransactionsSpec = WithPin<typeof TransactionsSpec>

/** A model of spec/Locks.tla, which starts with an empty map. */
export const LocksSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("locks"),
  clients: Schema.Array(Schema.String),
  /** How long the lock lasts, and how much time may pass at once. */
  lease: Count,
  pause: Schema.Array(Count),
  left: Schema.Struct({ takes: Count, retries: Count, renewals: Count, writes: Count, passes: Count, deletes: Count })
})
export type LocksSpec = WithPin<typeof LocksSpec>

/** A model of spec/Epochs.tla. */
export const EpochsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("epochs"),
  /** Whether the state is a shard. */
  sharded: Schema.Boolean,
  /** Whether an earlier version began that shard, so that it has no ledger. */
  unconverted: Schema.optionalKey(Schema.Boolean),
  left: Schema.Struct({ opens: Count, takes: Count, retries: Count, others: Count, backups: Count, restores: Count })
})
export type EpochsSpec = WithPin<typeof EpochsSpec>

/** A model of spec/Digests.tla. */
export const DigestsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("digests"),
  configuration: Schema.Struct({
    voters: Schema.Array(Schema.Array(Schema.String)),
    learners: Schema.Array(Schema.String)
  }),
  /** The last index of the log. */
  last: Count,
  left: Schema.Struct({ faults: Count, restarts: Count })
})
export type DigestsSpec = WithPin<typeof DigestsSpec>

/** A model of spec/Versions.tla. */
export const VersionsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("versions"),
  /** The first members, and the servers that may be added. */
  founders: Schema.Array(Schema.String),
  joining: Schema.Array(Schema.String),
  /** The highest version. */
  newest: Count,
  left: Schema.Struct({ installs: Count, surveys: Count, elections: Count, proposals: Count })
})
export type VersionsSpec = WithPin<typeof VersionsSpec>

/** A model of spec/Migrations.tla. */
export const MigrationsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("migrations"),
  founders: Schema.Array(Schema.String),
  /** The highest version. */
  newest: Count,
  left: Schema.Struct({ commands: Count, restarts: Count, snapshots: Count })
})
export type MigrationsSpec = WithPin<typeof MigrationsSpec>

/** A model of spec/Rehearsals.tla. */
export const RehearsalsSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("rehearsals"),
  /** One or two members, the first of which is s1. */
  founders: Schema.Array(Schema.String),
  left: Schema.Struct({ entries: Count, installs: Count, questions: Count })
})
export type RehearsalsSpec = WithPin<typeof RehearsalsSpec>

/** A model of spec/Watch.tla, whose constants these are. */
export const WatchSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("watch"),
  groupOf: Schema.Record(Schema.String, Schema.Literals([1, 2])),
  patience: Count,
  left: Schema.Struct({ writes: Count, moves: Count, partitions: Count, interruptions: Count })
})
export type WatchSpec = WithPin<typeof WatchSpec>

/** A model of spec/WatchedKeys.tla, whose constants these are. */
export const WatchedKeysSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("watched-keys"),
  servers: Count,
  first: Schema.String,
  names: Schema.Array(Schema.String),
  left: Schema.Struct({ writes: Count, repeats: Count, ticks: Count, sends: Count, faults: Count })
})
export type WatchedKeysSpec = WithPin<typeof WatchedKeysSpec>

/** A model of spec/LogTime.tla, whose constants these are. */
export const LogTimeSpec = Schema.Struct({
  ...common,
  layer: Schema.Literal("log-time"),
  ttl: Count,
  rates: Schema.Array(Count),
  period: Count,
  lag: Count,
  horizon: Count,
  left: Schema.Struct({ writes: Count, elections: Count, restarts: Count, moves: Count })
})
export type LogTimeSpec = WithPin<typeof LogTimeSpec>

export const ModelSpec = Schema.Union([RaftSpec, ClocksSpec, SavingSpec, ReadsSpec, OneOfTwoSpec, KVSpec, DiskSpec, IdentitySpec, OriginsSpec, ShardsSpec, ControllerSpec, TransactionsSpec, LogTimeSpec, LocksSpec, EpochsSpec, VersionsSpec, MigrationsSpec, RehearsalsSpec, DigestsSpec, WatchSpec, WatchedKeysSpec])
export type ModelSpec = RaftSpec | Exclude<WithPin<typeof ModelSpec>, { readonly layer: "raft" }>

export const Table = Schema.Array(ModelSpec)
