/** Every fsync is slow, but none hangs. Requests then queue at their leaders, and some reach their deadlines there. */
import * as Effect from "effect/Effect"
import type { Stage } from "./Stage.ts"

const workMs = 2000
const transactions = 40

export const slowDisks = Effect.fnUntraced(function*({ clients, workload, world }: Stage) {
  world.extraSyncMs = world.chance.between(100, 200)
  world.tell("all", `each fsync takes ${world.extraSyncMs.toFixed(0)} ms longer`)
  // These transactions take several fsyncs each, so their later steps have little time left.
  const transact = (n: number): Effect.Effect<unknown> => {
    const keys = workload.probeKeys(`slow disk ${n}`, world.shards)
    const request = clients.withRedis((client) => client.send([["MSET", ...keys.flatMap((key) => [key, "1"])]]))
    return Effect.delay(request, n * workMs / transactions)
  }
  const extra = Array.from({ length: transactions }, (_, n) => transact(n))
  yield* Effect.all([clients.work(world.now + workMs, 12), ...extra], { concurrency: "unbounded" })
  world.extraSyncMs = 0
})
