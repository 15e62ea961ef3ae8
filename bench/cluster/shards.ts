/**
 * Benchmark of the costs and gains of sharding on this machine: `just bench-cluster --shards`.
 *
 * The server processes share the cores with each other and with the load. So several groups cannot write more than one
 * group that uses all cores, and a migration takes CPU time from other work. The table shows who used how much.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { cpus, tmpdir } from "node:os"
import { join } from "node:path"
import type { Shard } from "../../src/shards/Configs.ts"
import { holderOf } from "../../src/shards/Configs.ts"
import { shardOf } from "../../src/shards/shardOf.ts"
import { table } from "../../check/tools/pages/text.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import type { ShardedProcesses, SharedOptions } from "../../check/runs/nemesis/ShardedProcesses.ts"
import type * as Library from "../../entries/client.ts"
import { entryIn } from "../entryIn.ts"
import { progress, thisMachine } from "./commandLine.ts"
import { lockstepProgram } from "./kinds.ts"
import { removeWithUs } from "./leftovers.ts"
import { fill, largeValue, Writers } from "./ShardedWriters.ts"

export interface ShardsAsked {
  /** Megabytes of the shards that move. */
  readonly sizes: ReadonlyArray<number>
  /** Of each measurement. */
  readonly seconds: number
  readonly json: boolean
}

interface Result {
  readonly row: string
  readonly found: string
  readonly goal: string
  /** `undefined`: there is no goal. */
  readonly met?: boolean
}

const shards = 12

/** No move should take so long that a client gives up. */
const patience = 120_000

/** Starts the servers and a client. Both are of `checkout`, because a server refuses the library of another protocol. */
const cluster = Effect.fnUntraced(function*(groups: SharedOptions["groups"], checkout?: string) {
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "bench-shards-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true }))
  )
  removeWithUs(folder)
  const main = checkout === undefined ? lockstepProgram : join(checkout, "cli/main.ts")
  // Servers may need more memory than Node.js gives by itself: a shard that moves is there twice.
  const program = [process.execPath, "--max-old-space-size=12000", main]
  const processes = yield* startShardedProcesses({ shards, groups, folder, program, more: { storage: "file" } })
  const library = entryIn(checkout ?? join(import.meta.dirname, "../.."), "./client")
  const { connect } = yield* Effect.promise((): Promise<typeof Library> => import(library))
  const client = yield* Effect.acquireRelease(
    Effect.sync(() => connect({ servers: processes.clients, patience })),
    ({ close }) => Effect.promise(close)
  )
  return { ...processes, client }
})

/** So many keys of these shards. */
const keysIn = (wanted: ReadonlyArray<Shard>, count: number): ReadonlyArray<string> => {
  const keys: Array<string> = []
  for (let n = 0; keys.length < count; n++) if (wanted.includes(shardOf(`key${n}`, shards))) keys.push(`key${n}`)
  return keys
}

const [moving, ...staying] = Array.from({ length: shards }, (_, n) => n + 1) as [Shard, ...Array<Shard>]

/** Two groups, one of which has a shard with so many megabytes. */
const clusterWith = Effect.fnUntraced(function*(megabytes: number, groups: SharedOptions["groups"], checkout?: string) {
  const one = yield* cluster(groups, checkout)
  yield* one.administrator.change({ type: "join", groups: [1, 2] })
  yield* one.administrator.settled
  progress(`a shard gets ${megabytes} MB`)
  yield* fill(one.client, keysIn([moving], Math.ceil(megabytes * 1e6 / largeValue.length)))
  return one
})

/** Milliseconds between two looks at servers that hand on a shard: each takes some of the time that clients are to have. */
const betweenLooks = 250

/** The shard goes to the other group; from when to when that was. */
const move = Effect.fnUntraced(function*({ administrator }: ShardedProcesses) {
  const from = performance.now()
  yield* administrator.change({
    type: "move",
    shard: moving,
    group: holderOf(administrator.config, moving) === 1 ? 2 : 1
  })
  yield* administrator.settles(betweenLooks)
  return [from, performance.now()] as const
})

