/** `lockstep admin convert`: converts every old shard to intents now, instead of when a request needs it. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import { clusterFlag } from "../common/clusterFlag.ts"
import { badInput, Ending } from "../common/Ending.ts"
import { findPlaces } from "./discovery.ts"
import { askAll } from "./adminHttp.ts"
import { conversionReply } from "./adminReplies.ts"
import { json, result } from "../common/results.ts"
import { ranges } from "./shardedStatus.ts"

const cluster = clusterFlag("cluster file")

/** The command gives up when no shard was converted for so long. */
const stallTimeoutMs = 20_000
const pauseMs = 100

export const convert = Command.make("convert", { cluster, json }, (flags) =>
  Effect.gen(function*() {
    const { addresses, sharing } = yield* readClusterFile(flags.cluster)
    if (sharing === undefined)
      return yield* badInput(`${flags.cluster}: the cluster is not sharded, so there is nothing to convert`)
    const places = yield* findPlaces(addresses, true)
    for (const one of yield* askAll(places, { method: "GET", path: "/convert" }, conversionReply)) {
      if ("unreachable" in one)
        return yield* badInput(`not done: ${one.id}: ${one.unreachable}`)
    }
    const pending = new Set(Array.from({ length: sharing.shards }, (_, n) => n + 1))
    let progressAt = yield* Clock.currentTimeMillis
    let trouble = "no group serves them"
    while (true) {
      const before = pending.size
      for (const one of yield* askAll(places, { method: "POST", path: "/convert", body: {} }, conversionReply)) {
        if ("unreachable" in one)
          continue
        for (const shard of one.answer.converted) pending.delete(shard)
        trouble = one.answer.trouble ?? trouble
      }
      if (pending.size === 0) break
      const at = yield* Clock.currentTimeMillis
      if (pending.size < before) progressAt = at
      if (at - progressAt > stallTimeoutMs) {
        const message = `shards ${ranges([...pending])} are not converted yet: ${trouble}. Run the command again`
        return yield* new Ending({ ending: "undecided", message })
      }
      yield* Effect.sleep(pauseMs)
    }
    yield* result(flags.json, { converted: sharing.shards }, `all ${sharing.shards} shards are converted`)
  })).pipe(
    Command.withDescription("Convert all shards from before 0.2.0 to two-phase commit")
  )
