/** What the watches of a server need from its replicas. Sharded and unsharded servers each provide it. */
import type * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import type { Time } from "../../kv/Sessions.ts"
import type { Shard } from "../../shards/Configs.ts"
import type { Content } from "../../shards/Group.ts"
import type { AppliedEntry, Readable, Supervised } from "../replica/Replicated.ts"
import type { Written } from "../tracking/writtenKeys.ts"

/** The keys of a shard or of the unsharded store, and the transactions that hold some of them. */
export type Store = Pick<Content, "kv" | "ledger">

export interface WatchedReplica<State>
  extends Pick<Readable<State, never, unknown>, "readThen">, Pick<Supervised<State>, "onApplied" | "subscribe">
{
  /** What a watch may show of the shard in this state. */
  readonly visible: (state: State, shard: Shard) => Store | undefined
  /** The shards that may differ between two states. */
  readonly changed: (before: State, after: State) => Iterable<Shard>
  /** What an entry has written. An entry that writes keys changes only their shard. */
  written(applied: AppliedEntry<State, unknown>): Written
  /** The log time of the shard in this state. */
  readonly timeOf: (state: State, shard: Shard) => Time
}

export interface WatchSource<State> {
  /** The local replica that has the shard. One replica is always the same object. */
  readonly replicaOf: (shard: Shard) => WatchedReplica<State> | undefined
  /** A recent state of each shard that this server has. */
  readonly stores: Effect.Effect<ReadonlyMap<Shard, Store>>
  /** The answer for a shard that this server does not serve. The effect is synchronous. */
  readonly elsewhere: (shard: Shard) => Effect.Effect<Answer<never>>
  /** Reports keys whose locks delay a listing, so that they are recovered. Absent: the store has no lock protocol. */
  readonly onLocked?: (keys: ReadonlyArray<string>) => void
}
