/**
 * The division of the process's file descriptors. Storage and peers are served first, and each port gets a bounded
 * share of the rest, so no caller can take a descriptor that a snapshot or a peer needs.
 */
import { readdirSync } from "node:fs"
import type { ClusterFile } from "../ClusterFile.ts"
import { defaultMaxClients } from "../resp/RespServer.ts"
import { maxGroupsPerProcess } from "../Sharding.ts"
import { usualSliceSizes } from "../SliceSizes.ts"

/** The maximum numbers of connections. */
export interface DescriptorBudget {
  readonly clients: number
  /** Connections from other servers to the client port, while all of `clients` are taken. */
  readonly forwarders: number
  /** Connections to the client port that are in a TLS handshake, or are being refused. */
  readonly pendingClients: number
  /** Connections to the peer port whose handshake is not complete. */
  readonly pendingPeers: number
  readonly http: number
}

/** Node's own descriptors, the listeners, name resolution, and files that are open briefly. */
const forProcess = 32
/** The lock, the identity, the current segment, two snapshots and a trace, or the thread of SQLite. */
const perLog = 12
/** A peer connection each way, a forwarding connection, and one that is being replaced. */
const perServer = 4

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(Math.floor(value), max))

type Cluster = Pick<ClusterFile, "addresses" | "configuration" | "sharing">

/** The descriptors that no port can take. */
export const reservedDescriptors = ({ addresses, configuration, sharing }: Cluster, limit: number): number => {
  const { maxRaftStateBytes, maxStateBytes = 0, snapshotRatio = 0 } = configuration
  const logs = sharing === undefined ? 1 : maxGroupsPerProcess(sharing) + 1
  const logBytes = maxRaftStateBytes < 0 ? Infinity : Math.max(maxRaftStateBytes, snapshotRatio * maxStateBytes)
  // A segment stays open until a snapshot replaces it.
  const segments = logs * Math.ceil(logBytes / usualSliceSizes.segmentBytes)
  // Servers and groups can be added at run time. Under a low limit, the longest possible log would leave no room at
  // all.
  const forGrowth = Math.min(segments + limit / 16, limit / 4)
  return forProcess + perLog * logs + perServer * addresses.size + Math.ceil(forGrowth)
}

export const budgetFor = (cluster: Cluster, limit: number): DescriptorBudget => {
  const servers = cluster.addresses.size
  const available = limit - reservedDescriptors(cluster, limit)
  const forwarders = 2 * servers
  const pendingClients = clamp(available / 16, 4, 1000)
  const pendingPeers = clamp(available / 16, servers + 1, 256)
  const http = clamp(available / 16, 4, 1000)
  const clients = clamp(available - forwarders - pendingClients - pendingPeers - http, 1, defaultMaxClients)
  return { clients, forwarders, pendingClients, pendingPeers, http }
}

/** The limit that is assumed if the system reports none. */
const unlimited = 2 ** 20

const readLimit = (): number => {
  // The report would otherwise resolve the host name of every socket.
  const report = Object.assign(process.report, { excludeNetwork: true }).getReport()
  const soft = (report as { userLimits?: { open_files?: { soft?: unknown } } }).userLimits?.open_files?.soft
  return typeof soft === "number" ? soft : unlimited
}

let limit: number | undefined

/** The limit of this process, read once. Node raises the soft limit to the hard limit when it starts. */
export const descriptorLimit = (): number => limit ??= readLimit()

export const budgetOf = (cluster: Cluster): DescriptorBudget => budgetFor(cluster, descriptorLimit())

/** The number of open descriptors; `undefined` if the system does not list them. */
export const openDescriptors = (): number | undefined => {
  try {
    // The listing itself takes one.
    return readdirSync("/dev/fd").length - 1
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EMFILE" ? descriptorLimit() : undefined
  }
}
