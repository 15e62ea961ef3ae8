/**
 * Benchmark of the costs and gains of sharding on this machine.
 *
 * The server processes share the cores with each other and with the load. So several groups cannot write more than one
 * group that uses all cores, and a migration takes CPU time from other work.
 */
import * as Effect from "effect/Effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { Shard } from "../../src/shards/Configs.ts"
import { holderOf } from "../../src/shards/Configs.ts"
import { shardOf } from "../../src/shards/shardOf.ts"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import type { ShardedProcesses, SharedOptions } from "../../check/runs/nemesis/ShardedProcesses.ts"
import type * as Library from "../../entries/client.ts"
import { entryIn } from "../entryIn.ts"
import { progress } from "./commandLine.ts"
import { lockstepProgram } from "./kinds.ts"
import { removeWithUs } from "./leftovers.ts"
import { fill, largeValue, Writers } from "./ShardedWriters.ts"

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

const three = ["s1", "s2", "s3"]

interface GroupRate {
  readonly groups: number
  readonly perSecond: number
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
      const from = performance.now()
      yield* Effect.sleep(1000 * seconds)
      rates.push({ groups: groups.length, perSecond: writers.rate(from, performance.now()) })
    }
    return rates
  }).pipe(Effect.scoped)

interface Pause {
  /** Milliseconds that the longest write to the shard took when another group took over. */
  readonly pause: number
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
        pause: writers.longest(frozen, to),
        whole: to - from,
        idle
      })
      yield* Effect.sleep(500)
    }
    return moves.toSorted((a, b) => a.pause - b.pause)[Math.floor(moves.length / 2)]!
  }).pipe(Effect.scoped)
