/** The jobs that load a cluster. Each measurement starts its own servers, from the checkout's sources. */
import * as Effect from "effect/Effect"
import { execFile } from "node:child_process"
import { join } from "node:path"
import { promisify } from "node:util"
import { Cluster } from "../cluster/Cluster.ts"
import { lockstep } from "../cluster/kinds.ts"
import { redisBenchmark } from "../cluster/redisBenchmark.ts"
import { pauseOf } from "../cluster/shards.ts"
import { versionOf } from "../cluster/tools.ts"
import { twoGroups } from "../cluster/transactions.ts"
import type { Job, Measurement, Options } from "./Job.ts"
import type { Calls, Outcome } from "./libraryCalls.ts"
import type { LockLoad } from "./lockLoads.ts"

/** A load's title, its number of commands, and its arguments for `redis-benchmark`. */
type Load = readonly [title: string, count: number, args: string]

const mainOf = (checkout: string): string => join(checkout, "cli/main.ts")
const rowOf = ([title]: Load): string => `${title}, commands/s`

const ratesAt = async (port: number, loads: ReadonlyArray<Load>, quick: boolean): Promise<Measurement> => {
  versionOf("redis-benchmark")
  const figures: Array<number> = []
  for (const [, count, args] of loads) {
    const load = `-d 256 -r 5000 -n ${quick ? count / 100 : count} ${args}`
    // The first run warms up V8.
    if (!quick) await redisBenchmark(port, load)
    figures.push(await redisBenchmark(port, load))
  }
  return { figures }
}

const singleKeys = ["SET", "GET"].flatMap((command): ReadonlyArray<Load> => [
  [`${command}, 1 connection`, 2000, `-t ${command} -c 1`],
  [`${command}, 50 connections`, 30_000, `-t ${command} -c 50`],
  [`${command}, pipelines of 50`, 30_000, `-t ${command} -c 1 -P 50`]
])

export const redis = ({ quick }: Options): ReadonlyArray<Job> => [{
  rows: singleKeys.map(rowOf),
  measure: async (checkout) => {
    await using cluster = await Cluster.start(lockstep({}, [], mainOf(checkout)))
    return await ratesAt((await cluster.leader()).clients, singleKeys, quick)
  }
}]

export const migration = ({ quick }: Options): ReadonlyArray<Job> => {
  const megabytes = quick ? 1 : 100
  return [{
    rows: ["idle", "under writes", "longest write at the handover"].map((row) => `${megabytes} MB, ${row}, ms`),
    measure: async (checkout) => {
      const { idle, pause, whole } = await Effect.runPromise(pauseOf(megabytes, checkout))
      return { figures: [idle, whole, pause] }
    }
  }]
}

/** The two random keys are in different groups half of the time. */
const mset = "MSET a:__rand_int__ x b:__rand_int__ y"
const pairs: ReadonlyArray<Load> = [
  ["MSET of 2 keys, 1 connection", 1000, `-c 1 ${mset}`],
  ["MSET of 2 keys, 50 connections", 10_000, `-c 50 ${mset}`]
]

const onTwoGroups = (checkout: string, measure: (address: string) => Promise<Measurement>): Promise<Measurement> =>
  twoGroups(mainOf(checkout)).pipe(
    Effect.flatMap(([address]) => Effect.promise(() => measure(address!))),
    Effect.scoped,
    Effect.runPromise
  )

const onOneGroup: typeof onTwoGroups = async (checkout, measure) => {
  await using cluster = await Cluster.start(lockstep({}, [], mainOf(checkout)))
  return await measure(`127.0.0.1:${(await cluster.leader()).clients}`)
}

export const transactions = ({ quick }: Options): ReadonlyArray<Job> => [{
  rows: pairs.map(rowOf),
  measure: (checkout) => onTwoGroups(checkout, (address) => ratesAt(Number(address.split(":")[1]), pairs, quick))
}]

/** Runs a script of this directory in a new process, which imports the checkout's client library. */
const outputOf = async <A>(script: string, checkout: string, address: string, input: object): Promise<A> => {
  const args = [join(import.meta.dirname, script), checkout, address, JSON.stringify(input)]
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout)
}

const callsAt = async (checkout: string, address: string, loads: ReadonlyArray<Calls>): Promise<Measurement> => {
  const figures: Array<number> = []
  for (const calls of loads) {
    const { cpuMs, successes, wallMs } = await outputOf<Outcome>("libraryCalls.ts", checkout, address, calls)
    figures.push(successes, cpuMs, wallMs)
  }
  return { figures }
}

export const library = ({ quick }: Options): ReadonlyArray<Job> => {
  const scale = quick ? 10 : 1000
  const ordinary: ReadonlyArray<Calls> = [
    { method: "put", count: 2 * scale, loops: 1 },
    { method: "put", count: 20 * scale, loops: 50 }
  ]
  const bursts = (["put", "get"] as const).flatMap((method): ReadonlyArray<Calls> =>
    [scale, 10 * scale].map((count) => ({ method, count }))
  )
  const rowsOf = (cluster: string, loads: ReadonlyArray<Calls>): ReadonlyArray<string> =>
    loads.flatMap(({ count, loops = "all", method }) =>
      ["successes", "client's CPU ms", "ms"].map((unit) => `${cluster}, ${count} ${method}s, ${loops} at once, ${unit}`)
    )
  const jobOf = (cluster: string, on: typeof onOneGroup, loads: ReadonlyArray<Calls>): Job => ({
    rows: rowsOf(cluster, loads),
    allowsZero: true,
    measure: (checkout) => on(checkout, (address) => callsAt(checkout, address, loads))
  })
  return [
    jobOf("one group", onOneGroup, ordinary),
    jobOf("one group", onOneGroup, bursts),
    jobOf("shards", onTwoGroups, bursts)
  ]
}

export const locks = ({ quick }: Options): ReadonlyArray<Job> => {
  const [ms, count] = quick ? [100, 10] : [3000, 1000]
  const loads: ReadonlyArray<readonly [title: string, LockLoad]> = [
    ["1 worker, cycles", { kind: "library", ms, workers: 1, jobMs: 0 }],
    ["1 Redis client, cycles", { kind: "redis", ms }],
    ...[2, 16].flatMap((workers) =>
      [0, 5, 100].map((jobMs) =>
        [`${workers} workers, jobs of ${jobMs} ms, cycles`, { kind: "library", ms, workers, jobMs }] as const
      )
    ),
    [`${count} at once, fenced writes`, { kind: "writes", ms, count }]
  ]
  return Object.entries({ "one group": onOneGroup, "shards": onTwoGroups }).map(([cluster, on]): Job => ({
    rows: loads.flatMap(([title]) => [`${cluster}, ${title}/s`, `${cluster}, ${title}, longest wait, ms`]),
    measure: (checkout) =>
      on(checkout, async (address) => ({
        figures: await outputOf("lockLoads.ts", checkout, address, loads.map(([, load]) => load))
      }))
  }))
}
