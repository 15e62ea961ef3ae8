/** The program of one server: the start-up of `lockstep serve`, with a cluster file for simulated machines. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import { limitsFor } from "../../../../src/kv/Limits.ts"
import type { Limits } from "../../../../src/kv/Limits.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { ShardedGroups } from "../../../../src/shell/admin/ShardedGroups.ts"
import { shardedDiagnosis, shardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import type { BudgetOptions } from "../../../../src/shell/Budget.ts"
import type { ClusterFile } from "../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import type { Standing } from "../../../../src/shell/identity/IdentityService.ts"
import { isHealthy, unshardedDiagnosis } from "../../../../src/shell/monitoring/Health.ts"
import { Observer } from "../../../../src/shell/replica/Observer.ts"
import type { Watching } from "../../../../src/shell/replica/Observer.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import type { SliceSizes } from "../../../../src/shell/SliceSizes.ts"
import { serverEnd, withRestarts } from "../../../../src/shell/startup/restarts.ts"
import { layerServer } from "../../../../src/shell/startup/Server.ts"
import { layerShardedServer } from "../../../../src/shell/startup/ShardedServer.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { TransportCounts } from "../../../../src/shell/transport/Tcp.ts"
import { dataFolder } from "./SimulatedFiles.ts"
import { addressOf, peerAddressOf } from "./Sockets.ts"

export { addressOf }

/** The real limits, scaled down so that a request at a limit is cheap: a frame has 32 KiB. */
export const limits: Limits = limitsFor({ key: 256, value: 4096 })
export const commandTimeoutMs = 1500
export const clusterName = "simulated"

/** The budget of a server, and the heap of each of its groups. Only the profile `pressure` has the tight heaps. */
export type Memory = BudgetOptions & {
  readonly limit: number
  readonly heapBytes: number
  readonly groupHeapBytes: number
}
export const tightMemory: Memory = { limit: 2 ** 15, smallBytes: 3000, heapBytes: 50_000, groupHeapBytes: 2 ** 19 }
export const usualMemory: Memory = { ...tightMemory, limit: 2 ** 21, heapBytes: 2 ** 25, groupHeapBytes: 2 ** 24 }

/** The real sizes, scaled down like the limits. */
export const smallSlices: SliceSizes = {
  segmentBytes: 20_000,
  largeMessageBytes: 8000,
  fragmentBytes: 4000,
  snapshotChunk: 2 ** 17,
  expiriesPerTurn: 4096
}

/** Sizes at which ordinary requests cross every boundary. */
export const tinySlices: SliceSizes = {
  segmentBytes: 1500,
  largeMessageBytes: 1000,
  fragmentBytes: 300,
  snapshotChunk: 300,
  expiriesPerTurn: 1
}

/** The members of each log, by the name of its group. */
export type Logs = ReadonlyMap<string, ReadonlyArray<ServerId>>

/** The cluster file of server `id`. A server that is no founder has its own addresses too, as with `--join`. */
export const clusterFileOf = (
  id: ServerId,
  founders: Logs,
  shards: number | undefined,
  configuration: Configuration
): ClusterFile => {
  const servers = [...new Set([...founders.values()].flat())].sort()
  const groups = new Map(
    [...founders].flatMap(([log, ids]) => log === controllerName ? [] : [[Number(log), ids.toSorted()] as const])
  )
  return {
    cluster: clusterName,
    storage: "file",
    insecure: false,
    commandTimeout: commandTimeoutMs,
    configuration: { ...configuration, servers },
    addresses: new Map([...servers, id].map((j) => [j, { peers: peerAddressOf(j), clients: addressOf(j) }])),
    ...shards === undefined ? {} : { sharing: { shards, groups, controller: founders.get(controllerName)! } }
  }
}

/** What the operator and the properties use of a running server. */
export interface Server {
  /** Whether `/health` replies 200. */
  readonly isHealthy: Effect.Effect<boolean>
  readonly peers: TransportCounts["Service"]
  readonly sharded: ShardedGroups["Service"] | undefined
}

type Services = Replica | Standing | TransportCounts

const serverIn = (services: Context.Context<Services>): Server => {
  const sharded = Context.getOrUndefined(services, ShardedGroups)
  return {
    isHealthy: sharded === undefined
      ? Effect.map(Context.get(services, Replica).status, (status) => isHealthy(unshardedDiagnosis, status))
      : Effect.map(shardedStatus(sharded), (status) => isHealthy(shardedDiagnosis, status)),
    peers: Context.get(services, TransportCounts),
    sharded
  }
}

/**
 * Runs the server until the scope closes, and restarts it when its id changes. `onChange` is told of each server that has
 * started or ended.
 */
export const serve = Effect.fnUntraced(function*(
  file: ClusterFile,
  name: ServerId,
  observerOf: (log: string) => Watching,
  onChange: (server: Server | undefined) => void
): Effect.fn.Return<never, Error, Scope.Scope> {
  const scope = yield* Effect.scope
  const observer = (log: string): Layer.Layer<never> => Layer.succeed(Observer, observerOf(log))
  const { configuration: { servers }, sharing } = file
  yield* withRestarts(
    dataFolder,
    name,
    Effect.fnUntraced(function*(id) {
      const options = { file, id, folder: dataFolder, joins: !servers.includes(name) }
      const layer: Layer.Layer<Services, Error> = sharing === undefined
        ? Layer.provide(layerServer(options), observer(defaultGroup))
        : layerShardedServer({ ...options, sharing, observer })
      const own = yield* Scope.fork(scope)
      const services = yield* Layer.buildWithScope(Layer.fresh(layer), own)
      onChange(serverIn(services))
      const end = yield* Effect.provideContext(serverEnd, services)
      onChange(undefined)
      yield* Scope.close(own, Exit.void)
      return end
    })
  )
  return yield* Effect.fail(new Error("no run removes a server"))
})
