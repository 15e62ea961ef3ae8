/**
 * Benchmark of key expiry, on three real processes: `node bench/cluster/expiry.ts [TRIAL…]`. Each trial
 * prints what it measured.
 */
import * as Effect from "effect/Effect"
import { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import { makeClerk } from "../../src/client/Clerk.ts"
import { layer } from "../../src/client/RemoteServers.ts"
import { mapMachine } from "../../src/kv/Machine.ts"
import type { MeasuredKV } from "../../src/kv/Machine.ts"
import { pulse } from "../../src/kv/Expiry.ts"
import * as Table from "../../src/kv/Table.ts"
import type { Status } from "../../src/shell/replica/Replica.ts"
import { Sweeper } from "../../src/shell/replica/ExpirySweeper.ts"
import { ServedCluster } from "../../test/support/ServedCluster.ts"

const all = ["s1", "s2", "s3"]
const sharded = { shards: 4, groups: { 1: all, 2: all } }

const admin = async (cluster: ServedCluster, ...args: ReadonlyArray<string>): Promise<void> => {
  let last = ""
  for (let attempt = 0; attempt < 20; attempt++) {
    const { code, stderr } = await cluster.admin(...args)
    if (code === 0) return
    last = stderr
    await sleep(200)
  }
  throw new Error(`admin ${args.join(" ")}: ${last}`)
}

/** Runs a trial on a cluster with these fields in its cluster file, and a Redis client of s3. */
const on =
  (fields: object, trial: (cluster: ServedCluster, redis: Redis) => Promise<string>) => async (): Promise<string> => {
    const cluster = await ServedCluster.make({ commandTimeout: 60_000, ...fields })
    const redis = new Redis(`redis://${cluster.ports["s3"]!.clients}`, { maxRetriesPerRequest: null }).on(
      "error",
      () => {}
    )
    try {
      cluster.start()
      await redis.ping()
      if ("groups" in fields) await admin(cluster, "join", "1")
      await redis.set("first", "v")
      return await trial(cluster, redis)
    } finally {
      redis.disconnect()
      await cluster.remove()
    }
  }

const restart = async (cluster: ServedCluster, id: string): Promise<void> => {
  const server = cluster.processes[all.indexOf(id)]!
  await server.end()
  server.start()
  await cluster.leader()
}

/** Takes a lock for 10 s, lets `meanwhile` happen, and reports when another client gets the lock. */
const heldThrough = async (redis: Redis, meanwhile: () => Promise<void>): Promise<string> => {
  const sent = performance.now()
  const since = (): string => ((performance.now() - sent) / 1000).toFixed(2)
  await redis.set("lock", "holder", "PX", 10_000, "NX")
  await meanwhile()
  const free = since()
  while (await redis.get("lock") !== null) await sleep(20)
  return `a 10 s lock was free after ${since()} s (polled from ${free} s on)`
}

/** The keys that s3 has in memory, in the map or in group 1. This is no read, and so expires nothing. */
const keysAt = async (cluster: ServedCluster): Promise<number> => {
  const status: Status & { readonly groups?: Record<string, Status> } = (await cluster.statusOf("s3"))!
  return (status.groups?.["1"] ?? status).keys
}

const quietKey = (then: (cluster: ServedCluster) => Promise<void>) =>
async (
  cluster: ServedCluster,
  redis: Redis
): Promise<string> => {
  await redis.set("k", "v", "PX", 4000)
  await sleep(8000)
  await then(cluster)
  return `GET k: ${await redis.get("k")}, PTTL k: ${await redis.pttl("k")}`
}

const quota = async (_: ServedCluster, redis: Redis): Promise<string> => {
  const set = (): Promise<string> => redis.set("a", "v").catch((error: Error) => error.message.split(" ")[0]!)
  await redis.set("k", "x".repeat(10_000), "PX", 2000)
  const before = await set()
  await sleep(2500)
  return `SET at the quota: ${before}; after the other key's TTL: ${await set()}`
}

const massKeys = 400_000

/** The longest of these calls in milliseconds, one after the other while `goesOn`. */
const longest = async (call: () => Promise<unknown>, goesOn: () => boolean): Promise<string> => {
  let most = 0
  while (goesOn()) {
    const began = performance.now()
    await call()
    most = Math.max(most, performance.now() - began)
    await sleep(1)
  }
  return most.toFixed(0)
}

/**
 * The keys get one deadline, and the servers are paused until it has passed: one entry then expires all of them.
 * Latencies are measured for 3 s before the pause, and after it until the keys are gone.
 */
const mass = async (cluster: ServedCluster, redis: Redis): Promise<string> => {
  const deadline = performance.now() + 150_000
  const servers = new Map(
    all.map((id) => [id, { host: "127.0.0.1", port: Number(cluster.ports[id]!.clients.split(":")[1]) }])
  )
  await Effect.runPromise(
    Effect.gen(function*() {
      const clerk = yield* makeClerk()
      for (let first = 0; first < massKeys; first += 10_000) {
        const to = Array.from({ length: 10_000 }, (_, n) => [`key:${first + n}`, "value"] as const)
        const ttlMs = Math.round(deadline - performance.now())
        if (ttlMs < 5000) throw new Error("the keys could not be written in time")
        yield* clerk.execute({ op: "swap", from: [], to, lives: to.map(([key]) => [key, ttlMs]) })
      }
    }).pipe(Effect.provide(layer({ servers })), Effect.scoped)
  )
  const other = redis.duplicate()
  const latencies = async (until: Promise<unknown>): Promise<string> => {
    let goesOn = true
    const calls = [() => other.ping(), () => redis.get("first")].map((call) => longest(call, () => goesOn))
    await until
    goesOn = false
    const [ping, get] = await Promise.all(calls)
    return `PING ${ping} ms, GET ${get} ms`
  }
  await sleep(deadline - 4000 - performance.now())
  const count = await keysAt(cluster)
  const before = await latencies(sleep(3000))
  for (const server of cluster.processes) server.stop()
  await sleep(4000)
  for (const server of cluster.processes) server.goOn()
  const across = await latencies((async () => {
    while (await keysAt(cluster) > 1) await sleep(100)
  })())
  other.disconnect()
  return `${count - 1} keys expired together; longest calls before: ${before}; across the expiry: ${across}`
}

/** Without processes: the time of each turn that removes keys, and of the entry after them. */
const slices = async (): Promise<string> => {
  const lines = [100_000, 200_000, massKeys].map((count) => {
    const keys = Array.from({ length: count }, (_, n) => `key:${n}`)
    const data = Table.tableOf(keys.map((key) => [key, "value"]))
    const state: MeasuredKV = {
      ...mapMachine.init,
      data,
      ends: Table.tableOf(keys.map((key) => [key, 1]), (end) => end)
    }
    const entry = { type: "command", term: 1, value: mapMachine.encode(pulse, 2, state) } as const
    const sweeper = new Sweeper(mapMachine)
    const turns: Array<number> = []
    for (let left = count; left > 0;) {
      const began = process.threadCpuUsage()
      sweeper.beginTurn()
      const swept = sweeper.before(state, 1, entry)
      if (swept !== undefined) left = mapMachine.apply(swept, 1, entry).state.data.size
      const { system, user } = process.threadCpuUsage(began)
      turns.push((system + user) / 1000)
    }
    const sum = turns.reduce((a, b) => a + b)
    return `${count} keys: ${sum.toFixed(0)} ms of CPU in ${turns.length} turns, the longest ${
      Math.max(...turns).toFixed(1)
    } ms`
  })
  return lines.join("; ")
}

const patient = { electionTimeout: { min: 8000, max: 9000 } }

const trials: Readonly<Record<string, () => Promise<string>>> = {
  "leader-change": on({}, async (cluster, redis) => {
    await admin(cluster, "transfer", "s1")
    await sleep(12_000)
    await restart(cluster, "s2")
    await admin(cluster, "transfer", "s2")
    return heldThrough(redis, () => admin(cluster, "transfer", "s1"))
  }),
  "rolling-restart": on({}, (cluster, redis) =>
    heldThrough(redis, async () => {
      for (const id of all) await restart(cluster, id)
    })),
  restart: on(
    {},
    quietKey(async (cluster) => {
      await cluster.killAll()
      cluster.start()
    })
  ),
  move: on({ ...sharded, shards: 1 }, async (cluster, redis) => {
    await admin(cluster, "join", "2")
    return quietKey(async () => {
      await admin(cluster, "move", "1", "2")
      while (await keysAt(cluster) > 0) await sleep(20)
    })(cluster, redis)
  }),
  quota: on({ maxStateBytes: 10_000 }, quota),
  "sharded-quota": on({ ...sharded, maxStateBytes: 10_000 }, quota),
  "idle-shard": on(sharded, async (cluster, redis) => {
    await redis.del("k")
    await sleep(500)
    const sent = performance.now()
    await redis.set("k", "v", "PX", 2000)
    while (await keysAt(cluster) === 1) await sleep(10)
    while (await keysAt(cluster) > 1) await sleep(10)
    return `s3 freed the key ${(performance.now() - sent - 2000).toFixed(0)} ms after its TTL`
  }),
  slices,
  mass: on(patient, mass),
  "sharded-mass": on({ ...patient, shards: 1, groups: { 1: all } }, mass)
}

const wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(trials)
for (const name of wanted) {
  const trial = trials[name]
  if (trial === undefined) throw new Error(`no trial ${name} (there are ${Object.keys(trials).join(", ")})`)
  console.log(`${name}: ${await trial()}`)
}
