/** The connection to one server. The connection is opened on demand, and reopened after a delay when it is lost. */
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import type { ServerId } from "../raft/Server.ts"
import type { Address } from "../wire/Address.ts"
import type { Certificates } from "../wire/Certificates.ts"
import { serverNameOf } from "../wire/ServerAddresses.ts"
import { now } from "../wire/Timer.ts"
import { connect, ConnectionLost } from "./RespConnection.ts"
import type { RespConnection } from "./RespConnection.ts"

export interface LinkOptions {
  readonly address: Address
  /** Whose certificate is expected, if that is known. */
  readonly server?: ServerId | undefined
  readonly certificates?: Certificates | undefined
}

/** Milliseconds to connect in: as many as a clerk waits for an answer. */
const connectTimeout = 1_000
/** After a failure as many milliseconds pass before the next attempt: at first, and at most, doubling. */
const shortestPause = 20
const longestPause = 1_000

/** The connection to a server, as long as there is one. */
export interface Link {
  readonly present: RespConnection | undefined
  /** Connects if need be; everybody who comes during an attempt waits for the same. */
  readonly connection: Effect.Effect<RespConnection, ConnectionLost>
  /** The latest attempt failed. */
  readonly fails: boolean
}

export const link = ({ address, certificates, server }: LinkOptions, scope: Scope.Scope, clock: Clock.Clock): Link => {
  // A server renews its certificates in place, so each connection reads them again.
  const tls = () => certificates && { tls: { ...certificates, ...server === undefined ? {} : { server: serverNameOf(server) } } }
  let present: RespConnection | undefined
  let attempted: Deferred.Deferred<RespConnection, ConnectionLost> | undefined
  let pause = shortestPause
  let failed: { readonly error: ConnectionLost; readonly until: number } | undefined

  const keep = (connected: Deferred.Deferred<RespConnection, ConnectionLost>) =>
    connect({ ...address, connectTimeout, ...tls() }).pipe(
      Effect.tap((connection) => {
        pause = shortestPause
        failed = undefined
        present = connection
        return Effect.andThen(Deferred.succeed(connected, connection), connection.lost)
      }),
      Effect.tapError((error) => {
        failed = { error, until: now(clock) + pause }
        pause = Math.min(2 * pause, longestPause)
        return Deferred.fail(connected, error)
      }),
      Effect.ignore,
      Effect.scoped,
      Effect.ensuring(Effect.sync(() => present = attempted = undefined))
    )

  const attempt = (restore: <A, E>(effect: Effect.Effect<A, E>) => Effect.Effect<A, E>) => {
    const connected = attempted = Deferred.makeUnsafe<RespConnection, ConnectionLost>()
    // Not in the fiber of who comes first: it may be interrupted.
    return Effect.andThen(Effect.forkIn(Effect.interruptible(keep(connected)), scope), restore(Deferred.await(connected)))
  }

  return {
    get present() {
      return present
    },
    get fails() {
      return failed !== undefined
    },
    connection: Effect.suspend(() => {
      if (attempted !== undefined) return Deferred.await(attempted)
      if (failed !== undefined && now(clock) < failed.until) return Effect.fail(failed.error)
      return Effect.uninterruptibleMask(attempt)
    })
  }
}
