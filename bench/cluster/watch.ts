/**
 * Benchmark of watches beside etcd. docs/reference/benchmarks.md has the method. Writers
 * share one connection to the leader, and each watcher has a connection of its own, on both sides.
 */
import { Cluster } from "./Cluster.ts"
import type { Member } from "./Cluster.ts"
import { progress } from "./commandLine.ts"
import { etcd, lockstep } from "./kinds.ts"
import { buildLoad } from "./load.ts"
import type { Pace } from "./Pace.ts"
import { runWatchLoad } from "./watchLoad.ts"
import type { WatchLoad, WatchResult } from "./watchLoad.ts"

interface Plan extends Pick<WatchLoad, "clients" | "lone" | "own" | "watchers"> {
  readonly row: string
  /** The server of the watchers. Absent: they spread over all servers. */
  readonly on?: "follower"
}

export const follower: Plan = { row: "on a follower", clients: 1, watchers: 1, lone: true, on: "follower" }
const none: Plan = { row: "none", clients: 64, watchers: 0 }
export const own: Plan = { row: "1,000, a prefix each", clients: 64, watchers: 1000, own: true }
export const shared: Plan = { row: "1,000, one prefix", clients: 64, watchers: 1000 }

/** The loads that run before anything counts, with their seconds: V8 compiles the hot code meanwhile. */
const warmUp: ReadonlyArray<readonly [Plan, number]> = [
  [none, 4],
  [own, 3],
  [{ ...shared, clients: 1, watchers: 3 }, 5]
]

export type WatchFigures = WatchResult & { readonly perSecond: number }

const address = ({ clients }: Member): string => `127.0.0.1:${clients}`

const measure = async (program: string, cluster: Cluster, plan: Plan, seconds: number): Promise<WatchFigures> => {
  const first = await cluster.leader()
  const others = cluster.members.filter((member) => member !== first)
  const at = plan.on === "follower" ? others : cluster.members
  const result = await runWatchLoad(program, {
    ...plan,
    protocol: cluster.kind === etcd ? "etcd" : "sessions",
    server: address(first),
    at: at.map(address),
    seconds
  })
  return { ...result, perSecond: result.ops / result.seconds }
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
