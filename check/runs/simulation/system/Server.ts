/**
 * The program of one server, put together as `src/shell/startup` does it: from the RESP port down to the log files.
 * The simulation supplies the disk and the peer transport, and leaves out the disks' identities and the admin endpoint.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import { layerClerks } from "../../../../src/client/Clerks.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { limitsFor } from "../../../../src/kv/Limits.ts"
import type { Limits } from "../../../../src/kv/Limits.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import type { Index, ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import type { Taken } from "../../../../src/shell/backup/ConsistentCut.ts"
import type { BudgetOptions } from "../../../../src/shell/Budget.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { withSnapshotDigest } from "../../../../src/shell/digests/hash.ts"
import { Standing } from "../../../../src/shell/identity/IdentityService.ts"
import { layerLocalRouting } from "../../../../src/shell/startup/LocalRouting.ts"
import { serveGroup } from "../../../../src/shell/startup/GroupReplica.ts"
import * as MapFront from "../../../../src/shell/startup/UnshardedFront.ts"
import { hostGroups } from "../../../../src/shell/startup/HostedGroups.ts"
import { ShardedGroups } from "../../../../src/shell/admin/ShardedGroups.ts"
import { layerFront, layerLocks, layerReplica } from "../../../../src/shell/startup/ShardedServer.ts"
import { backupState } from "../../../../src/shell/replica/survivorState.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import type { Replicated, RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import { RespServer } from "../../../../src/shell/resp/RespServer.ts"
import { controllerName, GroupMembership } from "../../../../src/shell/GroupMembership.ts"
import type { GroupReplica } from "../../../../src/shell/shards/MigrationDriver.ts"
import { serveShards } from "../../../../src/shell/shards/Shards.ts"
import type { Shards } from "../../../../src/shell/shards/Shards.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import { fileLog } from "../../../../src/shell/storage/FileLog.ts"
import { defaultGroup, Mail, SharedTransport } from "../../../../src/shell/Transport.ts"
import type { Transport } from "../../../../src/shell/Transport.ts"
import { routeByGroup } from "../../../../src/shell/transport/GroupControl.ts"
import { TransportCounts } from "../../../../src/shell/transport/Tcp.ts"
import { textOf } from "../../../../src/wire/Address.ts"
import type { Address } from "../../../../src/wire/Address.ts"
import type { ReplicaState } from "./AppliedStates.ts"
import { layerTrusting } from "./layerTrusting.ts"

/** The real limits, scaled down so that a request at a limit is cheap: a frame has 32 KiB. */
export const limits: Limits = limitsFor({ key: 256, value: 4096 })
export const commandTimeoutMs = 1500
/** The budget of a server, and the heap of each of its groups. Only the profile `pressure` has the tight ones. */
export type Memory = Required<BudgetOptions> & { readonly limit: number; readonly groupHeapBytes: number }
export const tightMemory: Memory = {
  limit: 2 ** 15,
  smallBytes: 3000,
  periodMs: 300,
  heapBytes: 50_000,
  groupHeapBytes: 2 ** 19
}
export const usualMemory: Memory = { ...tightMemory, limit: 2 ** 21, heapBytes: 2 ** 25, groupHeapBytes: 2 ** 24 }
/** Of a log file; small, so that a log has several. */
export const segmentBytes = 20_000

/** A simulated listener is found by its host alone. */
export const addressOf = (id: ServerId): Address => ({ host: id, port: 1 })

/** What the simulation gives a server. A log is named as its group is. */
export interface Surroundings {
  readonly id: ServerId
  /** Its `servers` are all servers of the cluster. */
  readonly configuration: Configuration
  /** The servers with which each log began, as the cluster file has them. */
  readonly founders: ReadonlyMap<string, ReadonlyArray<ServerId>>
  readonly disk: (log: string) => Disk
  readonly peers: (log: string) => Transport["Service"]
  readonly mail: Mail["Service"]
  /** Is told that the server starts this log from a snapshot. */
  readonly loaded: (log: string) => void
  /** Is told the state after each entry that a replica applies, except for the controller's. */
  readonly applied: (group: GroupId, index: Index, state: ReplicaState) => void
  /** Sees each reply to a request of a session, and passes it on. */
  readonly watch: (answer: Answer, shard?: Shard) => Answer
}

export type LogReplica = Omit<Replicated<never, unknown>, "ask">

export interface Server {
  readonly replicaOf: (log: string) => LogReplica | undefined
  readonly failed: Effect.Effect<never, StorageError>
  readonly sharded?: ShardedGroups["Service"] & { readonly replicas: ReadonlyMap<GroupId, GroupReplica> }
  readonly unsharded?: {
    /** Calls back with the applied state, if the server can tell it at once. */
    readonly read: (see: (kv: KV, index: number) => void) => void
    /** What `GET /backup` sends. */
    readonly backup: Effect.Effect<Taken & { readonly isUnconfirmed: boolean }>
  }
}

const clientPort = ({ configuration: { servers: ids }, id }: Surroundings) => {
  const servers = new Map(ids.map((other) => [other, addressOf(other)]))
  const addresses = new Map(ids.map((other) => [other, textOf(addressOf(other))]))
  const options = { listen: addressOf(id), insecure: true, addresses, limits, commandTimeout: commandTimeoutMs }
  return RespServer.layer(options).pipe(
    Layer.provideMerge(layerClerks(id, { patience: commandTimeoutMs })),
    Layer.provide(layerLocalRouting({ servers, directory: addresses }))
  )
}

