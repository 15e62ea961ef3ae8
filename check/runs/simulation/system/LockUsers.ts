/** The clients that use locks beside the other work of a run, under all its faults. */
import * as Effect from "effect/Effect"
import type { Chance } from "../rules/Chance.ts"
import type { Clients } from "./Clients.ts"
import { deletedLock } from "./History.ts"
import type { LibraryClient } from "./LibraryClient.ts"
import type { RedisClient } from "./RedisClient.ts"
import type { SystemWorld } from "./SystemWorld.ts"

/** Both kinds of clients try `sharedLock` without waiting. Only the library waits for `queuedLock`. */
export const [sharedLock, queuedLock, renewedLock] = ["lock", "lock q", "lock r"]
export const lockNames: ReadonlyArray<string> = [sharedLock, queuedLock, renewedLock, deletedLock]

const leaseMs = 300

/** The lives of the clients. Each ends at about the real time `end`, or earlier. */
export const lockUsers = (
  clients: Clients,
  world: SystemWorld,
  chance: Chance,
  end: number
): ReadonlyArray<Effect.Effect<void>> => {
  const pause = (minMs: number, maxMs: number): Effect.Effect<void> =>
    Effect.suspend(() => Effect.sleep(Math.min(end - world.now, chance.between(minMs, maxMs))))

  /** A holder may outlast its lease before it renews, writes or releases. */
  const byRedis = Effect.fnUntraced(function*(client: RedisClient) {
    while (world.now < end && !client.isBroken) {
      const [name, ttlMs] = [chance.pick([sharedLock, sharedLock, deletedLock]), chance.pick([30, 100, 400])]
      const grant = yield* client.lock(name, ttlMs)
      if (grant !== undefined) {
        for (const step of [client.renew(grant, ttlMs), client.writeFenced(grant), client.release(grant)])
          if (chance.percent(60) && !client.isBroken) yield* Effect.andThen(pause(0, 60), step)
      }
      if (chance.percent(40) && !client.isBroken) {
        const outcome = yield* client.send([["DEL", deletedLock]])
        if (outcome.type === "done" && outcome.output === 1) world.happens("locksDeleted")
      }
      yield* pause(50, 300)
    }
  })

  /** The holder writes under the lock, and sometimes again after its release. */
  const hold = Effect.fnUntraced(function*(client: LibraryClient, name: string, patience: number) {
    const { write } = yield* Effect.scoped(
      Effect.tap(client.lock(name, leaseMs, patience), (held) => Effect.andThen(pause(0, 150), held.write()))
    )
    yield* pause(50, 400)
    if (chance.percent(50)) yield* write()
  }, Effect.catch(() => pause(50, 400)))

  const byLibrary = Effect.fnUntraced(function*(client: LibraryClient) {
    while (world.now < end) yield* hold(client, chance.pick([sharedLock, sharedLock, deletedLock]), 0)
  })

  /** Of two waiters, one may die at any point. */
  const waiters = Effect.forEach([0, 30], (deathPercent) =>
    clients.withLibrary((client, kill) => {
      const work = hold(client, queuedLock, 400)
      if (!chance.percent(deathPercent)) return work
      return Effect.raceFirst(
        work,
        Effect.map(pause(0, 200), () => {
          if (client.isWaiting) world.happens("waiters.diedUnderLoad")
          kill()
        })
      )
    }), { concurrency: "unbounded", discard: true })

  return [clients.withRedis(byRedis), clients.withLibrary(byLibrary), waiters]
}
