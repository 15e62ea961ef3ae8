/** The service that gives a process its view of a sharded cluster. */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type { mapMachine } from "../../kv/Machine.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { GroupId } from "../../shards/Configs.ts"
import type { groupMachine } from "../../shards/Machine.ts"
import type { ConsistentCuts, Taken } from "../backup/ConsistentCut.ts"
import type { LogEnd } from "../backup/salvage.ts"
import type { Replicated } from "../replica/Replica.ts"
import type { Sharding } from "../Sharding.ts"
import type { Shards } from "../shards/Shards.ts"
import type { StorageError } from "../Storage.ts"
import type { GroupId as GroupName } from "../Transport.ts"

type GaugesOf<M> = M extends { readonly gauges: infer G } ? keyof G & string : never
export type Watched<M> = Omit<Replicated<never, unknown, GaugesOf<M>>, "ask">

export class SharedGroups extends Context.Service<SharedGroups, {
  readonly id: ServerId
  /** As it is at each moment. */
  readonly sharing: Sharding
  readonly shards: Shards
  /** Those that this server is in. They change. */
  readonly groups: ReadonlyMap<GroupId, Watched<ReturnType<typeof groupMachine>>>
  /** Those in which it counts for nothing: their folders lack what it has promised there. */
  readonly lost: ReadonlySet<GroupName>
  /** While the server is one of the controller's. */
  readonly controller: () => Watched<typeof mapMachine> | undefined
  /** For backups. */
  readonly moments: ConsistentCuts
  /** For backups without a quorum: the state after this server's whole log of a group. */
  readonly wholeLogs: ReadonlyMap<GroupName, Effect.Effect<Taken & LogEnd>>
  /** Whom a server waits for whose disk doesn't count yet; `undefined`: it counts. */
  readonly waitingFor: Effect.Effect<ReadonlyArray<ServerId> | undefined>
  /** Completes once no group has this server any more. */
  readonly removed: Effect.Effect<void>
  readonly failed: Effect.Effect<never, StorageError>
}>()("lockstep/shell/SharedGroups") {}