/** Processor time so far, in milliseconds, of the servers and of this process. As Linux tells it, in ticks of 10 ms. */
const used = ({ servers }: ShardedProcesses) => {
  const ticks = [...servers.values()].map(({ pid }) => {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8")
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ")
    return Number(fields[11]) + Number(fields[12])
  })
  const { system, user } = process.cpuUsage()
  return { servers: 10 * ticks.reduce((sum, n) => sum + n, 0), load: (system + user) / 1000 }
}

const three = ["s1", "s2", "s3"]

interface GroupRate {
  readonly groups: number
  readonly perSecond: number
  /** The cores that the servers use, and those that the load uses. */
  readonly servers: number
  readonly load: number
}

/** Writes per second with 1, 2 and 4 groups that all have the same three processes. `warmUp` is that of a `Pace`. */
export const groupRates = (seconds: number, warmUp: number): Effect.Effect<ReadonlyArray<GroupRate>, unknown> =>
  Effect.gen(function*() {
    const one = yield* cluster({ 1: three, 2: three, 3: three, 4: three })
    const rates: Array<GroupRate> = []
    let writers: Writers | undefined
    for (const joining of [[1], [2], [3, 4]]) {
      const { groups } = yield* one.administrator.change({ type: "join", groups: joining })
      yield* one.administrator.settled
      writers ??= yield* Writers.start(one.client, 64, keysIn([moving, ...staying], 5_000))
      progress(`${groups.length} groups`)
      // V8 compiles what runs often while it runs.
      yield* Effect.sleep(warmUp * (groups.length === 1 ? 10_000 : 2_000))
      const [from, before] = [performance.now(), used(one)]
      yield* Effect.sleep(1000 * seconds)
      const [to, after] = [performance.now(), used(one)]
      const cores = (of: "servers" | "load") => (after[of] - before[of]) / (to - from)
      rates.push({
        groups: groups.length,
        perSecond: writers.rate(from, to),
        servers: cores("servers"),
        load: cores("load")
      })
    }
    return rates
  }).pipe(Effect.scoped)

const groupRow = ({ groups, load, perSecond, servers }: GroupRate): Result => ({
  row: `writes/s, 64 clients, ${groups} ${groups === 1 ? "group" : "groups"}`,
  found: `${grouped(perSecond)}; of ${cpus().length} cores the servers use ${servers.toFixed(2)}, the load ${
    load.toFixed(2)
  }`,
  goal: "-"
})

/** Writes per second to shards that stay, before another one moves and while it does. */
const elsewhereRow = (megabytes: number, seconds: number) =>
  Effect.gen(function*() {
    const one = yield* clusterWith(megabytes, { 1: three, 2: three })
    const writers = yield* Writers.start(one.client, 8, keysIn(staying, 1_000))
    progress(`${megabytes} MB move, and other shards are written to`)
    yield* Effect.sleep(5_000)
    const rounds: Array<{ readonly before: number; readonly meanwhile: number; readonly ratio: number }> = []
    for (let round = 0; round < 3; round++) {
      const start = performance.now()
      yield* Effect.sleep(1000 * seconds)
      const [from, to] = yield* move(one)
      const [before, meanwhile] = [writers.rate(start, from), writers.rate(from, to)]
      rounds.push({ before, meanwhile, ratio: meanwhile / before })
    }
    const { before, meanwhile, ratio } = rounds.toSorted((a, b) => a.ratio - b.ratio)[1]!
    return {
      row: `writes/s elsewhere while ${megabytes} MB move`,
      found: `${grouped(meanwhile)}, ${grouped(before)} before: ${(100 * ratio).toFixed(0)} %`,
      goal: ">= 90 %",
      met: ratio >= 0.9
    } satisfies Result
  }).pipe(Effect.scoped)

interface Pause {
  readonly megabytes: number
  /** Milliseconds that the longest write to the shard took when another group took over, and before, while the shard was copied. */
  readonly pause: number
  readonly copied: number
  /** Of the whole move. */
  readonly whole: number
  /** Of a move of the same shard without any client. */
  readonly idle: number
}

/** Milliseconds before the end of a move in which the other group takes over. */
const handover = 500

/** Milliseconds after which no other move of the same shard begins. */
const longestMoves = 30_000

/**
 * The shard moves on an idle cluster, and then while a client writes to it all the time.
 * Groups have one server each, so that the memory of one machine is enough. Without `checkout`, the servers are
 * this one's build.
 */
