/** Faults that concern watchers, and close none of their connections. */
import * as Effect from "effect/Effect"
import { insist } from "./FinalAudit.ts"
import { limits } from "./Server.ts"
import type { Stage } from "./Stage.ts"
import { catchUpLimitMs } from "./Watchers.ts"
import type { OpenWatch } from "./Watchers.ts"

/** The server reaches no other server, or its process is stopped, or its fsyncs hang. */
export type Trouble = "partition" | "pause" | "stall"

/** Shorter than the time after which a watch gives its server up. */
const behindMs = 600

/** So many values of the maximum size fill a server's buffer for a connection, and need more than one part. */
const floodKeys = 20

/** An open watch in a group that survives the loss of a server, if one turns up. */
const findWatch = Effect.fnUntraced(function*({ watchers, world }: Stage, fits: (open: OpenWatch) => boolean) {
  const found = (): OpenWatch | undefined =>
    watchers?.open.find((open) => world.isUp(open.server) && world.logs.get(open.log)!.length >= 3 && fits(open))
  const end = world.now + catchUpLimitMs / 10
  yield* world.until(() => found() !== undefined || world.now > end)
  return found()
})

/** ViewCatchesUp: the watchers see a write in each shard, although the trouble lasts until they have. */
export const strand = Effect.fnUntraced(function*(stage: Stage, trouble: Trouble) {
  const { watchers, workload, world } = stage
  const id = (yield* findWatch(stage, () => true))?.server
  if (id === undefined) return
  if (trouble === "partition") world.disconnect(id)
  else if (trouble === "pause") world.pause(id)
  else {
    world.tell(id, "its fsyncs hang")
    world.stalled.add(id)
  }
  const others = world.ids.filter((other) => other !== id)
  const write = (key: string): Effect.Effect<void> =>
    insist(stage, `SET ${key}`, (client) => client.perform({ commands: [["SET", key, workload.value(key)]] }), others)
  // The followers of a stalled leader may still commit the first write.
  for (let n = 0; n < 2; n++) {
    yield* Effect.forEach(workload.newFamily("mixed", world.shards).keys, write, { concurrency: "unbounded" })
  }
  yield* watchers!.awaitCurrent(`after a write during a ${trouble} of ${id}`)
  world.happens(`watchersLeft.${trouble}`)
  world.connect(id)
  world.resume(id)
  world.stalled.delete(id)
})

/** A server with watchers misses entries that the others discard, and catches up from a snapshot. */
export const fallBehind = Effect.fnUntraced(function*(stage: Stage) {
  const { world } = stage
  const open = (yield* findWatch(stage, ({ log, server }) => world.leaderOf(log) !== server))
    ?? (yield* findWatch(stage, () => true))
  if (open === undefined) return
  world.disconnect(open.server)
  yield* Effect.sleep(behindMs)
  for (const id of world.ids) {
    const snapshot = id === open.server ? undefined : world.program(id)?.snapshot
    if (snapshot !== undefined) yield* Effect.timeoutOption(world.within(id, snapshot), 100)
  }
  world.connect(open.server)
})

/** Large writes overtake a watcher that does not read, so the server must merge them and send them in parts. */
export const flood = Effect.fnUntraced(function*(stage: Stage) {
  const { watchers, workload } = stage
  const keys = workload.probeKeys("flood", floodKeys, 1)
  const forAllKeys = (command: (key: string) => ReadonlyArray<string>): Effect.Effect<void> =>
    insist(stage, "a flood", (client) => client.send(keys.map(command)))
  const write = (round: string) => forAllKeys((key) => ["SET", key, round.padEnd(limits.value, ".")])
  yield* watchers!.overwhelm("probe flood", Effect.andThen(write("first"), write("second")))
  yield* forAllKeys((key) => ["DEL", key])
})
