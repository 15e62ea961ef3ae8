/** One run of load on one side: what its clients saw, and what it cost the servers. */
import type { Cluster } from "./Cluster.ts"
import { runLoad } from "./load.ts"
import type { Load } from "./load.ts"

export interface Side {
  readonly cluster: Cluster
  /** How its clients speak to it, and by how many connections to one server. */
  readonly spoken: (workload: Workload) => { readonly protocol: Load["protocol"]; readonly connections: number }
}

export interface Workload {
  readonly clients: number
  /** The clients talk to all servers alike; else all talk to the leader. */
  readonly spread: boolean
  /** Ours have sessions and share a connection, as those of etcd always do; else each has one of its own. */
  readonly sessions?: true
  /** Of 100 operations; absent: all write. */
  readonly reads?: number
}

/** Per second, in milliseconds, and for each operation that was acknowledged. */
export interface Figures {
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** User and system time of the three servers together. */
  readonly serversCpuUs: number
}

/** The CPU time includes the lead-in; what clients saw does not. */
export const measure = async (
  program: string,
  { cluster, spoken }: Side,
  workload: Workload,
  seconds: number,
  leadIn: number
): Promise<Figures> => {
  const { clients, reads = 0, spread } = workload
  const { connections, protocol } = spoken(workload)
  const asked = spread ? cluster.members : [await cluster.leader()]
  const before = cluster.cpuMs()
  const result = await runLoad(program, {
    protocol,
    servers: asked.map((member) => `127.0.0.1:${member.clients}`),
    clients,
    connections: Math.min(clients, connections * asked.length),
    seconds,
    leadIn,
    reads
  })
  const after = cluster.cpuMs()
  // A rate with failures in it compares nothing.
  if (result.errors > 0) throw new Error(`${cluster.kind.name}: ${result.errors} operations failed: ${result.error}`)
  return {
    perSecond: result.ops / result.seconds,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    serversCpuUs: (after - before) * 1000 / result.all
  }
}
