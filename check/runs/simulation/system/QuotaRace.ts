/** Writes that keep a TTL, while another client fills and frees the quota: a refusal and its retry meet different states. */
import * as Effect from "effect/Effect"
import type { Grant } from "./History.ts"
import { renewedLock } from "./LockUsers.ts"
import type { Words } from "./Model.ts"
import type { RedisClient } from "./RedisClient.ts"
import type { Stage } from "./Stage.ts"

/** No key expires during the race. */
const ttlMs = 60_000

export const raceQuota = (
  { clients, workload, world }: Stage,
  end: number,
  quotaBytes: number
): Effect.Effect<void> => {
  const { chance } = world
  const goesOn = (client: RedisClient): boolean => world.now < end && !client.isBroken

  /** One value fills the quota of its group. */
  const fill = (key: string) =>
    Effect.fnUntraced(function*(client: RedisClient) {
      while (goesOn(client)) {
        yield* client.send([["SET", key, "x".repeat(quotaBytes)]])
        yield* Effect.sleep(chance.between(0, 6))
        yield* client.send([["DEL", key]])
        yield* Effect.sleep(chance.between(0, 6))
      }
    })

  const keepTtls = Effect.fnUntraced(function*(client: RedisClient) {
    const perform = (words: Words) => client.perform({ commands: [words] })
    const key = workload.newFamily("expiring", 1).keys[0]!
    let [hasTtl, wasRefused] = [false, false]
    while (goesOn(client) && !hasTtl) hasTtl = (yield* perform(["SET", key, "v", "PX", `${ttlMs}`])).type === "done"
    for (let n = 0; goesOn(client); n++) {
      const { type } = yield* perform(chance.percent(50) ? ["APPEND", key, "+"] : ["SET", key, `q${n}`, "KEEPTTL"])
      if (type === "done" && wasRefused) world.happens("ttlWritesAfterRefusal")
      wasRefused = type === "refused"
      if (type === "done") yield* perform(["PTTL", key])
    }
    yield* perform(["DEL", key])
  })

  const renewLock = Effect.fnUntraced(function*(client: RedisClient) {
    let grant: Grant | undefined
    while (goesOn(client) && grant === undefined) grant = yield* client.lock(renewedLock, ttlMs)
    while (goesOn(client) && grant !== undefined) {
      const isFull = (yield* client.send([["SET", `${renewedLock} data`, "v"]])).type === "refused"
      if ((yield* client.renew(grant, ttlMs)) && isFull) world.happens("renewals.atQuota")
    }
    if (grant !== undefined) yield* client.release(grant)
  })

  const fillers = workload.probeKeys("filler", world.shards).map(fill)
  return Effect.forEach([...fillers, keepTtls, keepTtls, keepTtls, renewLock], (use) => clients.withRedis(use), {
    concurrency: "unbounded",
    discard: true
  })
}
