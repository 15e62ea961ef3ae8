/**
 * One server's links to its peers are slow, and its links to clients are not. A write is therefore acknowledged before
 * that server has heard of it, and a read there must still see the write.
 */
import * as Effect from "effect/Effect"
import type { Stage } from "./Stage.ts"

const writes = 8
const readersPerShard = 3

export const readFromAfar = Effect.fnUntraced(function*({ clients, workload, world }: Stage) {
  const running = world.ids.filter((id) => world.isUp(id))
  if (running.length < 2) return
  const distant = world.chance.pick(running)
  const others = running.filter((id) => id !== distant)
  const delayMs = world.chance.between(15, 40)
  world.tell(distant, `is ${delayMs.toFixed(0)} ms away from its peers`)
  for (const id of others) world.network.slowDown(distant, id, delayMs)
  const pause = Effect.suspend(() => Effect.sleep(world.chance.between(0, delayMs)))
  const readAfterWrite = Effect.fnUntraced(function*(key: string) {
    for (let n = 0; n < writes; n++) {
      yield* clients.withRedis((client) => client.perform({ commands: [["SET", key, workload.value(key)]] }), others)
      yield* clients.withRedis((client) => client.perform({ commands: [["GET", key]] }), [distant])
      yield* pause
    }
    world.happens("readsFromAfar")
  })
  // These readers keep the server busy with earlier reads.
  const readSteadily = (key: string): Effect.Effect<never> =>
    Effect.forever(Effect.andThen(pause, clients.withRedis((client) => client.send([["GET", key]]), [distant])))
  yield* Effect.raceFirst(
    Effect.forEach(workload.newFamily("mixed", world.shards).keys, readAfterWrite, { concurrency: "unbounded" }),
    Effect.forEach(workload.probeKeys("afar", readersPerShard * world.shards), readSteadily, {
      concurrency: "unbounded"
    })
  )
  for (const id of others) world.network.slowDown(distant, id, 0)
})
