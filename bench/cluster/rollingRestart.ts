/**
 * A rolling restart of three servers under load, which waits only for `/health`:
 * `node bench/cluster/rollingRestart.ts`.
 *
 *     --keys N      the keys in the store, with values of 100 bytes (1,000,000)
 *     --seconds N   the load before the first restart, which lengthens the log and gives the steady rate (20)
 *     --other PATH  another `lockstep` program, which is measured after this clone's `bin/lockstep`
 *     --json        one JSON document on the standard output
 *
 * 64 clients overwrite random keys. A follower restarts first, and then the leader, which may choose that follower as
 * its successor. The third server comes last. Each gets SIGTERM, and starts again as soon as it has exited.
 *
 * Exit codes: 0 this clone's cluster was never without a write for 2 s; 1 it was; 2 bad usage; 3 not measured.
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { accessSync, constants, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { fileURLToPath } from "node:url"
import { processes, ServerProcess } from "../../check/runs/nemesis/Processes.ts"
import { table } from "../../check/tools/pages/text.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import type { Status } from "../../src/shell/replica/Replica.ts"
import { initialize } from "../../src/shell/identity/initializedMark.ts"
import { positive, program, progress, thisMachine } from "./commandLine.ts"
import { removeWithUs } from "./leftovers.ts"
import { fill, SteadyWriters } from "./SteadyWriters.ts"

export interface Plan {
  readonly keys: number
  readonly seconds: number
}

interface Restart {
  readonly id: string
  /** The server's role when it got SIGTERM. */
  readonly role: string
  readonly stopMs: number
  /** From the start of the process until `/health` is 200. */
  readonly startMs: number
  /** The committed entries that the server had yet to apply then. */
  readonly unapplied: number
  /** The longest time without a write, from SIGTERM until the next restart. */
  readonly longestGapMs: number
}

export interface Measured {
  readonly program: string
  readonly steadyWritesPerSecond: number
  readonly steadyLongestGapMs: number
  /** The terms that began while the keys were first written, and under the steady load. */
  readonly fillElections: number
  readonly steadyElections: number
  readonly restarts: ReadonlyArray<Restart>
  readonly longestGapMs: number
}

interface Server {
  readonly process: ServerProcess
  readonly clients: number
  readonly http: number
}

export const ownProgram: string = fileURLToPath(new URL("../../bin/lockstep", import.meta.url))
const clients = 64
const goalMs = 2000
const timeoutSeconds = 150

class NotMeasured extends Data.TaggedError("NotMeasured")<{ readonly message: string }> {}

const get = ({ http }: Server, path: string): Effect.Effect<Response, unknown> =>
  Effect.tryPromise((signal) => fetch(`http://127.0.0.1:${http}${path}`, { signal }))

const statusOf = (server: Server): Effect.Effect<Status, unknown> =>
  Effect.flatMap(get(server, "/status"), (response) => Effect.tryPromise(() => response.json() as Promise<Status>))

const termOf = (servers: ReadonlyArray<Server>): Effect.Effect<number, unknown> =>
  Effect.map(Effect.forEach(servers, statusOf), (statuses) => Math.max(...statuses.map(({ term }) => term)))

const untilHealthy = Effect.fnUntraced(function*(server: Server) {
  while (!(yield* Effect.match(get(server, "/health"), { onSuccess: ({ ok }) => ok, onFailure: () => false }))) {
    if (server.process.ended !== undefined) return yield* new NotMeasured({ message: server.process.ended })
    yield* Effect.sleep(50)
  }
})

const startCluster = Effect.fnUntraced(function*(lockstep: string) {
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "bench-restart-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true }))
  )
  removeWithUs(folder)
  const ports = yield* Effect.promise(() => freePorts(9))
  const file = join(folder, "cluster.json")
  const servers = ["s1", "s2", "s3"].map((id, n) => {
    const [peers, clients, http] = ports.slice(3 * n) as [number, number, number]
    initialize(join(folder, id))
    const command = [lockstep, "serve", "--cluster", file, "--id", id, "--data", join(folder, id)]
    return { process: new ServerProcess(id, command, join(folder, `${id}.log`)), peers, clients, http }
  })
  const addresses = servers.map(({ clients, http, peers, process: { id } }) =>
    [id, { peers: `127.0.0.1:${peers}`, clients: `127.0.0.1:${clients}`, http: `127.0.0.1:${http}` }] as const
  )
  writeFileSync(file, JSON.stringify({ cluster: "bench", servers: Object.fromEntries(addresses) }))
  yield* processes(servers.map((server) => server.process))
  for (const server of servers) server.process.start()
  yield* Effect.forEach(servers, untilHealthy)
  return servers
})

