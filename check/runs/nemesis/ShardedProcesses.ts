/** A sharded cluster of real processes, for demonstrations and benchmarks. */
import * as Effect from "effect/Effect"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { GroupId, Shard } from "../../../src/shards/Configs.ts"
import { freePorts } from "../../tools/support/freePorts.ts"
import { initialize } from "../../../src/shell/identity/initializedMark.ts"
import { ShardAdmin } from "./ShardAdmin.ts"
import { lockstep, processes, ServerProcess } from "./Processes.ts"

export interface SharedOptions {
  readonly shards: Shard
  /** The servers of each group. Those of the lowest one are the controller's, too. */
  readonly groups: Readonly<Record<GroupId, ReadonlyArray<ServerId>>>
  /** Takes what the servers write, and their data. */
  readonly folder: string
  /** The program and its first arguments; by default the sources. */
  readonly program?: ReadonlyArray<string>
  /** More fields of the cluster file. */
  readonly more?: object
}

export interface ShardedProcesses {
  /** The cluster file. */
  readonly file: string
  readonly servers: ReadonlyMap<ServerId, ServerProcess>
  /** Where clients are served, as HOST:PORT. */
  readonly clients: ReadonlyArray<string>
  readonly administrator: ShardAdmin
}

/** Starts the cluster, with no group joined yet. The processes exit when the scope closes. */
export const startShardedProcesses = Effect.fnUntraced(
  function*({ folder, groups, more, program = lockstep(), shards }: SharedOptions) {
    const ids = [...new Set(Object.values(groups).flat())]
    const ports = yield* Effect.promise(() => freePorts(3 * ids.length))
    const places = new Map(ids.map((id, n) => {
      const [peers, clients, http] = ports.slice(3 * n).map((port) => `127.0.0.1:${port}`)
      return [id, { peers: peers!, clients: clients!, http: http! }]
    }))
    const file = join(folder, "cluster.json")
    writeFileSync(
      file,
      JSON.stringify({ cluster: "shared", servers: Object.fromEntries(places), shards, groups, ...more }, null, 2)
    )
    const servers = new Map(ids.map((id) => {
      initialize(join(folder, id))
      const command = [...program, "serve", "--cluster", file, "--id", id, "--data", join(folder, id)]
      return [id, new ServerProcess(id, command, join(folder, `${id}.log`))]
    }))
    yield* processes([...servers.values()])
    for (const server of servers.values()) server.start()
    return {
      file,
      servers,
      clients: [...places.values()].map(({ clients }) => clients),
      administrator: new ShardAdmin(new Map([...places].map(([id, { http }]) => [id, http])), shards)
    } satisfies ShardedProcesses
  }
)
