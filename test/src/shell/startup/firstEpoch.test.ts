// Goal: a new cluster gets one epoch before it serves anything, and a used cluster gets none. Method: real replicas in
// memory, in virtual time. Plain `replicate` stands for a server of an earlier version.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import { expect, test } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import { epochAt, epochIn, epochOf } from "../../../../src/kv/Epochs.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { replicateWithEpoch } from "../../../../src/shell/startup/firstEpoch.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Mail, Parcel } from "../../../../src/shell/Transport.ts"
import { long } from "../../../support/long.ts"

const startMs = Date.UTC(2026, 0, 1)

const run = (scenario: Effect.Effect<void, unknown, Scope.Scope>, unixMs = startMs): Promise<void> =>
  Effect.runPromise(
    Effect.gen(function*() {
      yield* TestClock.setTime(unixMs)
      const fiber = yield* Effect.forkChild(Effect.scoped(scenario))
      while (fiber.pollUnsafe() === undefined) yield* TestClock.adjust(5)
      yield* Fiber.join(fiber)
    }).pipe(Effect.provide(Layer.merge(TestClock.layer(), Logger.layer([]))))
  )

/** s1 has the shortest election timeout. */
const cluster = (servers: ReadonlyArray<string>) => {
  const inboxes = new Map<string, (parcel: Parcel) => void>()
  const listeners: Array<readonly [string, Parameters<Mail["Service"]["listen"]>[0]]> = []
  const disks = new Map(servers.map((id): [string, Array<StorageRecord>] => [id, []]))
  const network: { loses: (parcel: Parcel) => boolean } = { loses: () => false }
  const start = Effect.fnUntraced(function*(id: string, program: typeof replicate = replicateWithEpoch) {
    const deliver = (parcel: Parcel): void => {
      const to = inboxes.get(parcel.message.dest)
      if (to !== undefined && !network.loses(parcel)) queueMicrotask(() => to(parcel))
    }
    const mail: Pick<Mail["Service"], "listen" | "post"> = {
      listen: (listener) => void listeners.push([id, listener]),
      post: (dest, text) =>
        queueMicrotask(() => listeners.forEach(([own, listener]) => own === dest && listener({ source: id, text })))
    }
    const transport = Layer.succeed(Transport, {
      send: (parcels) => parcels.forEach(deliver),
      listen: (listener) => void inboxes.set(id, listener),
      mail: mail as Mail["Service"]
    })
    const min = id === "s1" ? 100 : 300
    const timing = { electionTimeout: { min, max: 2 * min }, heartbeatInterval: 30 }
    const started = program(mapMachine, id, { ...timing, servers, maxRaftStateBytes: -1, settings: servedSettings })
    return yield* Effect.provideContext(started, yield* Layer.build(Layer.merge(layerMemory(disks.get(id)), transport)))
  })
  const epochs = (id: string): ReadonlyArray<number> =>
    disks.get(id)!.flatMap(({ log }) => log.append.flatMap((entry) => epochIn(entry) ?? []))
  return { epochs, network, start }
}

type Started = Effect.Success<ReturnType<ReturnType<typeof cluster>["start"]>>

const replyTo = <A>(ask: () => Effect.Effect<Answer<A>>): Effect.Effect<A> =>
  Effect.flatMap(
    Effect.suspend(ask),
    (answer) => answer.type === "replied" ? Effect.succeed(answer.reply) : Effect.delay(replyTo(ask), 5)
  )

const open = ({ ask }: Started): Effect.Effect<number> =>
  Effect.map(replyTo(() => ask({ type: "open", timeout: 1000 })), ({ session }) => session)

const readEpoch = ({ read }: Started): Effect.Effect<number> => replyTo(() => read("follower", epochOf))

const hasEpoch = ({ message }: Parcel): boolean => JSON.stringify(message).includes("***restored")

