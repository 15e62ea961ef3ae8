/** The connection to one server. The connection is opened on demand, and reopened after a delay when it is lost. */
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import type { ServerId } from "../raft/Server.ts"
import { textOf } from "../wire/Address.ts"
import type { Address } from "../wire/Address.ts"
import type { Certificates } from "../wire/Certificates.ts"
import { clusterMismatch, encodeName } from "../wire/clusterName.ts"
import { pendingLookupText } from "../wire/hostNames.ts"
import { serverNameOf } from "../wire/ServerAddresses.ts"
import { startTaskIn } from "../wire/Tasks.ts"
import { now } from "../wire/Timer.ts"
import { connect, ConnectionLost } from "./RespConnection.ts"
import type { RespConnection } from "./RespConnection.ts"

export interface LinkOptions {
  readonly address: Address
  /** The server whose certificate is expected, if that is known. */
  readonly server?: ServerId | undefined
  readonly certificates?: Certificates | undefined
  readonly cluster?: string | undefined
}

/** The connection timeout in milliseconds, equal to a clerk's timeout for a reply. */
const connectTimeout = 1_000
/** The delay before a reconnect starts at the minimum, and doubles with each failure up to the maximum. */
const minBackoffMs = 20
const maxBackoffMs = 1_000

/** A handle on a server. `present` is the open connection, if there is one. */
export interface Link {
  readonly present: RespConnection | undefined
  /** Connects if necessary. Concurrent callers share one attempt. */
  readonly connection: Effect.Effect<RespConnection, ConnectionLost>
  /** Whether the latest attempt failed. */
  readonly fails: boolean
  /** While the DNS lookup is pending, a text that says so. */
  readonly pendingLookup: string | undefined
}

/** Why the connection must carry no request for this cluster; `undefined`: it may. */
const refusalOf = (connection: RespConnection, cluster: string): Effect.Effect<string | undefined, ConnectionLost> =>
  // A server at its limit of clients admits a connection by its first command.
  Effect.sync(() => connection.send(["LOCKSTEP.SERVERS"], () => {})).pipe(
    Effect.andThen(connection.command(["INFO", "server"])),
    Effect.map((info) =>
      info.type === "bulk"
        ? clusterMismatch(/^lockstep_cluster:(.*)/m.exec(info.value)?.[1], encodeName(cluster))
        : info.type === "error"
        ? info.text
        : `answered by ${info.type}`
    ),
    Effect.timeoutOrElse({
      duration: connectTimeout,
      orElse: () => Effect.succeed(`no reply within ${connectTimeout} ms`)
    })
  )

export const link = (
  { address, certificates, cluster, server }: LinkOptions,
  scope: Scope.Scope,
  clock: Clock.Clock
): Link => {
  // A server renews its certificates in place, so each connection reads them again.
  const tls = () =>
    certificates && { tls: { ...certificates, ...server === undefined ? {} : { server: serverNameOf(server) } } }
  let present: RespConnection | undefined
  let pendingConnection: Deferred.Deferred<RespConnection, ConnectionLost> | undefined
  let backoffMs = minBackoffMs
  let lastFailure: { readonly error: ConnectionLost; readonly until: number } | undefined
  let pendingLookup: string | undefined
  const onLookup = (isPending: boolean): void => {
    pendingLookup = isPending ? pendingLookupText(address.host) : undefined
  }

  const holdConnection = (connected: Deferred.Deferred<RespConnection, ConnectionLost>) =>
    connect({ ...address, connectTimeout, onLookup, ...tls() }).pipe(
      Effect.tap(Effect.fnUntraced(function*(connection) {
        const reason = cluster === undefined ? undefined : yield* refusalOf(connection, cluster)
        if (reason !== undefined) return yield* new ConnectionLost({ address: textOf(address), reason })
      })),
      Effect.tap((connection) => {
        backoffMs = minBackoffMs
        lastFailure = undefined
        present = connection
        return Effect.andThen(Deferred.succeed(connected, connection), connection.lost)
      }),
      Effect.tapError((error) => {
        lastFailure = { error, until: now(clock) + backoffMs }
        backoffMs = Math.min(2 * backoffMs, maxBackoffMs)
        return Deferred.fail(connected, error)
      }),
      Effect.ignore,
      Effect.scoped,
      Effect.ensuring(Effect.sync(() => present = pendingConnection = pendingLookup = undefined))
    )

  const attempt = (restore: <A, E>(effect: Effect.Effect<A, E>) => Effect.Effect<A, E>) => {
    const connected = pendingConnection = Deferred.makeUnsafe<RespConnection, ConnectionLost>()
    // The attempt runs in its own fiber, because the first caller may be interrupted.
    return Effect.andThen(
      startTaskIn(Effect.interruptible(holdConnection(connected)), "connection to a server", scope),
      restore(Deferred.await(connected))
    )
  }

  return {
    get present() {
      return present
    },
    get fails() {
      return lastFailure !== undefined
    },
    get pendingLookup() {
      return pendingLookup
    },
    connection: Effect.suspend(() => {
      if (pendingConnection !== undefined) return Deferred.await(pendingConnection)
      if (lastFailure !== undefined && now(clock) < lastFailure.until) return Effect.fail(lastFailure.error)
      return Effect.uninterruptibleMask(attempt)
    })
  }
}

/** The connections to one server. Watches have their own, so that a long listing delays no reply. */
export interface Links {
  readonly requests: Link
  readonly watches: Link
  /** Whether the server seems unreachable at this address. */
  readonly fails: boolean
}

export const links = (options: LinkOptions, scope: Scope.Scope, clock: Clock.Clock): Links => {
  const [requests, watches] = [link(options, scope, clock), link(options, scope, clock)]
  return {
    requests,
    watches,
    get fails() {
      return (requests.fails || watches.fails) && (requests.present ?? watches.present) === undefined
    }
  }
}
