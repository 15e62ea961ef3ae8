/** Puts the same load on etcd and on Lockstep, in turns. */
import type { Cluster } from "./Cluster.ts"
import { progress } from "./commandLine.ts"
import type { Pace } from "./Pace.ts"
import { measure } from "./sides.ts"
import type { Figures, Side, Workload } from "./sides.ts"

export interface Sides {
  readonly theirs: Side
  readonly ours: Side
}

/** A workload with the name of its row. */
export interface Planned extends Workload {
  readonly row: string
}

/** The figures of each round of one row. */
export interface Rounds {
  readonly plan: Planned
  readonly theirs: ReadonlyArray<Figures>
  readonly ours: ReadonlyArray<Figures>
}

/** Loads that run before anything counts, with their seconds. */
export type WarmUp = ReadonlyArray<readonly [Workload, number]>

export const sidesOf = (theirs: Cluster, ours: Cluster): Sides => ({
  theirs: { cluster: theirs, spoken: () => ({ protocol: "etcd", connections: 1 }) },
  ours: {
    cluster: ours,
    spoken: ({ clients, sessions }) =>
      sessions ? { protocol: "sessions", connections: 1 } : { protocol: "resp", connections: clients }
  }
})

/** etcd compiles nothing while it runs. Its warm-up only has to create the keys and grow its files. */
const ETCD_SHARE = 0.4

export const warmUp = async (load: string, { ours, theirs }: Sides, pace: Pace, loads: WarmUp): Promise<void> => {
  for (const [side, share] of [[theirs, ETCD_SHARE], [ours, 1]] as const) {
    progress(`${side.cluster.kind.name} warms up`)
    for (const [workload, seconds] of loads) await measure(load, side, workload, seconds * share * pace.warmUp, 0)
  }
}

export const compete = async (
  load: string,
  sides: Sides,
  { leadIn, rounds, seconds }: Pace,
  plans: ReadonlyArray<Planned>
): Promise<ReadonlyArray<Rounds>> => {
  const measured: Array<Rounds> = []
  for (const plan of plans) {
    const theirs: Array<Figures> = []
    const ours: Array<Figures> = []
    for (let round = 1; round <= rounds; round++) {
      progress(`${plan.row}, round ${round} of ${rounds}`)
      theirs.push(await measure(load, sides.theirs, plan, seconds, leadIn))
      ours.push(await measure(load, sides.ours, plan, seconds, leadIn))
    }
    measured.push({ plan, theirs, ours })
  }
  return measured
}
