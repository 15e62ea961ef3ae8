/** The options of a server, and their checks. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import { resolve } from "node:path"
import { ClusterFileError, clusterFrom, readClusterFile } from "../../shell/ClusterFile.ts"
import type { ClusterOptions } from "../../shell/ClusterFile.ts"
import { missingRoles, portConflict } from "../../shell/clusterFileChecks.ts"
import { qualifiedName } from "../../shell/machineName.ts"
import type { ServerOptions } from "../../shell/startup/Assembly.ts"
import { adoptStandalone, layerNoPeers, standaloneFile, standaloneId } from "./standalone.ts"

export type Cluster = string | ClusterOptions

export interface StartOptions<C extends Cluster = string> {
  /**
   * The data directory, which is created if necessary.
   *
   * A relative path is resolved once, at the start.
   */
  readonly data: string
  /**
   * The path of the cluster file, or its content as an object, whose `tls` paths are relative to the working directory.
   * Without it, the server runs alone and opens no port.
   */
  readonly cluster?: C | undefined
  /** The server's id in the cluster file, such as `s1`. The default is the file's only server. */
  readonly id?: string | undefined
  /** The server is not an initial member, and waits for `addMember` or `lockstep admin add`. */
  readonly join?: boolean | undefined
}

/** The server could not start. The message has one line, and no data was changed. */
export class StartError extends Data.TaggedError("StartError")<{
  readonly message: string
  readonly cause?: unknown
}> {}

/** The handshake carries names of at most this length. */
const maxNameLength = 200

const invalid = (message: string): StartError => new StartError({ message })

const inCluster = Effect.fnUntraced(function*(machine: string, given: Cluster, options: StartOptions<Cluster>) {
  const { data: folder, join: joins = false } = options
  const cluster = typeof given === "string" ? given : "cluster"
  const file = yield* typeof given === "string" ? readClusterFile(given) : clusterFrom(cluster, given)
  const unusable = (reason: string) => new ClusterFileError({ file: cluster, reason })
  if (file.sharing !== undefined) return yield* unusable("only the key-value store can be sharded: remove groups")
  if (qualifiedName(file.cluster, machine).length > maxNameLength) {
    const limit = maxNameLength - qualifiedName("", "").length
    return yield* unusable(`the names of the cluster and the machine may have ${limit} characters together`)
  }
  const ids = [...file.addresses.keys()]
  const id = options.id ?? (ids.length === 1 && !joins ? ids[0] : undefined)
  if (id === undefined) return yield* invalid(`id is required (${cluster} has ${ids.join(", ")})`)
  if (!ids.includes(id)) return yield* unusable(`no server ${id} (there are ${ids.join(", ")})`)
  const problem = missingRoles(file) ?? portConflict(file, id)
  if (problem !== undefined) return yield* unusable(problem)
  const server: ServerOptions = { file, folder, id, joins }
  yield* adoptStandalone(server, machine)
  return server
})

/**
 * The server that the options describe.
 * @internal
 */
export const serverFor = Effect.fnUntraced(function*(machine: string, options: StartOptions<Cluster>) {
  const { cluster, data, id = standaloneId, join = false } = options
  if (typeof data !== "string" || data === "") return yield* invalid("data is required: the path of a data directory")
  if (typeof join !== "boolean") return yield* invalid("join: expected true or false")
  // The program may change its working directory while the server runs.
  const folder = resolve(data)
  if (typeof cluster === "string" || Predicate.isObject(cluster))
    return yield* inCluster(machine, cluster, { ...options, data: folder })
  if (cluster !== undefined) return yield* invalid("cluster: expected the path of a cluster file, or its content")
  if (join || id !== standaloneId) return yield* invalid(`${join ? "join" : "id"} requires cluster, a cluster file`)
  const server: ServerOptions = { file: yield* standaloneFile, folder, id, transport: layerNoPeers }
  return server
})
