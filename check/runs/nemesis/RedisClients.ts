/**
 * The clients of a Lockstep cluster: clerks with sessions, and plain Redis clients. A Redis client stays with one
 * server for as long as that server replies.
 */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { KeyOperation, Response } from "../../../src/kv/Map.ts"
import { makeClerk, Unavailable } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import type { Address } from "../../../src/wire/Address.ts"
import { layer as layerRemote } from "../../../src/client/RemoteServers.ts"
import { connect } from "../../../src/client/RespConnection.ts"
import type { ConnectionLost, RespConnection } from "../../../src/client/RespConnection.ts"
import type { RespValue } from "../../../src/wire/Resp.ts"
import type { Shard } from "../../../src/shards/Configs.ts"
import { keyInShard } from "./keyInShard.ts"
import { firstTimeoutMs, patience } from "./ClientPacing.ts"
import type { Client, Outcome, Party } from "./Clients.ts"

/** Asks the server to which it talks; `lost`: what is known when there is no answer any more, or none in time. Without a connection: `none`. */
export type Visit = <A extends { readonly type: string }>(
  ask: (connection: RespConnection) => Effect.Effect<A, ConnectionLost>,
  patience: number,
  lost: () => A
) => Effect.Effect<A | { readonly type: "none" }>

/** What is made of a clerk, and of a plain client. */
export interface Kinds<A> {
  readonly clerk: (clerk: Clerk) => A
  readonly plain: (visit: Visit) => A
}

export interface Numbers {
  readonly clerks: number
  readonly plain: number
  /** How many shards the cluster has, if groups share the keys out. */
  readonly shards?: Shard | undefined
}

/** The given number of clients of each kind, plus one clerk with a long timeout. All last until the scope closes. */
export const redisClients = Effect.fnUntraced(
  function*<A>(servers: ReadonlyMap<ServerId, Address>, { clerks, plain, shards = 0 }: Numbers, kinds: Kinds<A>) {
    const remote = yield* Layer.build(layerRemote({ servers }))
    const newClerk = (patience?: number) => Effect.provide(makeClerk({ patience, sessionTimeout: 120_000 }), remote)
    const clients: Array<A> = []
    for (let n = 0; n < clerks; n++) {
      const clerk = yield* newClerk()
      yield* Effect.forkScoped(openSessions(clerk, shards))
      clients.push(kinds.clerk(clerk))
    }
    for (let n = 0; n < plain; n++) clients.push(kinds.plain(visitor([...servers.values()], n % servers.size)))
    return { clients, patient: kinds.clerk(yield* newClerk(firstTimeoutMs)) }
  }
)

/** With each shard, in advance: with little patience a clerk would never get beyond that on a busy machine. */
const openSessions = ({ execute }: Clerk, shards: Shard) =>
  Effect.forEach(
    Array.from({ length: shards }, (_, n) => keyInShard(n + 1, shards)),
    (key) => Effect.ignore(execute({ op: "get", key }, firstTimeoutMs)),
    { concurrency: "unbounded", discard: true }
  )

/** Without an answer it has done nothing. */
const readBy = ({ get }: Clerk): NonNullable<Party["read"]> => (key, read, patience) =>
  get(key, { read }).pipe(
    Effect.map((response): Outcome => ({ type: "answered", response })),
    Effect.orElseSucceed((): Outcome => ({ type: "none" })),
    Effect.timeoutOrElse({ duration: patience, orElse: () => Effect.succeed<Outcome>({ type: "none" }) })
  )

const clientOf = ({ execute }: Clerk): Client => (operation, patience) =>
  Effect.match(execute(operation, patience), {
    onFailure: (error): Outcome => ({ type: error instanceof Unavailable ? "none" : "unknown" }),
    onSuccess: (response): Outcome => ({ type: "answered", response })
  })

/** A connection without a session: whoever gives up leaves it, and goes to the next server. */
const visitor = (addresses: ReadonlyArray<Address>, first: number): Visit => {
  let server = first
  let open: { readonly scope: Scope.Closeable; readonly connection: RespConnection } | undefined
  const connected = Effect.suspend(() => {
    if (open !== undefined) return Effect.succeed(open.connection)
    const scope = Scope.makeUnsafe()
    return Effect.map(
      Scope.provide(connect({ ...addresses[server % addresses.length]!, connectTimeout: patience }), scope),
      (connection) => (open = { scope, connection }).connection
    )
  })
  const leave = Effect.suspend(() => {
    const left = open
    open = undefined
    server++
    return left === undefined ? Effect.void : Scope.close(left.scope, Exit.void)
  })
  return (ask, patience, lost) =>
    Effect.matchEffect(connected, {
      onFailure: () => Effect.as(leave, { type: "none" } as const),
      onSuccess: (connection) =>
        ask(connection).pipe(
          Effect.timeoutOrElse({ duration: 3 * patience, orElse: () => Effect.sync(lost) }),
          Effect.catch(() => Effect.sync(lost)),
          Effect.tap(({ type }) => type === "none" || type === "unknown" ? leave : Effect.void)
        )
    })
}

const plainly = (visit: Visit, operation: KeyOperation, words: ReadonlyArray<string>, patience: number) =>
  visit(
    (connection) => Effect.map(connection.command(words), (value) => outcomeOf(operation, value)),
    patience,
    (): Outcome => ({ type: "unknown" })
  )
const plainClient = (visit: Visit): Client => (operation, patience) =>
  plainly(visit, operation, words(operation), patience)
const plainRead = (visit: Visit): NonNullable<Party["read"]> => (key, mode, patience) =>
  plainly(visit, { op: "get", key }, ["LOCKSTEP.READ", mode, key], patience)

export const mapKinds: Kinds<Party> = {
  clerk: (clerk) => ({ client: clientOf(clerk), read: readBy(clerk), remembers: true }),
  plain: (visit) => ({ client: plainClient(visit), read: plainRead(visit), remembers: false })
}

const words = (operation: KeyOperation): ReadonlyArray<string> => {
  const { key, op } = operation
  switch (op) {
    case "get":
      return ["GET", key]
    case "put":
      return ["SET", key, operation.value]
    case "append":
      return ["APPEND", key, operation.value]
    case "delete":
      return ["DEL", key]
    case "cas":
      return ["SET", key, operation.to!, "NX"]
  }
}

/** Errors other than BUSY tell nothing. */
const outcomeOf = ({ op }: KeyOperation, value: RespValue): Outcome => {
  const answered = (response: Response): Outcome => ({ type: "answered", response })
  switch (value.type) {
    case "null":
      return answered(op === "cas" ? false : null)
    case "bulk":
      return answered(value.value)
    case "simple":
      return answered(op === "cas" ? true : null)
    case "integer":
      return answered(op === "append" ? null : value.value === 1)
    default:
      return { type: value.type === "error" && value.text.startsWith("BUSY") ? "none" : "unknown" }
  }
}
