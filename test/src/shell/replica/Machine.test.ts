// Goal: a replica runs any state machine, not only the key-value store. Method: a counter, through a snapshot and a
// restart.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Option from "effect/Option"
import { expect, test } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { Replicated } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { counter } from "./Counter.ts"

/** A cluster of one, which leads itself. */
const configuration: Configuration = {
  servers: ["s1"],
  electionTimeout: { min: 20, max: 30 },
  heartbeatInterval: 10,
  maxRaftStateBytes: -1,
  settings: servedSettings
}
const alone = Layer.succeed(Transport, { send: () => {}, listen: () => {} })

type Counting = Replicated<number, number, "sum">

/** One life of the server, on this disk. */
const life = <A>(platter: Array<StorageRecord>, story: (replica: Counting) => Effect.Effect<A>): Promise<A> =>
  Effect.runPromise(
    replicate(counter, "s1", configuration).pipe(
      Effect.flatMap(story),
      Effect.scoped,
      Effect.provide(Layer.mergeAll(layerMemory(platter), alone, Logger.layer([])))
    )
  )

/** Adds to the sum, as soon as there is a leader. */
const add = (replica: Counting, summand: number): Effect.Effect<number> =>
  Effect.flatMap(
    replica.ask(summand),
    (answer: Answer<number>) =>
      answer.type === "replied"
        ? Effect.succeed(answer.reply)
        : Effect.delay(Effect.suspend(() => add(replica, summand)), 5)
  )

test("a counter is replicated, and recovered from its snapshot and the later log entries", async () => {
  const platter: Array<StorageRecord> = []
  const first = await life(platter, (replica) =>
    Effect.gen(function*() {
      const sums = [yield* add(replica, 3), yield* add(replica, 4)]
      const snapshot = yield* replica.snapshot
      return { sums, snapshot, later: yield* add(replica, 5), status: yield* replica.status }
    }))
  expect(first).toMatchObject({
    sums: [3, 7],
    snapshot: 3,
    later: 12,
    status: { sum: 12, snapshotIndex: 3, lastApplied: 4 }
  })
  expect(platter.findLast(({ snapshot }) => snapshot !== undefined)?.snapshot?.data).toEqual(["7"])

  expect(await life(platter, (replica) => add(replica, 1))).toBe(13)
})

test("a stopped replica still returns its last applied state", async () => {
  const ended = await Effect.runPromise(
    Effect.scoped(Effect.tap(replicate(counter, "s1", configuration), (replica) => add(replica, 3))).pipe(
      Effect.provide(Layer.mergeAll(layerMemory([]), alone, Logger.layer([])))
    )
  )
  const said = await Effect.runPromise(Effect.timeoutOption(ended.applied, "5 minutes"))
  expect(Option.getOrUndefined(said)).toMatchObject({ state: 3 })
})

test.each([false, true])("`applied` returns only a state that is on disk, with sendWhileSaving %s", async (isOn) => {
  const platter: Array<StorageRecord> = []
  const disk = Latch.makeUnsafe(true)
  const slow = Layer.effect(
    Storage,
    Effect.map(Storage, (storage) => ({
      ...storage,
      save: (record: StorageRecord) => Effect.andThen(disk.await, storage.save(record))
    }))
  ).pipe(Layer.provide(layerMemory(platter)))
  const look = Effect.gen(function*() {
    const replica = yield* replicate(counter, "s1", { ...configuration, sendWhileSaving: isOn })
    yield* add(replica, 3)
    disk.closeUnsafe()
    const answer = yield* Effect.forkChild(replica.ask(4), { startImmediately: true })
    while ((yield* replica.status).lastIndex < 3) yield* Effect.sleep(1)
    const applied = yield* Effect.forkChild(replica.applied, { startImmediately: true })
    yield* Effect.sleep(20)
    const early = { applied: applied.pollUnsafe(), answer: answer.pollUnsafe(), sum: (yield* replica.status).sum }
    disk.openUnsafe()
    return { early, answer: yield* Fiber.join(answer), applied: yield* Fiber.join(applied) }
  })
  const found = await Effect.runPromise(
    look.pipe(Effect.scoped, Effect.provide(Layer.mergeAll(slow, alone, Logger.layer([]))))
  )
  expect(found).toEqual({
    // A sole voter that counts only saved entries does not even commit the entry.
    early: { applied: undefined, answer: undefined, sum: isOn ? 3 : 7 },
    answer: { type: "replied", reply: 7 },
    applied: { state: isOn ? 3 : 7, index: isOn ? 2 : 3, term: 1, leader: "s1" }
  })
})
