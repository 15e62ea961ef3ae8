/**
 * Benchmark of one-key and atomic two-key writes, beside etcd.
 *
 * Plain Redis clients send `MSET` to a sharded cluster of two groups on the same three servers: with two keys of one
 * shard, and with one key of each group. etcd gets a `Txn` with two puts. Clients use all servers equally. The rows are
 * measured in turns.
 */
import * as Effect from "effect/Effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import { Cluster } from "./Cluster.ts"
import { progress } from "./commandLine.ts"
import { etcd, lockstepProgram } from "./kinds.ts"
import { removeWithUs } from "./leftovers.ts"
import { buildLoad, runLoad } from "./load.ts"
import type { Load, LoadResult } from "./load.ts"
import type { Pace } from "./Pace.ts"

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
  /** The writes a second of each round. */
  readonly rates: ReadonlyArray<number>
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
      for (const [n, { side, written }] of kinds.entries())
        rows.push({ side, written, clients, rates: runs[n]!.map(({ ops, seconds }) => ops / seconds) })
    }
    return rows
  }).pipe(Effect.scoped)
