/** The state of a Raft cluster at one point of a run. Moments are immutable; a run is a tree of them. */
import type { Client } from "../../../../src/kv/Client.ts"
import type { Message } from "../../../../src/raft/Message.ts"
import type { Read } from "../../../../src/raft/Read.ts"
import type { Server, ServerId, Settings } from "../../../../src/raft/Server.ts"
import type { Ghost } from "../../../../src/raft/World.ts"
import type { Persistent } from "../../../../src/shell/Storage.ts"
import type { LocalStep } from "../../../tools/explorer/Model.ts"
import type { Cluster, Event } from "../cluster/Cluster.ts"
import type { Answers } from "./Answers.ts"
import type { Flight, Network } from "./Network.ts"

/** A ReadIndex read, begun by `read s1` or `read s1 KEY`. */
export interface ClientRead extends Read {
  /** A key of the key-value store. A read without a key returns the latest value given to `propose`. */
  readonly key?: string
  /** The `depth` at which the read began. */
  readonly begunAt: number
  /** The `depth` at which the leader could first reply. */
  readonly answeredAt?: number
  /** The reply, from `answeredAt` on; `null` if nothing was written. */
  readonly value?: string | null
}

/** What led to a moment. */
export interface RaftEvent {
  /** The verb of the command; `begin` for the first moment. */
  readonly type: Event["type"] | "begin" | "client" | "drop" | "duplicate" | "partition" | "heal"
  /** The server at which the event happened; absent for `begin` and for faults of the network. */
  readonly server?: ServerId
  /** The client that sent a request. */
  readonly client?: number
  /** The message that was delivered, duplicated or dropped (the first, if several were dropped). */
  readonly message?: Message
  /** The index of `message` in `sent`. */
  readonly position?: number
  /** The copies that left the network by delivery or loss; for `duplicate`, the new copy. */
  readonly flights: ReadonlyArray<Flight>
  /** The server's step, with the entries that it applied at once. Absent for crashes, faults and ignored messages. */
  readonly step?: LocalStep<Server, Message>
  /** All steps that became durable, of which `step` is the last. Only `unsynced` leads to more than one. */
  readonly steps: ReadonlyArray<LocalStep<Server, Message>>
  /** Whether the step restarts the server's election timer. */
  readonly resetsTimer: boolean
  /** The clients that received a reply. */
  readonly replied: ReadonlyArray<number>
  /** Why the server ignored the message or the client's request. */
  readonly ignored?: string
  /** What a client has asked the server to append. */
  readonly values?: ReadonlyArray<string>
}

export interface RaftMoment {
  readonly kind: "raft"
  readonly parent?: RaftMoment
  /** The number of events since the first moment. */
  readonly depth: number
  /** The single command that leads here from `parent`; empty for the first moment. */
  readonly line: string
  /** The properties violated so far, in the order of their first violation. */
  readonly violated: ReadonlyArray<string>
  /** The lines given to `begin`. */
  readonly setup: ReadonlyArray<string>
  /** The mutant that the setup names. The caller loads its rules; the stepper runs the rules that it is linked to. */
  readonly mutant?: string
  readonly settings: Settings
  /** Whether `apply` is an event of its own. */
  readonly applyAlone: boolean
  readonly ids: ReadonlyArray<ServerId>
  readonly servers: ReadonlyMap<ServerId, Server>
  readonly disks: ReadonlyMap<ServerId, Persistent>
  readonly down: ReadonlySet<ServerId>
  /** Every message sent so far, in order. */
  readonly sent: ReadonlyArray<Message>
  readonly ghost: Ghost
  /** The messages that were neither delivered nor dropped, oldest first. */
  readonly inFlight: ReadonlyArray<Flight>
  /** The groups of servers that can reach each other, with every server in one; empty if the network is whole. */
  readonly partition: ReadonlyArray<ReadonlyArray<ServerId>>
  /** The clients of the key-value store, by number. */
  readonly clients: ReadonlyMap<number, Client>
  readonly reads: ReadonlyArray<ClientRead>
  readonly event: RaftEvent
  /** The stepper's own state. It is copied before each event, and never changed. */
  readonly internal: { readonly cluster: Cluster; readonly answers: Answers; readonly network: Network }
}

/** Wraps the rule calls of an event: the server's step, then each request that it executes and each read it checks. */
export type Around = <A>(run: () => A) => A

export const directly: Around = (run) => run()

/** The moments from the first of the run up to this one. */
export const pathTo = <M extends { readonly parent?: M | undefined }>(moment: M): ReadonlyArray<M> => {
  const path: Array<M> = []
  for (let at: M | undefined = moment; at !== undefined; at = at.parent) path.push(at)
  return path.toReversed()
}
