/**
 * The admin endpoints of a server: `/health`, `/status` (JSON), `/metrics` (Prometheus), and `POST /snapshot`, which
 * takes a snapshot now.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import packageJson from "../../../package.json" with { type: "json" }
import { mapMachine } from "../../kv/Machine.ts"
import { Replica } from "../replica/Replica.ts"
import { metricsOf } from "./Metrics.ts"

export const statusRoute = (status: Effect.Effect<object>) =>
  HttpRouter.add("GET", "/status", Effect.map(status, (found) =>
    HttpServerResponse.jsonUnsafe({ ...found, version: packageJson.version })))

export const metricsRoute = (metrics: Effect.Effect<string>) =>
  HttpRouter.add("GET", "/metrics", Effect.map(metrics, (text) => HttpServerResponse.text(text, { contentType: "text/plain; version=0.0.4" })))

/** The routes of an unsharded server. */
export const adminRoutes = Layer.unwrap(Effect.gen(function*() {
  const replica = yield* Replica
  const measured = [{ status: replica.status, gauges: mapMachine.gauges }]
  const metrics = yield* metricsOf(() => measured)

  return Layer.mergeAll(
    statusRoute(replica.status),
    HttpRouter.add(
      "GET",
      "/health",
      // A server that knows no leader can't serve anybody.
      Effect.map(replica.status, ({ leader }) =>
        leader === null
          ? HttpServerResponse.text("no leader\n", { status: 503 })
          : HttpServerResponse.text("ok\n"))
    ),
    metricsRoute(metrics),
    HttpRouter.add("POST", "/snapshot", Effect.map(replica.snapshot, (index) => HttpServerResponse.jsonUnsafe({ index })))
  )
}))
