/** The HTTP port, on which a server is administered and monitored. */
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Runtime from "effect/Runtime"
import * as HttpRouter from "effect/http/HttpRouter"
import { createServer } from "node:http"
import { exposure } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"

/** The port can't be opened; nothing else was started. */
export class HttpError extends Data.TaggedError("HttpError")<{ readonly address: Address; readonly reason: string }> {
  override readonly message = `cannot listen on ${this.address.host}:${this.address.port} for HTTP: ${this.reason}`
  override readonly [Runtime.errorExitCode] = 2
}

type Routes<R> = Layer.Layer<never, never, R | HttpRouter.HttpRouter>

const listening = <R>(address: Address, routes: Routes<R>) =>
  HttpRouter.serve(routes, { disableLogger: true, disableListenLog: true }).pipe(
    Layer.provide(NodeHttpServer.layerServer(createServer, { ...address, gracefulShutdownTimeout: 100 })),
    Layer.catchTag("ServeError", ({ cause }) =>
      Layer.effectDiscard(Effect.fail(
        new HttpError({ address, reason: cause instanceof Error ? cause.message : String(cause) })
      )))
  )

/** It has no TLS: `insecure` lets it listen where other machines can reach it. */
export const layerHttp = <R>(address: Address, insecure: boolean, routes: Routes<R>) => {
  const exposed = exposure(address.host, { insecure })
  return exposed === undefined
    ? listening(address, routes)
    : Layer.effectDiscard(Effect.fail(new HttpError({ address, reason: `it ${exposed}` })))
}
