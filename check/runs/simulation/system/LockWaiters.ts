/**
 * The library's waiters for one lock, in a cluster without faults.
 *
 * - `WaitersInOrder`: Waiters get the lock in the order of their arrival, also before a holder that asks again at once.
 * - `WaitersProgress`: The lock is free for at most 3 s while a client waits behind dead waiters, and otherwise 1 s.
 * - `HolderKeepsLock`: A holder does not lose the lock to its own parallel writes.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Table from "../../../../src/kv/Table.ts"
import type { Grant } from "./History.ts"
import type { LibraryClient } from "./LibraryClient.ts"
import { queuedLock } from "./LockUsers.ts"
import type { Stage } from "./Stage.ts"
import { queuePrefix } from "./ViewCheck.ts"

type Fate = "waits" | "dies" | "givesUp" | "aborts"

const leaseMs = 1500
/** A waiter has joined the queue before the next one arrives. */
const arrivalGapMs = 300
const patienceMs = 8000

/** Waiters with these fates arrive behind a holder, which releases the lock after `hold`. */
const serveQueue = Effect.fnUntraced(function*(
  { clients, world }: Stage,
  fates: ReadonlyArray<Fate>,
  hold: Effect.Effect<void>
) {
  const turns: Array<{ readonly place: number; readonly grant: Grant }> = []
  const take = (client: LibraryClient, place: number, work: Effect.Effect<unknown>, patience = patienceMs) =>
    client.lock(queuedLock, leaseMs, patience).pipe(
      Effect.flatMap(({ grant }) => Effect.andThen(Effect.sync(() => turns.push({ place, grant })), work)),
      Effect.scoped,
      Effect.ignore
    )
  const waiter = (fate: Fate, place: number): Effect.Effect<void> =>
    clients.withLibrary((client, kill) => {
      const stayMs = (fates.length - place) * arrivalGapMs
      const work = take(client, place, Effect.sleep(20), fate === "givesUp" ? stayMs : patienceMs)
      if (fate === "waits" || fate === "givesUp") return work
      return Effect.raceFirst(work, Effect.map(Effect.sleep(stayMs), () => void (fate === "dies" && kill())))
    })
  const waiters: Array<Fiber.Fiber<void>> = []
  const admit = Effect.gen(function*() {
    for (const [place, fate] of fates.entries()) {
      waiters.push(yield* Effect.forkChild(waiter(fate, place)))
      yield* Effect.sleep(arrivalGapMs)
    }
    yield* hold
  })
  yield* clients.withLibrary((client) =>
    Effect.andThen(take(client, -1, admit), take(client, fates.length, Effect.void))
  )
  yield* Fiber.joinAll(waiters)

  const hasDead = fates.includes("dies")
  const served = turns.map(({ place }) => place)
  const expected = [-1, ...fates.flatMap((fate, place) => fate === "waits" ? [place] : []), fates.length]
  const detail = `of waiters that ${fates.join(", ")}, the places ${served.join(", ")} were served`
  if (expected.some((place) => !served.includes(place))) return world.violate("WaitersProgress", detail)
  // The order is lost with the queue.
  if (!hasDead && served.join() !== expected.join()) return world.violate("WaitersInOrder", detail)
  const freeMs = Math.max(...turns.slice(1).map(({ grant }, n) => grant.grantedAt - turns[n]!.grant.releasedAt))
  if (freeMs > (hasDead ? 3000 : 1000))
    return world.violate("WaitersProgress", `the lock was free for ${freeMs.toFixed(0)} ms: ${detail}`)
  world.happens(`waiters.${hasDead ? "behindDead" : fates.includes("aborts") ? "behindWithdrawn" : "inOrder"}`)
})

const writeInBurst = ({ clients, workload, world }: Stage): Effect.Effect<void> =>
  clients.withLibrary(Effect.fnUntraced(
    function*(client) {
      const { lost, write } = yield* client.lock(queuedLock, leaseMs, patienceMs)
      const keys = workload.probeKeys("burst", 200)
      const burst = Effect.forEach(keys, (key) => write(key), { concurrency: "unbounded" })
      const isLost = yield* Effect.raceFirst(Effect.as(lost, true), Effect.as(burst, false))
      if (isLost) world.violate("HolderKeepsLock", `a holder has lost its lock during ${keys.length} writes`)
      world.happens("burstsUnderLock")
    },
    Effect.scoped,
    Effect.catch(({ message }) => Effect.sync(() => world.violate("WaitersProgress", message)))
  ))

export const queueForLock = Effect.fnUntraced(function*(stage: Stage) {
  const { world } = stage
  const hasQueue = (): boolean =>
    [...world.served.values()].some(({ content }) => Table.get(content.kv.data, queuePrefix + queuedLock) !== undefined)
  // The holder outlasts the queue's TTL. If the queue expires all the same, the holder uses that moment.
  const outlast = Effect.gen(function*() {
    for (const end = world.now + 2500; hasQueue() && world.now < end;) yield* Effect.sleep(2)
  })
  yield* serveQueue(stage, ["waits", "waits", "waits"], outlast)
  yield* serveQueue(stage, world.chance.shuffled<Fate>(["waits", "givesUp", "aborts"]), Effect.sleep(arrivalGapMs))
  yield* serveQueue(stage, world.chance.shuffled<Fate>(["waits", "waits", "dies", "dies"]), Effect.void)
  yield* writeInBurst(stage)
})
