/** The HTTP port, on which a server is administered and monitored. */
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { toIncomingMessage } from "@effect/platform-node/NodeHttpServerRequest"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Runtime from "effect/Runtime"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import { createServer } from "node:http"
import type { Server } from "node:http"
import { createServer as createSecureServer } from "node:https"
import type { ServerId } from "../../raft/Server.ts"
import { exposure, isLoopback, textOf } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import { ConnectionPool } from "../transport/ConnectionPool.ts"
import { failedHandshakes } from "../transport/failedHandshakes.ts"
import { followRenewals } from "../transport/RenewableCertificates.ts"
import { tlsOptions } from "../transport/Tls.ts"
import { budgetOf } from "../monitoring/Descriptors.ts"
import { policyOf, refusalOf } from "../admin/HttpAccess.ts"
import type { HttpPolicy } from "../admin/HttpAccess.ts"
import { portsOf } from "./Ports.ts"

/** The port can't be opened; nothing else was started. */
export class HttpError extends Data.TaggedError("HttpError")<{ readonly address: Address; readonly reason: string }> {
  override readonly message = `cannot listen on ${this.address.host}:${this.address.port} for HTTP: ${this.reason}`
  override readonly [Runtime.errorExitCode] = 2
}

type Routes<R> = Layer.Layer<never, never, R | HttpRouter.HttpRouter>

/** Wraps the whole router, so it also covers every route that is added later. */
const guard = (policy: HttpPolicy) =>
  HttpRouter.middleware((handler) =>
    Effect.flatMap(HttpServerRequest.HttpServerRequest, (request) => {
      const refusal = refusalOf(toIncomingMessage(request), policy)
      return refusal === undefined
        ? handler
        : Effect.succeed(HttpServerResponse.jsonUnsafe({ type: "refused", ...refusal }, { status: 403 }))
    }), { global: true })

/** A caller without a valid certificate completes the handshake, for health and metrics, and has no role. */
const serverWith = (tls: Certificates | undefined) =>
  tls === undefined
    ? createServer()
    : followRenewals(createSecureServer({ ...tlsOptions(tls), requestCert: true, rejectUnauthorized: false, handshakeTimeout: 5000 }), tls, tlsOptions)

/** At the limit, a new connection replaces one that has no request in flight. */
const bounded = (server: Server, maxConnections: number): Server => {
  const pool = new ConnectionPool(server, maxConnections)
  return server.on("request", ({ socket }, response) => {
    pool.markBusy(socket)
    response.once("close", () => pool.markIdle(socket))
  })
}

/** The server's HTTP port, if it has one. Without `tls.roles` it has no TLS, and needs `insecure` beyond loopback. */
export const layerHttp = <R>(file: ClusterFile, id: ServerId, routes: Routes<R>) =>
  Layer.unwrap(Effect.gen(function*() {
    const { http: address } = portsOf(file, id)
    if (address === undefined) return Layer.empty
    const tls = file.roles === true ? file.certificates : undefined
    const exposed = exposure(address.host, { insecure: file.insecure, tls })
    if (exposed !== undefined) {
      return yield* new HttpError({ address, reason: `the address ${exposed}. This port uses TLS only with "roles": true in "tls"` })
    }
    if (tls === undefined && !isLoopback(address.host)) {
      const warning = `the admin endpoint is open to everyone who reaches ${textOf(address)}: see docs/run/tls.md`
      yield* Effect.annotateLogs(Effect.logWarning(warning), { server: id })
    }
    const logHandshakes = yield* Effect.annotateLogs(failedHandshakes("the HTTP port"), { server: id })
    const guarded = Layer.merge(routes, guard(policyOf(file, id)))
    return HttpRouter.serve(guarded, { disableLogger: true, disableListenLog: true }).pipe(
      Layer.provide(NodeHttpServer.layerServer(() => bounded(logHandshakes(serverWith(tls)), budgetOf(file).http), { ...address, gracefulShutdownTimeout: 100 })),
      Layer.catchTag("ServeError", ({ cause }) =>
        Layer.effectDiscard(Effect.fail(
          new HttpError({ address, reason: cause instanceof Error ? cause.message : String(cause) })
        )))
    )
  }))
