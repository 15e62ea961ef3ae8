/**
 * Runs loads on locks with a checkout's client library: `node lockLoads.ts CHECKOUT ADDRESS LOADS`. The last argument and
 * the output are JSON. The output has two figures for each load: its rate per second, and its longest call in ms.
 */
import { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import type { connect } from "../../entries/client.ts"
import { entryIn } from "../entryIn.ts"

export type LockLoad =
  /** Each worker has its own client, and holds the lock for `jobMs` in each cycle. */
  | { readonly kind: "library"; readonly ms: number; readonly workers: number; readonly jobMs: number }
  | { readonly kind: "redis"; readonly ms: number }
  /** One holder sends `count` fenced writes at once, under two locks in turn. */
  | { readonly kind: "writes"; readonly ms: number; readonly count: number }

type Figures = readonly [rate: number, longestMs: number]

const [checkout, address, json] = process.argv.slice(2) as [string, string, string]
const library: { readonly connect: typeof connect } = await import(entryIn(checkout, "./client"))

/** A starving worker keeps waiting, and a holder whose renewals are late keeps its lock. */
const patient = { patience: 600_000, lease: 600_000 }

/** Repeats each cycle for `ms`. A cycle passes the call that counts as its latency through `timed`. */
const repeat = async (
  ms: number,
  cycles: ReadonlyArray<(timed: <A>(call: Promise<A>) => Promise<A>) => Promise<void>>
): Promise<Figures> => {
  const start = performance.now()
  let [count, longestMs, end] = [0, 0, start]
  const timed = <A>(call: Promise<A>): Promise<A> => {
    const began = performance.now()
    return call.finally(() => longestMs = Math.max(longestMs, performance.now() - began))
  }
  await Promise.all(cycles.map(async (cycle) => {
    while (end - start < ms) {
      await cycle(timed)
      // The workers that still wait at the end do not count towards the rate.
      if (end - start < ms) [count, end] = [count + 1, performance.now()]
    }
  }))
  return [1000 * count / (end - start), longestMs]
}

const byRedis = async (name: string, ms: number): Promise<Figures> => {
  const redis = new Redis(address)
  // Up to 0.11.0, the command also takes an owner.
  const [[, arity]] = await redis.call("COMMAND", "INFO", "LOCKSTEP.LOCK") as [[string, number]]
  const figures = await repeat(ms, [async (timed) => {
    const token = await timed(redis.call("LOCKSTEP.LOCK", name, ...arity === 3 ? [] : ["owner"], patient.lease))
    if (await redis.call("DELEX", name, "IFEQ", `${token}`) !== 1) throw new Error("a free lock was not acquired")
  }])
  redis.disconnect()
  return figures
}

const run = async (name: string, load: LockLoad): Promise<Figures> => {
  if (load.kind === "redis") return byRedis(name, load.ms)
  await using stack = new AsyncDisposableStack()
  const open = () => stack.adopt(library.connect({ servers: [address], ...patient }), (client) => client.close())
  if (load.kind === "library") {
    return await repeat(
      load.ms,
      Array.from({ length: load.workers }, open).map((client) => async (timed) => {
        const lock = await timed(client.lock(name, patient))
        if (load.jobMs > 0) await sleep(load.jobMs)
        await lock.release()
      })
    )
  }
  // A write is faster if the lock's key is in its last shard. With two shards, each release has one lock of each kind.
  const locks = [await open().lock("a", patient), await open().lock("b", patient)]
  const [rate, longestMs] = await repeat(load.ms, [async (timed) => {
    for (const { put } of locks)
      await Promise.all(Array.from({ length: load.count }, (_, n) => timed(put(`key${n}`, "value"))))
  }])
  return [rate * locks.length * load.count, longestMs]
}

const loads: ReadonlyArray<LockLoad> = JSON.parse(json)
// The first load runs twice, to warm up V8.
await run("warm-up", loads[0]!)
const figures: Array<number> = []
for (const [n, load] of loads.entries()) figures.push(...await run(`lock${n}`, load))
console.log(JSON.stringify(figures))
