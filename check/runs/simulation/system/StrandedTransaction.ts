/**
 * A client dies in a transaction, one of whose groups cannot commit. The transaction's key in a working group then stays
 * locked. Transactions that wait for that key must not keep anybody from the group's other keys (Progress).
 */
import * as Effect from "effect/Effect"
import { heldKeys } from "./Monitor.ts"
import { commandTimeoutMs } from "./Server.ts"
import type { Stage } from "./Stage.ts"

const diesAfterMs = 200
const waiters = 3
const pauseMs = 50

/** Starts before the log `hung` hangs, and runs until it is interrupted. */
export const strandTransaction = Effect.fnUntraced(function*({ clients, workload, world }: Stage, hung: string) {
  const { shards } = world
  const keys = workload.probeKeys("stranded", 2 * shards)
  const isHung = Array.from({ length: shards }, (_, n) => world.logOf(n + 1) === hung)
  const [stuck, working] = [isHung.lastIndexOf(true), isHung.indexOf(false)]
  if (stuck < 0 || working < 0) return yield* Effect.never
  const [locked, free] = [keys[working]!, keys[shards + working]!]
  clients.probedKeys.push(keys)
  yield* clients.withLibrary(Effect.fnUntraced(function*(client, kill) {
    const write = client.writeAll([keys[stuck]!, locked])
    // The first write opens the sessions, without which the second would lock nothing.
    yield* write
    yield* world.until(() => world.hungFiles.size > 0)
    yield* Effect.raceFirst(Effect.andThen(write, Effect.never), Effect.delay(Effect.sync(kill), diesAfterMs))
  }))
  const content = world.served.get(working + 1)?.content
  if (content === undefined || !heldKeys(content).includes(locked)) return yield* Effect.never
  const wait = Effect.forever(
    Effect.delay(
      clients.withRedis((client) => client.send([["MSET", locked, "1", free, "1", keys[stuck]!, "1"]])),
      pauseMs
    )
  )
  const writeFreeKey = Effect.gen(function*() {
    for (const end = world.now + commandTimeoutMs; world.now < end; yield* Effect.sleep(pauseMs)) {
      const outcome = yield* clients.withRedis((client) => client.send([["SET", free, "2"]]))
      if (outcome?.type === "done") return world.happens("writesBesideLockedKey")
      if (outcome?.type === "refused" && outcome.reason.startsWith("OOM")) return
    }
    world.violate("Progress", `${free} is not locked, but no write to it succeeds while log ${hung} hangs`)
  })
  const staggered = Array.from({ length: waiters }, (_, n) => Effect.delay(wait, n * commandTimeoutMs / waiters))
  yield* Effect.all([...staggered, Effect.forever(Effect.delay(writeFreeKey, 2 * pauseMs))], {
    concurrency: "unbounded"
  })
})