const openLog = ({ disk, loaded }: Surroundings, log: string) =>
  Effect.map(fileLog(disk(log), segmentBytes), (storage) =>
    Storage.of({
      ...storage,
      load: Effect.tap(storage.load, (found) =>
        Effect.sync(() => {
          if ((found?.snapshot?.data.length ?? 0) > 0) loaded(log)
        }))
    }))

export const startUnsharded = Effect.fnUntraced(function*(
  surroundings: Surroundings
): Effect.fn.Return<Server, StorageError, Scope.Scope> {
  const { configuration, founders, id, mail, peers, watch } = surroundings
  const first = founders.get(defaultGroup)!
  const machine = withSnapshotDigest(mapMachine)
  const replica = yield* serveGroup(machine, id, { ...configuration, servers: first.includes(id) ? first : [] })
    .pipe(
      Effect.provideServiceEffect(Storage, openLog(surroundings, defaultGroup)),
      Effect.provideService(SharedTransport, { of: (log) => Effect.sync(() => ({ ...peers(log), mail })) })
    )
  replica.onApplied((index, state) => surroundings.applied(1, index, state))
  const watched = Replica.of({
    ...replica,
    ask: (request, patience) => Effect.map(replica.ask(request, patience), (answer) => watch(answer))
  })
  yield* Effect.orDie(Layer.build(
    clientPort(surroundings).pipe(
      Layer.provide(MapFront.layerFront),
      Layer.provide(Layer.succeed(Replica, watched))
    )
  ))
  return {
    replicaOf: () => replica,
    failed: replica.failed,
    unsharded: {
      read: (see) =>
        replica.readThen(
          "stale",
          (kv, index) => [kv, index] as const,
          (answer) => answer.type === "replied" && see(...answer.reply)
        ),
      backup: Effect.map(
        backupState(replica),
        ({ index, state, ...rest }) => ({ ...rest, index: Math.max(index, 1), pieces: piecesOf(mapMachine, state) })
      )
    }
  }
})

export interface ShardedOptions {
  readonly shards: number
  readonly pieceSize: number
  /** Whether shards may be converted to intents by now. */
  readonly converts: () => boolean
}

export const startSharded = Effect.fnUntraced(function*(
  surroundings: Surroundings,
  { converts, pieceSize, shards: count }: ShardedOptions
): Effect.fn.Return<Server, StorageError, Scope.Scope> {
  const { configuration, founders, id, peers, watch } = surroundings
  const sharing: Sharding = {
    shards: count,
    groups: new Map([...founders].flatMap(([log, ids]) => log === controllerName ? [] : [[Number(log), ids] as const])),
    controller: founders.get(controllerName)!
  }
  const scope = yield* Effect.scope
  const roster = new GroupMembership(sharing)
  const mail = routeByGroup(surroundings.mail)
  const served = yield* serveShards({ sharing: roster, roster, id, pieceSize, converts }).pipe(
    Effect.provideService(Mail, mail.own)
  )
  const replicas = new Map<GroupId, GroupReplica>()
  const shards: Shards = {
    ...served,
    router: {
      ...served.router,
      ask: (request, patience, shard) =>
        Effect.map(served.router.ask(request, patience, shard), (answer) => watch(answer, shard))
    },
    serve: (group, replica) => {
      replicas.set(group, replica)
      const { onApplied } = replica as GroupReplica & Pick<RunningReplica<GroupState, never, unknown>, "onApplied">
      onApplied((index, state) => surroundings.applied(group, index, state))
      return served.serve(group, replica)
    }
  }
  const open = Effect.fnUntraced(function*(log: string) {
    const [own, disk] = [yield* Scope.fork(scope), surroundings.disk(log)]
    const storage = yield* Scope.provide(openLog(surroundings, log), own)
    return { disk, fileName: Effect.succeed, storage: Context.make(Storage, storage), scope: own }
  })
  const first = [...founders].flatMap(([log, ids]) => ids.includes(id) ? [log] : [])
  const used: Array<string> = []
  for (const log of founders.keys()) if ((yield* surroundings.disk(log).names).length > 0) used.push(log)
  const trusting = Context.get(yield* Layer.build(layerTrusting), Standing)
  const standing = { ...trusting, holds: () => Effect.succeed(true) }
  const transport = Context.make(SharedTransport, {
    of: (log) => Effect.sync(() => ({ ...peers(log), mail: mail.of(log) }))
  })
  const part = yield* hostGroups<never>(
    { file: { addresses: new Map(), configuration }, id, sharing, observer: () => Layer.empty },
    { data: { first, open, opened: new Map(), standing, used }, roster, shards, transport }
  )
  const groups = ShardedGroups.of({ ...part, sharing: roster, shards })
  yield* Effect.orDie(Layer.build(layerLocks.pipe(
    Layer.provide(clientPort(surroundings)),
    Layer.provide(Layer.merge(layerFront, layerReplica)),
    Layer.provide(Layer.succeed(ShardedGroups, groups)),
    Layer.provide(Layer.succeed(TransportCounts, Effect.succeed(new Map())))
  )))
  return {
    replicaOf: (log) => log === controllerName ? part.controller() : part.groups.get(Number(log)),
    failed: part.failed,
    sharded: { ...groups, replicas }
  }
})