test("requests and reads wait for one epoch, although its entry is slow", () =>
  run(Effect.gen(function*() {
    const { epochs, network, start } = cluster(["s1", "s2"])
    const [s1, s2] = [yield* start("s1"), yield* start("s2")]
    network.loses = hasEpoch
    yield* Effect.repeat(s1.status, { until: ({ lastIndex }) => lastIndex === 2, schedule: Schedule.spaced(5) })
    yield* Effect.forkChild(Effect.map(Effect.sleep(70), () => network.loses = () => false))
    const found = yield* Effect.all([readEpoch(s1), readEpoch(s2), open(s1), open(s1)], { concurrency: 4 })
    const [epoch = 0, ...more] = epochs("s1")
    expect(epoch).toBeGreaterThan(epochAt(startMs))
    expect([found, more]).toEqual([[epoch, epoch, epoch + 1, epoch + 2], []])
  })))

test("the next leader sets the epoch if the first one is lost before that", () =>
  run(Effect.gen(function*() {
    const { epochs, network, start } = cluster(["s1", "s2", "s3"])
    let isLost = false
    network.loses = (parcel) => parcel.message.source === "s1" && (isLost ||= hasEpoch(parcel))
    const [s1, s2, s3] = [yield* start("s1"), yield* start("s2"), yield* start("s3")]
    const epoch = yield* readEpoch(s2)
    expect(epoch).toBeGreaterThan(epochs("s1")[0]!)
    network.loses = () => false
    expect([yield* readEpoch(s1), yield* readEpoch(s3)]).toEqual([epoch, epoch])
  })))

test.for([false, true])(
  "only an unused cluster gets an epoch at a restart; from a snapshot: %s",
  (compacts) =>
    run(Effect.gen(function*() {
      for (const [program, isUsed] of [[replicate, true], [replicate, false], [replicateWithEpoch, false]] as const) {
        const { start } = cluster(["s1"])
        const before = yield* Effect.scoped(Effect.gen(function*() {
          const first = yield* start("s1", program)
          const epoch = yield* readEpoch(first)
          if (isUsed) yield* open(first)
          if (compacts) yield* first.snapshot
          return epoch
        }))
        const again = yield* start("s1")
        yield* open(again)
        if (isUsed || before > 0) expect(yield* readEpoch(again)).toBe(before)
        else expect(yield* readEpoch(again)).toBeGreaterThan(epochAt(startMs))
      }
    }))
)

test("an upgraded leader that gets a request before it has replayed its log sets no epoch", () =>
  run(Effect.gen(function*() {
    const { epochs, network, start } = cluster(["s1", "s2"])
    yield* start("s2", replicate)
    yield* Effect.scoped(Effect.flatMap(start("s1", replicate), open))
    network.loses = ({ message }) =>
      message.type === (message.source === "s1" ? "AppendEntriesRequest" : "PreVoteRequest")
    const s1 = yield* start("s1")
    yield* Effect.repeat(s1.status, { until: ({ role }) => role === "leader", schedule: Schedule.spaced(5) })
    yield* Effect.forkChild(Effect.map(Effect.sleep(20), () => network.loses = () => false))
    yield* open(s1)
    expect(epochs("s1")).toEqual([])
  })))

test("a follower serves reads under a leader that sets no epoch", () =>
  run(Effect.gen(function*() {
    const { start } = cluster(["s1", "s2"])
    yield* start("s1", replicate)
    expect(yield* readEpoch(yield* start("s2"))).toBe(0)
  })))

test(
  "a server whose clock was never set serves",
  long,
  () => run(Effect.map(Effect.flatMap(cluster(["s1"]).start("s1"), open), (id) => expect(id).toBeGreaterThan(2)), 0)
)

test("a server that has stopped without an epoch redirects", () =>
  run(Effect.gen(function*() {
    const { ask } = yield* Effect.scoped(cluster(["s1", "s2"]).start("s1"))
    expect(yield* ask({ type: "open", timeout: 1000 })).toMatchObject({ type: "notLeader" })
  })))
