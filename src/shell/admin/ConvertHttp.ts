/**
 * `GET /convert` lists the shards of this server's groups that are converted to intents. `POST /convert` converts the
 * shards of the groups that the server leads.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import * as Table from "../../kv/Table.ts"
import type { Shard } from "../../shards/Configs.ts"
import { ShardedGroups } from "./ShardedGroups.ts"

export interface ConversionStatus {
  readonly converted: ReadonlyArray<Shard>
  /** Why a shard could not be converted. */
  readonly trouble?: string
}

const timeoutMs = 1000

export const convertRoutes = Layer.unwrap(Effect.gen(function*() {
  const { id, shards: { handovers, router } } = yield* ShardedGroups

  const shardsHere = (): ReadonlyArray<{ shard: Shard; isConverted: boolean; leads: boolean }> =>
    [...handovers.values()].flatMap(({ seen }) => {
      const { leader, state } = seen() ?? {}
      return state === undefined ? [] : Table.entries(state.shards)
        .map(([shard, { ledger }]) => ({ shard, isConverted: ledger !== undefined, leads: leader === id }))
    })

  const status = (): ConversionStatus => ({
    converted: shardsHere().filter(({ isConverted }) => isConverted).map(({ shard }) => shard)
  })

  const convert = Effect.gen(function*() {
    // A browser sends this content type for a web page only after a CORS preflight.
    if ((yield* HttpServerRequest.HttpServerRequest).headers["content-type"] !== "application/json") {
      return HttpServerResponse.jsonUnsafe({ ...status(), trouble: "expected application/json" }, { status: 415 })
    }
    const replies = yield* Effect.forEach(
      shardsHere().filter(({ isConverted, leads }) => leads && !isConverted),
      ({ shard }) => router.transact({ type: "convert" }, timeoutMs, shard),
      { concurrency: "unbounded" }
    )
    const [trouble] = replies.flatMap((reply) => reply.type === "refused" ? [reply.reason] : [])
    return HttpServerResponse.jsonUnsafe({ ...status(), ...trouble === undefined ? {} : { trouble } })
  })

  return Layer.merge(
    HttpRouter.add("GET", "/convert", Effect.sync(() => HttpServerResponse.jsonUnsafe(status()))),
    HttpRouter.add("POST", "/convert", convert)
  )
}))
