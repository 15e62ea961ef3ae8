/**
 * The nemesis's interface to a third-party database: how to start a server, read its status and send a client request.
 * Servers run on loopback, in the foreground. `etcd.ts` is an example; see docs/check/histories.md.
 */

/** One server of a cluster. */
export interface Place {
  readonly id: string
  /** A folder that outlives the server's processes. */
  readonly data: string
  /** Ports of 127.0.0.1: where it listens to clients, and where to the other servers. */
  readonly clientPort: number
  readonly peerPort: number
  /** Where the server that is started must look for this one: there the nemesis can cut them off. */
  readonly dialPort: number
}

/** What a server says of itself. */
export interface Standing {
  readonly role: "leader" | "follower" | "candidate"
  /** Goes up with each election. */
  readonly term: number
  /** Who leads, by any name that all servers have for it; null: nobody, as far as it knows. */
  readonly leader: string | null
  /** Goes up with each change. */
  readonly commitIndex: number
}

/** How reads are asked for: from one server, as it is; or as the cluster has it. */
export const readKinds = ["serializable", "linearizable"] as const
export type Reads = (typeof readKinds)[number]

/**
 * A client of one server. What it doesn't have isn't asked for. An operation that rejects is of unknown outcome, unless the
 * error has `applied: false`: then it had no effect, and never will.
 */
export interface TargetClient {
  /** null: the key isn't there. */
  readonly get: (key: string) => Promise<string | null>
  readonly put: (key: string, value: string) => Promise<unknown>
  readonly append?: (key: string, value: string) => Promise<unknown>
  /** Sets the value if it is `from` (null: if there is none), and says whether it was. */
  readonly cas?: (key: string, from: string | null, to: string) => Promise<boolean>
  readonly delete?: (key: string) => Promise<unknown>
}

export interface Target {
  readonly name: string
  /** The program and its arguments that start `server`, one of `servers`. */
  readonly command: (server: Place, servers: ReadonlyArray<Place>) => ReadonlyArray<string>
  /** Rejects while the server has nothing to say. */
  readonly status: (server: Place, signal: AbortSignal) => Promise<Standing>
  readonly connect: (server: Place, reads: Reads) => TargetClient
  /**
   * Only for servers that insist on one address for each of them: the id of the server that has opened a connection, by what
   * it sends there. Then `dialPort` is the same for all.
   */
  readonly callerOf?: (bytes: Buffer, servers: ReadonlyArray<Place>) => string | undefined
}
