/** A rolling restart that waits only for health, of servers whose replay takes longer than a deadline. */
import * as Effect from "effect/Effect"
import { commandTimeoutMs } from "./Server.ts"
import { restartInOrder } from "./Operator.ts"
import type { Stage } from "./Stage.ts"

/** A slower entry would delay the heartbeats of the server's other groups. */
const entryMs = 15
const entries = 2.5 * commandTimeoutMs / entryMs
const writers = 25

export const restartOneByOne = Effect.fnUntraced(function*({ clients, health, workload, world }: Stage) {
  const log = world.logOf(1)
  const [key] = workload.probeKeys("replayed", 1, 1) as [string]
  const missing = Math.max(0, entries - (world.statusesOf(log)[0]?.lastIndex ?? 0))
  const write = clients.withRedis((client) =>
    Effect.forEach(Array.from({ length: Math.ceil(missing / writers) }), () => client.send([["SET", key, "1"]]))
  )
  yield* Effect.all(Array.from({ length: writers }, () => write), { concurrency: "unbounded" })
  const members = world.logs.get(log)!
  const [leader, { lastIndex = entries } = {}] = [world.leaderOf(log), world.statusesOf(log)[0]]
  world.replayMs = entryMs * Math.min(1, entries / lastIndex)
  // The leader comes last, so that its successor has just restarted.
  const inOrder = members.toSorted((a, b) => Number(a === leader) - Number(b === leader))
  const restarts = Effect.forEach(inOrder, (id) => restartInOrder(world, id))
  yield* health.during(Effect.andThen(restarts, Effect.sleep(1.5 * commandTimeoutMs)), members)
  world.replayMs = undefined
  world.happens("rollingRestarts")
})
