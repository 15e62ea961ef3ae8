/** The jobs that load a cluster. Each measurement starts its own servers, from the checkout's sources. */
import * as Effect from "effect/Effect"
import { join } from "node:path"
import { Cluster } from "../cluster/Cluster.ts"
import { lockstep } from "../cluster/kinds.ts"
import { redisBenchmark } from "../cluster/redisBenchmark.ts"
import { pauseOf } from "../cluster/shards.ts"
import { versionOf } from "../cluster/tools.ts"
import { twoGroups } from "../cluster/transactions.ts"
import type { Job, Measurement, Options } from "./Job.ts"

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
      const { idle, pause, whole } = await Effect.runPromise(pauseOf(megabytes, mainOf(checkout)))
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

export const transactions = ({ quick }: Options): ReadonlyArray<Job> => [{
  rows: pairs.map(rowOf),
  measure: (checkout) =>
    twoGroups(mainOf(checkout)).pipe(
      Effect.flatMap(([address]) => Effect.promise(() => ratesAt(Number(address!.split(":")[1]), pairs, quick))),
      Effect.scoped,
      Effect.runPromise
    )
}]
