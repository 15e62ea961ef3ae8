/**
 * A cluster as its clients see it over the network, without Raft behind: servers that speak the session extension on sockets
 * of this machine, one machine for all of them, and a leader that is named.
 */
import { once } from "node:events"
import * as net from "node:net"
import * as tls from "node:tls"
import { swapIn } from "../../../src/client/swapArguments.ts"
import { apply, InitKV } from "../../../src/kv/Sessions.ts"
import type { KV, Reply, Request } from "../../../src/kv/Sessions.ts"
import { valueOf as valueAt } from "../../../src/kv/Map.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import { bulk, CommandParser, encode, error, integer, nil, ProtocolError, simple, tooLarge } from "../../../src/wire/Resp.ts"
import type { Bytes, RespValue } from "../../../src/wire/Resp.ts"
import type { Certificates } from "../../../src/wire/Certificates.ts"

const operationIn = ([op, ...rest]: ReadonlyArray<Bytes>): Operation => {
  const [key, a, b] = rest
  switch (op) {
    case "swap":
      return swapIn(rest)!
    case "get":
    case "delete":
      return { op, key: key! }
    case "put":
    case "append":
      return { op, key: key!, value: a! }
    case "lock":
      return { op, key: key!, lease: Number(a) }
    case "cas":
      return { op, key: key!, to: a!, from: b ?? null }
    default:
      throw new Error(`no operation: ${op}`)
  }
}

const requestIn = ([name, ...args]: ReadonlyArray<Bytes>): Request => {
  if (name === "LOCKSTEP.OPEN") return { type: "open", timeout: Number(args[0]) }
  const [session, seq, first] = args.slice(0, 3).map(Number) as [number, number, number]
  return { type: "command", session, seq, first, operation: operationIn(args.slice(3)) }
}

const valueOf = (reply: Reply, request: Request): RespValue => {
  switch (reply.status) {
    case "OPENED":
      return integer(reply.session)
    case "SESSION_EXPIRED":
      return error("SESSIONEXPIRED the session has expired")
    case "STALE":
      return error("STALE the client has this answer")
    case "OK": {
      if (typeof reply.response === "boolean") return integer(reply.response ? 1 : 0)
      if (request.type === "command" && !["get", "lock"].includes(request.operation.op)) return simple("OK")
      return reply.response === null ? nil : bulk(reply.response)
    }
  }
}

/** One server. */
export interface RespServer {
  readonly id: ServerId
  readonly port: number
  readonly address: string
  /**
   * What becomes of its next command. `lose`: it is decided, and the connection ends without an answer. `silence`: it is
   * decided, and never answered. An error: it is answered, and nothing is decided.
   */
  next: "lose" | "silence" | { readonly error: string } | undefined
  /** Ends all connections, and listens no more. */
  readonly stop: () => Promise<void>
}

export class RespCluster {
  readonly servers: ReadonlyArray<RespServer>
  leader: ServerId | undefined = "s1"
  /** How many; sessions are with one of them then. */
  shards: number | undefined
  /** How often a client had to be told so. */
  told = 0
  /** What a client is told that asks for the servers; absent: nothing that it can use. */
  listed: RespValue | undefined
  /** What was read without the log, by server and mode; absent: such reads are refused, and go through the log. */
  reads: Array<readonly [ServerId, mode: string]> | undefined
  kv: KV = InitKV
  /** What was asked, by server, in the order of coming. */
  readonly asked: Array<readonly [ServerId, Request]> = []
  #index = 0

  private constructor(servers: (cluster: RespCluster) => ReadonlyArray<RespServer>) {
    this.servers = servers(this)
  }

  /** Three servers; with certificates, one for each, only over TLS. */
  static async start(certificates: ReadonlyArray<Certificates> = []): Promise<RespCluster> {
    const listeners = await Promise.all(Array.from({ length: 3 }, async (_, n) => {
      const secure = certificates[n]
      const listener = secure === undefined
        ? net.createServer({ noDelay: true })
        : tls.createServer({ ...secure, noDelay: true, requestCert: true, rejectUnauthorized: true })
      listener.listen(0, "127.0.0.1")
      await once(listener, "listening")
      return listener
    }))
    return new RespCluster((cluster) => listeners.map((listener, n) => cluster.#serve(listener, `s${n + 1}`)))
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()))
  }

  #serve(listener: net.Server, id: ServerId): RespServer {
    const { port } = listener.address() as net.AddressInfo
    const sockets = new Set<net.Socket>()
    const server: RespServer = {
      id,
      port,
      address: `127.0.0.1:${port}`,
      next: undefined,
      stop: async () => {
        for (const socket of sockets) socket.destroy()
        if (!listener.listening) return
        listener.close()
        await once(listener, "close")
      }
    }
    listener.on(listener instanceof tls.Server ? "secureConnection" : "connection", (socket: net.Socket) => {
      const parser = new CommandParser({ arguments: 32, bytes: 2 ** 20 })
      sockets.add(socket)
      socket.on("close", () => sockets.delete(socket)).on("error", () => socket.destroy())
      socket.on("data", (chunk) => {
        parser.push(chunk as Buffer)
        for (;;) {
          const command = parser.next()
          if (command === undefined || socket.destroyed) return
          if (command instanceof ProtocolError || command === tooLarge) throw command
          if (command[0] === "LOCKSTEP.SERVERS") {
            socket.write(encode(this.listed ?? nil, 2), "latin1")
            continue
          }
          if (command[0] === "INFO") {
            socket.write(encode(bulk(`# Server\r\nlockstep_shards:${this.shards ?? 0}\r\n`), 2), "latin1")
            continue
          }
          if (command[0] === "LOCKSTEP.READ") {
            socket.write(encode(this.#read(server, command), 2), "latin1")
            continue
          }
          const answer = this.#answer(server, requestIn(command), command[0] === "LOCKSTEP.OPEN" && command[2] === undefined)
          if (answer === "lose") socket.destroy()
          else if (answer !== "silence") socket.write(encode(answer, 2), "latin1")
        }
      })
    })
    return server
  }

  #notLeader(): RespValue {
    const leader = this.servers.find(({ id }) => id === this.leader)
    return error(leader === undefined ? "NOTLEADER" : `NOTLEADER ${leader.id} ${leader.address}`)
  }

  #read({ id }: RespServer, [, mode, key]: ReadonlyArray<Bytes>): RespValue {
    if (this.reads === undefined) return error("ERR only the log can be read here")
    this.reads.push([id, mode!])
    if (mode === "lease" && id !== this.leader) return this.#notLeader()
    const value = valueAt(this.kv.data, key!)
    return value === null ? nil : bulk(value)
  }

  #answer(server: RespServer, request: Request, opensWhole: boolean): RespValue | "lose" | "silence" {
    this.asked.push([server.id, request])
    if (this.shards !== undefined && opensWhole) {
      this.told++
      return error(`SHARDED ${this.shards} shards`)
    }
    const next = request.type === "command" ? server.next : undefined
    if (next !== undefined) server.next = undefined
    if (typeof next === "object") return error(next.error)
    if (server.id !== this.leader) return this.#notLeader()
    const { kv, reply } = apply(this.kv, ++this.#index, { time: Date.now(), request })
    this.kv = kv
    return next ?? valueOf(reply, request)
  }
}
