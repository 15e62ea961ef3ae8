/**
 * Benchmark of atomic two-key writes, as ratios to one-key writes, beside etcd: `just bench-cluster --transactions`.
 *
 * Plain Redis clients send `MSET` to a sharded cluster of two groups on the same three servers: with two keys of one
 * shard, and with one key of each group. etcd gets a `Txn` with two puts. Clients use all servers equally. The rows are
 * measured in turns.
 */
import * as Effect from "effect/Effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { table } from "../../check/tools/pages/text.ts"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import { median } from "../../check/tools/support/statistics.ts"
import { Cluster } from "./Cluster.ts"
import { progress, thisMachine } from "./commandLine.ts"
import { etcd, lockstepProgram } from "./kinds.ts"
import { removeWithUs } from "./leftovers.ts"
import { buildLoad, runLoad } from "./load.ts"
import type { Load, LoadResult } from "./load.ts"
import { thorough } from "./Pace.ts"
import type { Pace } from "./Pace.ts"

export interface TransactionsAsked {
  readonly rounds: number
  /** Of each measurement. */
  readonly seconds: number
  readonly json: boolean
  /** etcd's. */
  readonly version: string
}

const shards = 2
const servers = ["s1", "s2", "s3"]

/** What is written, by the clients of which side. */
const kinds: ReadonlyArray<
  { readonly side: "etcd" | "Lockstep"; readonly written: string; readonly pairs?: Load["pairs"] }
> = [
  { side: "etcd", written: "one key" },
  { side: "etcd", written: "two keys", pairs: { second: "same", shards: 1 } },
  { side: "Lockstep", written: "one key" },
  { side: "Lockstep", written: "two keys of one shard", pairs: { second: "same", shards } },
  { side: "Lockstep", written: "two keys of two shards", pairs: { second: "other", shards } }
]

/** Starts the sharded cluster with the program `main`, and returns its addresses for clients. */
export const twoGroups = Effect.fnUntraced(function*(main: string) {
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "bench-transactions-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true }))
  )
  removeWithUs(folder)
  const one = yield* startShardedProcesses({
    shards,
    groups: { 1: servers, 2: servers },
    folder,
    program: [process.execPath, main],
    more: { storage: "file" }
  })
  yield* one.administrator.change({ type: "join", groups: [1, 2] })
  yield* one.administrator.settled
  // A process that leads both groups sends fewer messages, so random leaders would make runs incomparable.
  for (const group of ["1", "2"])
    execFileSync(process.execPath, [main, "admin", "transfer", `s${group}`, "--group", group, "--cluster", one.file])
  return one.clients
})

const theirs = Effect.map(
  Effect.acquireRelease(
    Effect.promise(() => Cluster.start(etcd)),
    (cluster) => Effect.promise(() => cluster[Symbol.asyncDispose]())
  ),
  ({ members }) => members.map(({ clients }) => `127.0.0.1:${clients}`)
)

interface Row {
  readonly side: string
  readonly written: string
  readonly clients: number
  readonly perSecond: number
  /** The writes a second of each round. */
  readonly rates: ReadonlyArray<number>
  /** To writes of one key by the same side and as many clients. */
  readonly ratio: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export const measureTransactions = (
  { leadIn, rounds, seconds, warmUp }: Pace
): Effect.Effect<ReadonlyArray<Row>, unknown> =>
  Effect.gen(function*() {
    const program = yield* Effect.promise(buildLoad)
    const places = { etcd: yield* theirs, Lockstep: yield* twoGroups(lockstepProgram) }
    const run = ({ pairs, side }: typeof kinds[number], clients: number, length: number) =>
      Effect.promise(() => {
        const isEtcd = side === "etcd"
        return runLoad(program, {
          protocol: isEtcd ? "etcd" : "resp",
          servers: places[side],
          clients,
          connections: isEtcd ? Math.min(clients, servers.length) : clients,
          seconds: length,
          leadIn,
          ...pairs === undefined ? {} : { pairs }
        })
      })
    // Writes may time out here, on servers that have compiled nothing yet.
    for (const kind of kinds) {
      progress(`${kind.side} warms up`)
      yield* run(kind, 64, warmUp * (kind.side === "etcd" ? 1 : 5))
    }
    const rows: Array<Row> = []
    for (const clients of [1, 64]) {
      const runs = kinds.map((): Array<LoadResult> => [])
      for (let round = 1; round <= rounds; round++) {
        for (const [n, kind] of kinds.entries()) {
          progress(`${kind.side}, ${kind.written}, ${clients} clients, round ${round} of ${rounds}`)
          const result = yield* run(kind, clients, seconds)
          // A rate with failures in it compares nothing.
          if (result.errors > 0) throw new Error(`${kind.side}: ${result.errors} writes failed: ${result.error}`)
          runs[n]!.push(result)
        }
      }
      const ratesOf = (n: number) => runs[n]!.map(({ ops, seconds }) => ops / seconds)
      const rateOf = (n: number) => median(ratesOf(n))
      for (const [n, { side, written }] of kinds.entries()) {
        const single = kinds.findIndex((kind) => kind.side === side)
        const of = (name: "p50Ms" | "p99Ms") => median(runs[n]!.map((result) => result[name]))
        rows.push({
          side,
          written,
          clients,
          perSecond: rateOf(n),
          rates: ratesOf(n),
          ratio: rateOf(n) / rateOf(single),
          p50Ms: of("p50Ms"),
          p99Ms: of("p99Ms")
        })
      }
    }
    return rows
  }).pipe(Effect.scoped)

/** There is no goal to be missed. */
export const benchTransactions = async (asked: TransactionsAsked): Promise<boolean> => {
  const { json, rounds, seconds, version } = asked
  const rows = await Effect.runPromise(measureTransactions(thorough(asked)))
  progress("")
  const machine = `${thisMachine()}, etcd ${version}`
  const cells = rows.map((
    { clients, p50Ms, p99Ms, perSecond, ratio, side, written }
  ) => [String(clients), side, written, grouped(perSecond), ratio.toFixed(2), p50Ms.toFixed(1), p99Ms.toFixed(1)])
  console.log(
    json
      ? JSON.stringify({ machine, rounds, seconds, rows })
      : `${
        table(["clients", "", "a write", "writes/s", "of single ones", "p50 ms", "p99 ms"], cells)
      }\n\n${machine}; medians of ${rounds} × ${seconds} s`
  )
  return true
}
