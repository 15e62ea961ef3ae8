/** A sharded cluster with real ports, clerks and connections, and fake groups. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import * as Exit from "effect/Exit"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Front } from "../../../src/client/Frontend.ts"
import { patiently } from "../../../src/client/Servers.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import { layerLocalRouting } from "../../../src/shell/startup/LocalRouting.ts"
import { Replica } from "../../../src/shell/replica/Replica.ts"
import { RespServer } from "../../../src/shell/resp/RespServer.ts"
import { freePorts } from "../../../check/tools/support/freePorts.ts"
import { memoryReplica } from "../shell/resp/fakes.ts"
import { ShardedServers } from "./ShardedServers.ts"

const host = "127.0.0.1"

export interface ShardedCluster {
  readonly groups: ShardedServers
  /** By server. */
  readonly ports: ReadonlyMap<ServerId, number>
  readonly stop: () => Promise<void>
}

export const startSharded = async (hashTags = false): Promise<ShardedCluster> => {
  const groups = new ShardedServers()
  groups.looks = true
  groups.convert()
  const free = await freePorts(groups.ids.length)
  const ports = new Map(groups.ids.map((id, n) => [id, free[n]!]))
  const addresses = new Map([...ports].map(([id, port]) => [id, `${host}:${port}`]))
  const server = (id: ServerId) => {
    const front = Layer.succeed(Front, {
      id,
      shards: groups.holder.length,
      hashTags,
      ask: (request, patience, shard) => patiently(groups.ask(id, request, shard), patience ?? 60_000),
      transact: (request, patience, shard) => patiently(groups.transact(id, request, shard), patience ?? 60_000),
      read: (keys, mode, shard, callback) =>
        callback(patiently(Effect.suspend(() => groups.look(id, keys, mode, shard)), 60_000))
    })
    return RespServer.layer({ listen: { host, port: ports.get(id)! }, addresses, commandTimeout: 1_500 }).pipe(
      Layer.provide(layerClerks(id, { patience: 1_500 })),
      Layer.provide(layerLocalRouting({ servers: new Map([...ports].map(([id, port]) => [id, { host, port }])) })),
      Layer.provide(Layer.merge(front, Layer.succeed(Replica, memoryReplica())))
    )
  }
  const scope = Scope.makeUnsafe()
  for (const id of groups.ids) await Effect.runPromise(Layer.buildWithScope(server(id), scope))
  return { groups, ports, stop: () => Effect.runPromise(Scope.close(scope, Exit.void)) }
}
