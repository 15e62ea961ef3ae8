// A small key-value store on top of Raft, after chapter 6 of the course (docs/learn/6-clients.md).
// `lockstep drive --starter` empties each method that names a stage.
//
// Three clients and three servers run this file. The grader connects each `Server` to a Raft, and plays the network,
// which loses, delays and duplicates requests and replies. It also changes leaders, and restarts servers.
// Every call must take effect exactly once, and the history of calls and results must be linearizable.

/** The result of each operation is the key's value after it. A key that was never written has the value "". */
export type Operation = { op: "get"; key: string } | { op: "put" | "append"; key: string; value: string }

/** A client's message, which is also the command in Raft's log. The client's id names its session, which never ends. */
export interface Request {
  client: number
  /** The sequence number of the call: 1, 2, 3 and so on. */
  seq: number
  operation: Operation
}

/** The reply to the request `seq`: its result, or a refusal, after which the client should try another server. */
export type Reply = { seq: number; ok: true; value: string } | { seq: number; ok: false }

export interface ClientHost {
  send(server: number, request: Request): void
  /** Ends the current call with its result. Call it once for each call. */
  finish(value: string): void
}

/** A client has one call at a time. It never crashes, and never gives up. */
export class Client {
  private readonly id: number
  private readonly servers: number[]
  private readonly host: ClientHost
  /** The sequence number of the latest call. */
  private seq = 0
  /** The operation of the current call, until that call has finished. */
  private operation: Operation | undefined
  /** The position in `servers` of the server that may be the leader. */
  private guess = 0

  constructor(id: number, servers: number[], host: ClientHost) {
    this.id = id
    this.servers = servers
    this.host = host
  }

  /** Stage 5: Begins a call, and sends its request. The previous call has finished. */
  call(operation: Operation): void {
    this.seq += 1
    this.operation = operation
    this.send()
  }

  /** Stage 5: Handles a reply. It may be a duplicate, belong to an earlier call, or arrive between two calls. */
  receive(reply: Reply): void {
    if (this.operation === undefined || reply.seq !== this.seq) return
    if (!reply.ok) return this.timeout()
    this.operation = undefined
    this.host.finish(reply.value)
  }

  /** Stage 5: Retries the current call, which has had no reply for a while. A silent server may be down for good. */
  timeout(): void {
    this.guess = (this.guess + 1) % this.servers.length
    this.send()
  }

  /** Stage 5: Sends the request of the current call to the server that may be the leader. */
  private send(): void {
    this.host.send(this.servers[this.guess]!, { client: this.id, seq: this.seq, operation: this.operation! })
  }
}

export interface ServerHost {
  /** Whether this server's Raft believes that it leads. Another server may have replaced it. */
  isLeader(): boolean
  /**
   * Appends a request to Raft's log, and returns its index, or `undefined` unless `isLeader()`. The entry may never be
   * committed: a later leader can put another entry at that index.
   */
  propose(request: Request): number | undefined
  reply(client: number, reply: Reply): void
}

/** The latest command of a client that the store has executed, with its result. */
export interface Session {
  seq: number
  value: string
}

/** You may change this type to any other plain data: objects, arrays, Maps and Sets. */
export interface Snapshot {
  data: Map<string, string>
  sessions: Map<number, Session>
}

/** After a crash, a new `Server` gets `restore` if its Raft has a snapshot, and then `apply` for each later entry. */
export class Server {
  private readonly host: ServerHost
  private data = new Map<string, string>()
  /** The table of duplicates, by client. */
  private sessions = new Map<number, Session>()
  /** The requests whose clients wait for this server's reply, by the index that `propose` has returned. */
  private waiting = new Map<number, Request>()

  constructor(host: ServerHost) {
    this.host = host
  }

  /** The key's value in this server's copy. The grader reads it after each step. */
  value(key: string): string {
    return this.data.get(key) ?? ""
  }

  /**
   * Stage 5: Handles a client's request, which may be a retry, or a late copy from a call that has finished. A leader
   * proposes it, and adds it to `waiting`. Other servers refuse it. A get goes through the log too (chapter 7).
   */
  request(request: Request): void {
    const index = this.host.propose(request)
    if (index === undefined) this.host.reply(request.client, { seq: request.seq, ok: false })
    else this.waiting.set(index, request)
  }

  /**
   * Stage 5: Applies a committed entry, and replies if its client waits here. Every server gets every entry, in order.
   * The log may hold a request several times, also after later requests of its client. A leader's no-op is `null`.
   */
  apply(index: number, request: Request | null): void {
    const value = request === null ? undefined : this.execute(request)
    const waiter = this.waiting.get(index)
    if (waiter === undefined) return
    this.waiting.delete(index)
    const { client, seq } = waiter
    const isSame = request?.client === client && request.seq === seq
    this.host.reply(client, isSame && value !== undefined ? { seq, ok: true, value } : { seq, ok: false })
  }

  /** Stage 5: Executes a request at most once, and returns its result, or `undefined` if its client has moved on. */
  private execute({ client, seq, operation }: Request): string | undefined {
    const session = this.sessions.get(client)
    if (session !== undefined && seq <= session.seq) return seq === session.seq ? session.value : undefined
    if (operation.op === "put") this.data.set(operation.key, operation.value)
    if (operation.op === "append") this.data.set(operation.key, this.value(operation.key) + operation.value)
    const value = this.value(operation.key)
    this.sessions.set(client, { seq, value })
    return value
  }

  /**
   * Stage 5: Returns all that the applied entries have built, so that Raft can discard them. Raft keeps the object, and
   * saves or sends it later, so further entries must not change it.
   */
  snapshot(): Snapshot {
    return structuredClone({ data: this.data, sessions: this.sessions })
  }

  /** Stage 5: Replaces the state with a snapshot, which it may keep: its own after a restart, or else the leader's. */
  restore(snapshot: Snapshot): void {
    this.data = snapshot.data
    this.sessions = snapshot.sessions
  }
}
