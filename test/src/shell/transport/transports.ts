/** Transports over real sockets of this machine, for tests: each with its own scope, and its log lines kept. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Scope from "effect/Scope"
import * as net from "node:net"
import type { Message } from "../../../../src/raft/Message.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { placeText } from "../../../../src/wire/ServerAddresses.ts"
import { Standing } from "../../../../src/shell/identity/IdentityService.ts"
import { defaultGroup, type Letter, Mail, type Parcel, SharedTransport } from "../../../../src/shell/Transport.ts"
import { layerTcp, type PeerCounts, type TcpOptions, TransportCounts } from "../../../../src/shell/transport/Tcp.ts"
import { layerTrusting } from "./layerTrusting.ts"

const host = "127.0.0.1"

/** The options of `s1`, `s2`, … at these ports. */
export const optionsFor = (ports: ReadonlyArray<number>): ReadonlyArray<TcpOptions> => {
  const addresses = new Map(ports.map((port, n) => [`s${n + 1}`, { host, port }]))
  return [...addresses].map(([id, listen]) => ({
    cluster: "test",
    id,
    agreement: { shards: 1 },
    listen,
    peers: new Map([...addresses].filter(([j]) => j !== id))
  }))
}

type Voters = ReadonlyArray<ReadonlyArray<ServerId>>

const placeAt = (port: number) => placeText({ peers: { host, port }, clients: { host, port } })

export interface Running {
  readonly id: ServerId
  readonly port: number
  readonly log: Array<string>
  /** All that has arrived so far, once `takeAll` runs. */
  readonly received: Array<Parcel>
  readonly letters: Array<Letter>
  readonly send: (...parcels: ReadonlyArray<Parcel>) => void
  readonly post: (dest: ServerId, text: string) => void
  readonly mail: Mail["Service"]
  readonly counts: (peer: ServerId) => PeerCounts
  /** By a committed configuration at this index of term 1, unless told otherwise; of `voters`, at those ports if they are new. */
  readonly goBy: (index: number, voters: Voters, how?: { readonly committed?: boolean; readonly ports?: Readonly<Record<ServerId, number>> }) => Promise<void>
  /** Whether a peer has said that it was. */
  readonly removed: () => boolean
  readonly close: () => Promise<void>
}

/** Starts one, and, unless told otherwise, takes all that arrives. */
export const start = async (
  options: TcpOptions,
  { standing = layerTrusting }: { readonly standing?: Layer.Layer<Standing> } = {}
): Promise<Running> => {
  const scope = Scope.makeUnsafe()
  const log: Array<string> = []
  const logger = Logger.make<unknown, void>(({ logLevel, message }) => {
    log.push(`${logLevel}: ${(message as ReadonlyArray<unknown>).join(" ")}`)
  })
  const context = await Effect.runPromise(
    Layer.buildWithScope(Layer.provide(layerTcp(options), standing), scope).pipe(Effect.provide(Logger.layer([logger])))
  )
  const transport = await Effect.runPromise(Scope.provide(Context.get(context, SharedTransport).of(defaultGroup), scope))
  const mail = Context.get(context, Mail)
  const received: Array<Parcel> = []
  const letters: Array<Letter> = []
  transport.listen((parcel) => received.push(parcel))
  mail.listen((letter) => letters.push(letter))
  let isRemoved = false
  Effect.runFork(transport.removed!.pipe(Effect.andThen(Effect.sync(() => { isRemoved = true })), Effect.forkIn(scope)))
  return {
    id: options.id,
    port: options.listen.port,
    log,
    received,
    letters,
    send: (...parcels) => {
      transport.send(parcels)
      transport.flush!()
    },
    post: mail.post,
    mail,
    counts: (peer) => Effect.runSync(Context.get(context, TransportCounts)).get(peer)!,
    goBy: (index, voters, { committed = true, ports = {} } = {}) => {
      const places = Object.fromEntries(Object.entries(ports).map(([id, port]) => [id, placeAt(port)]))
      return Effect.runPromise(transport.goBy!({ voters, learners: [], places }, index, committed, 1))
    },
    removed: () => isRemoved,
    close: () => Effect.runPromise(Scope.close(scope, Exit.void))
  }
}

export const vote = (source: ServerId, dest: ServerId, number: number): Parcel => ({
  number,
  position: 1,
  message: { type: "RequestVoteRequest", source, dest, term: number, lastLogIndex: 0, lastLogTerm: 0 }
})

/** With one entry of that many bytes. */
export const append = (source: ServerId, dest: ServerId, number: number, bytes: number): Parcel => ({
  number,
  position: 1,
  message: {
    type: "AppendEntriesRequest",
    source,
    dest,
    term: 3,
    prevLogIndex: 7,
    prevLogTerm: 2,
    entries: [{ term: 3, type: "command", value: "v".repeat(bytes) }],
    leaderCommit: 7
  } satisfies Message
})

/** What no transport would say: a connection to one, of bytes. */
export class Raw {
  readonly socket: net.Socket
  received = Buffer.alloc(0)
  closed = false

  constructor(port: number) {
    this.socket = net.connect({ host, port })
    this.socket.on("data", (chunk) => {
      this.received = Buffer.concat([this.received, chunk])
    })
    this.socket.on("error", () => {})
    this.socket.on("close", () => {
      this.closed = true
    })
  }

  say(...bytes: ReadonlyArray<Uint8Array>): this {
    for (const some of bytes) this.socket.write(some)
    return this
  }
}