const restart = Effect.fnUntraced(function*(server: Server, all: ReadonlyArray<Server>) {
  const { id, role } = yield* statusOf(server)
  progress(`${id} restarts`)
  const signalledAt = performance.now()
  yield* Effect.promise(() => server.process.end())
  const startedAt = performance.now()
  server.process.start()
  yield* untilHealthy(server)
  const startMs = performance.now() - startedAt
  const statuses = yield* Effect.forEach(all, statusOf, { concurrency: "unbounded" })
  const committed = Math.max(...statuses.map(({ commitIndex }) => commitIndex))
  const unapplied = committed - statuses[all.indexOf(server)]!.lastApplied
  return { id, role, stopMs: startedAt - signalledAt, startMs, unapplied }
})

export const measure = (lockstep: string, { keys, seconds }: Plan): Effect.Effect<Measured, unknown> =>
  Effect.gen(function*(): Effect.fn.Return<Measured, unknown, Scope.Scope> {
    const servers = yield* startCluster(lockstep)
    const ports = servers.map((server) => server.clients)
    progress(`${lockstep}: writes ${grouped(keys)} keys`)
    const firstTerm = yield* termOf(servers)
    yield* fill(ports, keys)
    const fillElections = (yield* termOf(servers)) - firstTerm

    progress(`${lockstep}: steady load`)
    const writers = yield* SteadyWriters.start(ports, keys, clients)
    yield* Effect.sleep(1000 * seconds)
    const steadyWritesPerSecond = writers.writes / seconds
    const steadyLongestGapMs = yield* writers.takeLongestGapMs
    const steadyElections = (yield* termOf(servers)) - firstTerm - fillElections

    const roles = (yield* Effect.forEach(servers, statusOf)).map(({ role }) => role)
    const order = servers.filter((_, n) => roles[n] !== "leader")
    order.splice(1, 0, ...servers.filter((server) => !order.includes(server)))
    const restarts: Array<Restart> = []
    for (const server of order) {
      const times = yield* restart(server, servers)
      restarts.push({ ...times, longestGapMs: yield* writers.takeLongestGapMs })
    }
    const longestGapMs = Math.max(...restarts.map((one) => one.longestGapMs))
    const elections = { fillElections, steadyElections }
    return { program: lockstep, steadyWritesPerSecond, steadyLongestGapMs, ...elections, restarts, longestGapMs }
  }).pipe(
    Effect.timeoutOrElse({
      duration: 1000 * (timeoutSeconds + seconds),
      orElse: () => new NotMeasured({ message: `${lockstep}: not finished within ${timeoutSeconds + seconds} s` })
    }),
    Effect.scoped
  )

const inSeconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`

const textOf = (
  { fillElections, longestGapMs, program, restarts, steadyElections, steadyLongestGapMs, steadyWritesPerSecond }:
    Measured
): string =>
  [
    program,
    `steady load: ${grouped(Math.round(steadyWritesPerSecond))} writes/s, at most ${
      inSeconds(steadyLongestGapMs)
    } apart`,
    `elections: ${fillElections} while the keys were first written, ${steadyElections} under the steady load`,
    table(
      ["server", "role", "stop", "start until healthy", "entries behind then", "longest without a write"],
      restarts.map((one) => [
        one.id,
        one.role,
        inSeconds(one.stopMs),
        inSeconds(one.startMs),
        grouped(one.unapplied),
        inSeconds(one.longestGapMs)
      ])
    ),
    `longest time without a write: ${inSeconds(longestGapMs)}\n`
  ].join("\n")

const run = async (
  { json, programs, ...plan }: Plan & { readonly json: boolean; readonly programs: ReadonlyArray<string> }
): Promise<boolean> => {
  const results: Array<Measured> = []
  for (const lockstep of programs) {
    results.push(await Effect.runPromise(measure(lockstep, plan)))
    progress("")
    if (!json) console.log(textOf(results.at(-1)!))
  }
  const machine = thisMachine()
  console.log(json ? JSON.stringify({ machine, ...plan, results }) : `${grouped(plan.keys)} keys; ${machine}`)
  return results[0]!.longestGapMs < goalMs
}

const executable = (path: string): string => {
  accessSync(path, constants.X_OK)
  return resolve(path)
}

if (import.meta.main) {
  await program(
    {
      keys: { type: "string", default: "1000000" },
      seconds: { type: "string", default: "20" },
      other: { type: "string" },
      json: { type: "boolean", default: false }
    },
    ({ json, keys, other, seconds }) => ({
      json,
      keys: positive("keys", keys),
      seconds: positive("seconds", seconds),
      programs: other === undefined ? [ownProgram] : [ownProgram, executable(other)]
    }),
    run
  )
}
