/** Writes and reads of the key-value store, compared with etcd. */
import { Cluster } from "../../cluster/Cluster.ts"
import { compete, sidesOf, warmUp } from "../../cluster/compete.ts"
import type { Planned, Rounds, WarmUp } from "../../cluster/compete.ts"
import { etcd, lockstep } from "../../cluster/kinds.ts"
import { buildLoad } from "../../cluster/load.ts"
import type { Figures } from "../../cluster/sides.ts"
import { measureSlowDisk } from "../../cluster/slowDisk.ts"
import { both, compareRates, pick, tableOf } from "./cells.ts"
import { durableWrites, paceOf } from "./Section.ts"
import type { Section, Table } from "./Section.ts"

const table = (unit: string, measured: ReadonlyArray<Rounds>): Table =>
  tableOf(
    ["load", `etcd, ${unit}/s`, "Lockstep", "ratio", "p50, ms", "p99, ms", "server CPU an operation, µs"],
    measured.map((rounds) => {
      const of = (name: keyof Figures) => pick(rounds, (round) => round[name])
      return compareRates(
        rounds.plan.row,
        of("perSecond"),
        both(of("p50Ms")),
        both(of("p99Ms")),
        both(of("serversCpuUs"))
      )
    })
  )

const measure = async (
  quick: boolean,
  loads: WarmUp,
  plans: ReadonlyArray<Planned>
): Promise<ReadonlyArray<Rounds>> => {
  const load = await buildLoad()
  await using theirs = await Cluster.start(etcd)
  await using ours = await Cluster.start(lockstep())
  const sides = sidesOf(theirs, ours)
  await warmUp(load, sides, paceOf(quick), loads)
  return await compete(load, sides, paceOf(quick), plans)
}

const one: Planned = { row: "1 client", clients: 1, spread: false }
const many: Planned = { row: "64 clients", clients: 64, spread: false }
const crowd: Planned = { row: "256 clients", clients: 256, spread: false }
const sessions: Planned = { ...many, row: "64 sessions", sessions: true }
const mixed: Planned = { row: "3 clients on 3 servers, 10% writes", clients: 3, spread: true, reads: 90 }
const reading = (plan: Planned): Planned => ({ ...plan, reads: 100 })

export const writes: Section = {
  name: "writes",
  headline: durableWrites,
  tools: ["etcd", "Go"],
  seconds: 90,
  measure: async (quick) =>
    table("writes", await measure(quick, [[many, 8], [sessions, 4], [one, 9]], [one, many, crowd, sessions]))
}

export const slowDisk: Section = {
  name: "slow-disk",
  headline: durableWrites,
  tools: ["etcd", "Go", "strace"],
  seconds: 55,
  measure: async (quick) => table("writes", await measureSlowDisk(paceOf(quick)))
}

export const reads: Section = {
  name: "reads",
  tools: ["etcd", "Go"],
  seconds: 85,
  measure: async (quick) => {
    // The first load creates the keys.
    const loads: WarmUp = [[many, 7], [reading(many), 2], [reading(sessions), 2], [mixed, 5], [reading(one), 2]]
    return table("operations", await measure(quick, loads, [...[one, many, sessions].map(reading), mixed]))
  }
}
