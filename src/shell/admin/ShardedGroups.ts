/** The service that gives a process its view of a sharded cluster. */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type { mapMachine } from "../../kv/Machine.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { GroupId } from "../../shards/Configs.ts"
import type { groupMachine } from "../../shards/Machine.ts"
import type { ConsistentCuts, Taken } from "../backup/ConsistentCut.ts"
import type { LogEnd } from "../backup/salvage.ts"
import type { Verdict } from "../identity/Verdict.ts"
import type { Replicated } from "../replica/Replica.ts"
import type { Sharding } from "../Sharding.ts"
import type { Shards } from "../shards/Shards.ts"
import type { StorageError } from "../Storage.ts"
import type { GroupId as GroupName } from "../Transport.ts"

type GaugesOf<M> = M extends { readonly gauges: infer G } ? keyof G & string : never
export type Watched<M> = Omit<Replicated<never, unknown, GaugesOf<M>>, "ask">

export class ShardedGroups extends Context.Service<ShardedGroups, {
  readonly id: ServerId
  /** The current sharding, which follows membership changes. */
  readonly sharing: Sharding
  readonly shards: Shards
  /** The replicas of the groups of which this server is currently a member. */
  readonly groups: ReadonlyMap<GroupId, Watched<ReturnType<typeof groupMachine>>>
  /** The groups that the server cannot serve, because their directories lack promises that it made. */
  readonly lost: ReadonlyMap<GroupName, Verdict>
  /** The verdict on the server's data directory. */
  readonly verdict: () => Verdict
  /** The controller's replica, while the server is a member of the controller. */
  readonly controller: () => Watched<typeof mapMachine> | undefined
  /** The consistent cuts for backups. */
  readonly moments: ConsistentCuts
  /** For backups without a quorum: the state after this server's whole log of a group. */
  readonly wholeLogs: ReadonlyMap<GroupName, Effect.Effect<Taken & LogEnd>>
  /** The peers that have yet to record the server's disk; `undefined` once the disk is admitted. */
  readonly waitingFor: Effect.Effect<ReadonlyArray<ServerId> | undefined>
  /** Completes once the server has been removed from all groups. */
  readonly removed: Effect.Effect<void>
  readonly failed: Effect.Effect<never, StorageError>
}>()("lockstep/shell/ShardedGroups") {}
