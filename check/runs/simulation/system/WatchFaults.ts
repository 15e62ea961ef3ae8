/** Faults that concern watchers, and close none of their connections. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { insist } from "./FinalAudit.ts"
import type { Outcome } from "./History.ts"
import { limits } from "./Server.ts"
import type { Stage } from "./Stage.ts"
import { Subscriber } from "./Subscriber.ts"
import { catchUpLimitMs } from "./Watchers.ts"

/** The server reaches no other server, or its process is stopped, or its fsyncs hang. */
export type Trouble = "partition" | "pause" | "stall"

/** Shorter than the time after which a watch gives its server up. */
const behindMs = 800

/** So many values of the maximum size fill a server's buffer for a connection, and need more than one part. */
const floodKeys = 20

/** Long enough for the leader to remove an expired key. */
const timersMs = 300

/** The server of an open watch, in a group that survives its loss, if one turns up. */
const findServer = Effect.fnUntraced(function*({ watchers, world }: Stage) {
  const found = (): ServerId | undefined =>
    watchers?.open.find(({ log, server }) => world.isUp(server) && world.logs.get(log)!.length >= 3)?.server
  const end = world.now + catchUpLimitMs / 10
  yield* world.until(() => found() !== undefined || world.now > end)
  return found()
})

/** The watchers and a subscriber must see a write in each shard, although the trouble lasts until they have. */
export const strand = Effect.fnUntraced(function*(stage: Stage, trouble: Trouble) {
  const { watchers, workload, world } = stage
  const id = yield* findServer(stage)
  if (id === undefined) return
  const others = world.ids.filter((other) => other !== id)
  const subscriber = new Subscriber(world, world.chance.branch())
  subscriber.servers = [id]
  const subscribed = yield* Effect.forkChild(subscriber.run)
  yield* subscriber.awaitCurrent(`after it has connected to ${id}`)
  subscriber.servers = others
  if (trouble === "partition") world.disconnect(id)
  else if (trouble === "pause") world.pause(id)
  else {
    world.tell(id, "its fsyncs hang")
    world.stalled.add(id)
  }
  const write = (key: string): Effect.Effect<void> =>
    insist(stage, `SET ${key}`, (client) => client.perform({ commands: [["SET", key, workload.value(key)]] }), others)
  // The followers of a stalled leader may still commit the first write.
  for (let n = 0; n < 2; n++) {
    yield* Effect.forEach(workload.newFamily("mixed", world.shards).keys, write, { concurrency: "unbounded" })
  }
  const when = `after a write during a ${trouble} of ${id}`
  yield* watchers!.awaitCurrent(when)
  // A Redis client cannot tell a stopped server from an idle one.
  if (trouble !== "pause") yield* subscriber.awaitCurrent(when)
  yield* Fiber.interrupt(subscribed)
  world.happens(`watchersLeft.${trouble}`)
  world.connect(id)
  world.resume(id)
  world.stalled.delete(id)
})

const firstNotDone = (outcomes: ReadonlyArray<Outcome>): Outcome =>
  outcomes.find(({ type }) => type !== "done") ?? outcomes[0]!

/** Keys change and change back while a subscriber's server is stopped, so it applies those entries in one turn. */
export const changeBack = Effect.fnUntraced(function*(stage: Stage) {
  const { workload, world } = stage
  const id = yield* findServer(stage)
  if (id === undefined) return
  const others = world.ids.filter((other) => other !== id)
  const [modes, locks] = [workload.probeKeys("mode", world.shards), workload.probeKeys("lock", world.shards)]
  // Each command has its own timeout: a server may try the paused leader once for each shard.
  const send = (commands: ReadonlyArray<ReadonlyArray<string>>): Effect.Effect<void> =>
    insist(stage, "a change", (client) => Effect.map(client.pipeline(commands), firstNotDone), others)
  const set = (keys: ReadonlyArray<string>, value: string) => keys.map((key) => ["SET", key, value])
  yield* send(set(modes, "on"))
  const subscriber = new Subscriber(world, world.chance.branch())
  subscriber.servers = [id]
  yield* Effect.forkScoped(subscriber.run)
  yield* subscriber.awaitCurrent(`after it has connected to ${id}`)
  const writes = Effect.gen(function*() {
    world.pause(id)
    yield* send([...set(modes, "off"), ...set(locks, "held")])
    yield* send([...set(modes, "on"), ...locks.map((key) => ["DEL", key])])
    world.resume(id)
  })
  const events = [...[...modes, ...locks].map((key) => `set ${key}`), ...locks.map((key) => `del ${key}`)]
  if (yield* subscriber.hears(events, writes)) world.happens("events.changedBack")
}, Effect.scoped)

/** A server with watchers misses entries that the others discard, and catches up from a snapshot. */
export const fallBehind = Effect.fnUntraced(function*(stage: Stage) {
  const { world } = stage
  const behind = yield* findServer(stage)
  if (behind === undefined) return
  world.disconnect(behind)
  yield* Effect.sleep(behindMs)
  for (const id of world.ids) {
    const snapshot = id === behind ? undefined : world.program(id)?.snapshot
    if (snapshot !== undefined) yield* Effect.timeoutOption(world.within(id, snapshot), 100)
  }
  world.connect(behind)
})

/**
 * Large writes overtake a watcher that does not read, so the server must merge them and send them in parts. They also
 * fill the connection of a subscriber, while keys come and expire.
 */
export const flood = Effect.fnUntraced(function*(stage: Stage) {
  const { watchers, workload, world } = stage
  const timers = workload.probeKeys("timer", 4)
  const keys = workload.probeKeys("flood", floodKeys, 1)
  const forAllKeys = (command: (key: string) => ReadonlyArray<string>): Effect.Effect<void> =>
    insist(stage, "a flood", (client) => client.send(keys.map(command)))
  const write = (round: string) => forAllKeys((key) => ["SET", key, round.padEnd(limits.value, ".")])
  const writes = Effect.gen(function*() {
    yield* watchers!.overwhelm("probe flood", Effect.andThen(write("first"), write("second")))
    yield* forAllKeys((key) => ["DEL", key])
    yield* insist(stage, "timers", (client) => client.send(timers.map((key) => ["SET", key, "timer", "PX", "1"])))
    yield* Effect.sleep(timersMs)
  })
  yield* new Subscriber(world, world.chance.branch()).overwhelm("flood", timers, writes)
})

/** A watcher stops reading while one key changes again and again. Nothing is written once it reads again. */
export const readSlowly = Effect.fnUntraced(function*({ clients, watchers, workload, world }: Stage) {
  if (watchers === undefined) return
  const [key] = workload.probeKeys("unread", 1, 1) as [string]
  const values = Array.from({ length: floodKeys }, (_, n) => `${n}`.padEnd(limits.value, "."))
  const writes = clients.withRedis((client) =>
    Effect.forEach([...values, "last"], (value) => Effect.delay(client.send([["SET", key, value]]), 10))
  )
  yield* watchers.overwhelm("probe unread", Effect.andThen(writes, Effect.sleep(timersMs)))
  world.happens("slowReaders")
})
