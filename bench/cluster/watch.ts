/**
 * Benchmark of watches beside etcd: `just bench-cluster --watch`. docs/reference/benchmarks.md has the method. Writers
 * share one connection to the leader, and each watcher has a connection of its own, on both sides.
 */
import { grouped } from "../../check/tools/support/figures.ts"
import { median } from "../../check/tools/support/statistics.ts"
import { columns } from "../columns.ts"
import { Cluster } from "./Cluster.ts"
import type { Member } from "./Cluster.ts"
import { progress, thisMachine } from "./commandLine.ts"
import { etcd, lockstep } from "./kinds.ts"
import { buildLoad } from "./load.ts"
import { thorough } from "./Pace.ts"
import type { Pace } from "./Pace.ts"
import { runWatchLoad } from "./watchLoad.ts"
import type { WatchLoad } from "./watchLoad.ts"

interface Plan extends Pick<WatchLoad, "clients" | "lone" | "own" | "watchers"> {
  readonly row: string
  /** The server of the watchers. Absent: they spread over all servers. */
  readonly on?: "leader" | "follower"
}

const leader: Plan = { row: "on the leader", clients: 1, watchers: 1, lone: true, on: "leader" }
export const follower: Plan = { ...leader, row: "on a follower", on: "follower" }
const none: Plan = { row: "none", clients: 64, watchers: 0 }
export const own: Plan = { row: "1,000, a prefix each", clients: 64, watchers: 1000, own: true }
export const shared: Plan = { row: "1,000, one prefix", clients: 64, watchers: 1000 }

/** The loads that run before anything counts, with their seconds: V8 compiles the hot code meanwhile. */
const warmUp: ReadonlyArray<readonly [Plan, number]> = [
  [none, 4],
  [own, 3],
  [{ ...shared, clients: 1, watchers: 3 }, 5]
]

const figureNames = [
  "perSecond",
  "p99Ms",
  "serversCpuUs",
  "cpuUs",
  "ackP50Ms",
  "ackP99Ms",
  "startP50Ms",
  "startP99Ms",
  "catchUpMs",
  "delivered"
] as const

/** Those of `WatchResult`, and the CPU time of all servers for each write. */
export type WatchFigures = Readonly<Record<typeof figureNames[number], number>>

interface WatchRow extends Plan {
  readonly etcd: WatchFigures
  readonly lockstep: WatchFigures
}

const address = ({ clients }: Member): string => `127.0.0.1:${clients}`

const measure = async (program: string, cluster: Cluster, plan: Plan, seconds: number): Promise<WatchFigures> => {
  const first = await cluster.leader()
  const others = cluster.members.filter((member) => member !== first)
  const at = { leader: [first], follower: others, all: cluster.members }[plan.on ?? "all"]
  let before = NaN
  const result = await runWatchLoad(program, {
    ...plan,
    protocol: cluster.kind === etcd ? "etcd" : "sessions",
    server: address(first),
    at: at.map(address),
    seconds
  }, () => before = cluster.cpuMs())
  const serversCpuUs = 1000 * (cluster.cpuMs() - before) / result.all
  return { ...result, perSecond: result.ops / result.seconds, serversCpuUs }
}

const medians = (runs: ReadonlyArray<WatchFigures>): WatchFigures =>
  Object.fromEntries(figureNames.map((name) => [name, median(runs.map((run) => run[name]))])) as WatchFigures

const milliseconds = (ms: number): string => ms >= 100 ? grouped(ms) : ms.toFixed(ms >= 10 ? 1 : 2)

type Column = readonly [title: string, figure: keyof WatchFigures, show: (n: number) => string]

const table = (title: string, rows: ReadonlyArray<WatchRow>, shown: ReadonlyArray<Column>): string =>
  columns([
    [title, ...shown.map(([name]) => name)],
    ...rows.map((row) => [
      row.row,
      ...shown.map(([, figure, show]) => `${show(row.etcd[figure])}; ${show(row.lockstep[figure])}`)
    ])
  ])

const delays: ReadonlyArray<Column> = [
  ["from the acknowledgement: p50, ms", "ackP50Ms", milliseconds],
  ["p99, ms", "ackP99Ms", milliseconds]
]

const report = (rows: ReadonlyArray<WatchRow>): string =>
  [
    table("one watcher, lone writes", rows.filter(({ lone }) => lone), [
      ...delays,
      ["from the write's start: p50, ms", "startP50Ms", milliseconds],
      ["p99, ms", "startP99Ms", milliseconds]
    ]),
    table("watchers, 64 writers", rows.filter(({ lone }) => !lone), [
      ["writes/s", "perSecond", grouped],
      ["p99 of a write, ms", "p99Ms", milliseconds],
      ["CPU a write: servers, µs", "serversCpuUs", grouped],
      ["clients, µs", "cpuUs", grouped]
    ]),
    table("their lag", rows.filter(({ watchers }) => watchers > 1), [
      ...delays,
      ["all current after, ms", "catchUpMs", milliseconds],
      ["writes delivered, %", "delivered", (share) => (100 * share).toFixed(1)]
    ]),
    "Each cell has etcd's figure first. Every watcher reached the final value of each of its keys.\n"
    + "etcd delivers each write; Lockstep merges writes to a key, and a merged write counts with its whole delay."
  ].join("\n\n")

export interface WatchAsked {
  readonly rounds: number
  readonly seconds: number
  readonly json: boolean
  /** etcd's version. */
  readonly version: string
}

export interface WatchRounds {
  readonly plan: Plan
  readonly theirs: ReadonlyArray<WatchFigures>
  readonly ours: ReadonlyArray<WatchFigures>
}

export const measureWatches = async (pace: Pace, plans: ReadonlyArray<Plan>): Promise<ReadonlyArray<WatchRounds>> => {
  const program = await buildLoad()
  await using theirs = await Cluster.start(etcd)
  await using ours = await Cluster.start(lockstep())
  progress("etcd warms up")
  await measure(program, theirs, none, 2 * pace.warmUp)
  progress("lockstep warms up")
  for (const [plan, length] of warmUp) await measure(program, ours, plan, length * pace.warmUp)
  const measured: Array<WatchRounds> = []
  for (const plan of plans) {
    const runs = { theirs: new Array<WatchFigures>(), ours: new Array<WatchFigures>() }
    for (let round = 1; round <= pace.rounds; round++) {
      progress(`watchers: ${plan.row}, round ${round} of ${pace.rounds}`)
      runs.theirs.push(await measure(program, theirs, plan, pace.seconds))
      runs.ours.push(await measure(program, ours, plan, pace.seconds))
    }
    measured.push({ plan, ...runs })
  }
  return measured
}

/** There is no goal to miss: a run that loses an event fails. */
export const benchWatch = async ({ json, rounds, seconds, version }: WatchAsked): Promise<boolean> => {
  const measured = await measureWatches(thorough({ rounds, seconds }), [leader, follower, none, own, shared])
  const rows = measured.map(({ ours, plan, theirs }) => ({ ...plan, etcd: medians(theirs), lockstep: medians(ours) }))
  progress("")
  const machine = `${thisMachine()}, etcd ${version}`
  console.log(
    json
      ? JSON.stringify({ machine, rounds, seconds, rows })
      : `${report(rows)}\n${machine}; medians of ${rounds} × ${seconds} s`
  )
  return true
}