export const pauseOf = (megabytes: number, checkout?: string): Effect.Effect<Pause, unknown> =>
  Effect.gen(function*() {
    const one = yield* clusterWith(megabytes, { 1: ["s1"], 2: ["s2"] }, checkout)
    progress(`${megabytes} MB move on an idle cluster`)
    const [idleFrom, idleTo] = yield* move(one)
    const idle = idleTo - idleFrom
    const writers = yield* Writers.start(one.client, 1, keysIn([moving], 1))
    progress(`${megabytes} MB move, and are written to`)
    yield* Effect.sleep(2_000)
    const moves: Array<Pause> = []
    // The largest ones take too long to be moved again and again.
    for (const start = performance.now(); moves.length < 3 && performance.now() - start < longestMoves;) {
      const [from, to] = yield* move(one)
      const frozen = Math.max(from, to - handover)
      moves.push({
        megabytes,
        pause: writers.longest(frozen, to),
        copied: writers.longest(from, frozen),
        whole: to - from,
        idle
      })
      yield* Effect.sleep(500)
    }
    return moves.toSorted((a, b) => a.pause - b.pause)[Math.floor(moves.length / 2)]!
  }).pipe(Effect.scoped)

/** The pause of larger shards is at most so many times that of the smallest, or so many milliseconds, which other causes have, too. */
const mostGrowth = 2
const unnoticed = 100

const pauseRows = (pauses: ReadonlyArray<Pause>): ReadonlyArray<Result> =>
  pauses.map(({ copied, megabytes, pause, whole }, n) => {
    const found = `${pause.toFixed(0)} ms; ${copied.toFixed(0)} ms while it was copied; the move took ${
      (whole / 1000).toFixed(1)
    } s`
    const row = { row: `pause of a shard of ${megabytes} MB`, found }
    const most = Math.max(unnoticed, mostGrowth * pauses[0]!.pause)
    return n === 0 ? { ...row, goal: "-" } : { ...row, goal: `<= ${most.toFixed(0)} ms`, met: pause <= most }
  })

/** The goal for an idle cluster: 1 GB in 46 s. A smaller shard than `fromMegabytes` measures mostly the fixed costs. */
const idleGoal = { megabytesPerSecond: 22, fromMegabytes: 100 }

const idleRows = (pauses: ReadonlyArray<Pause>): ReadonlyArray<Result> =>
  pauses.map(({ idle, megabytes }) => {
    const rate = 1000 * megabytes / idle
    const found = `${(idle / 1000).toFixed(1)} s, ${rate.toFixed(0)} MB/s`
    const row = { row: `move of ${megabytes} MB on an idle cluster`, found }
    if (megabytes < idleGoal.fromMegabytes) return { ...row, goal: "-" }
    return { ...row, goal: `>= ${idleGoal.megabytesPerSecond} MB/s`, met: rate >= idleGoal.megabytesPerSecond }
  })

/** Milliseconds that all of it may take; what hasn't been measured by then is missing. */
const longestRun = 900_000

/** Whether all goals are met. */
export const benchShards = async ({ json, seconds, sizes }: ShardsAsked): Promise<boolean> => {
  const all: Array<Result> = []
  const pauses: Array<Pause> = []
  const work = Effect.gen(function*() {
    all.push(...(yield* groupRates(seconds, 1)).map(groupRow))
    all.push(yield* elsewhereRow(sizes[Math.floor(sizes.length / 2)]!, seconds))
    for (const megabytes of sizes) pauses.push(yield* pauseOf(megabytes))
  })
  const ended = await Effect.runPromise(Effect.timeoutOption(work, longestRun))
  progress("")
  all.push(...pauseRows(pauses), ...idleRows(pauses))
  if (Option.isNone(ended))
    all.push({ row: "the rest", found: `not measured within ${longestRun / 1000} s`, goal: "all of it", met: false })
  const machine = thisMachine()
  const verdict = ({ met }: Result) => met === undefined ? "" : met ? "met" : "NOT MET"
  console.log(
    json
      ? JSON.stringify({ machine, seconds, rows: all, pauses })
      : `${
        table(["shards", "", "goal", ""], all.map((one) => [one.row, one.found, one.goal, verdict(one)]))
      }\n\n${machine}; medians of up to 3 moves`
  )
  return all.every(({ met = true }) => met)
}
