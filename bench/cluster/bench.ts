/**
 * A cluster of ours against one of etcd's, side by side in one run: `just bench-cluster`.
 *
 *     --only ROW    only this row, or all whose names begin so (may be repeated): `--only reads`
 *     --rounds N    measure each side so often, in turns, and take medians (5)
 *     --seconds N   each time for so long, after a second of warming up (3)
 *     --json        one JSON document on the standard output
 *     --slow-disk   instead: writes of 1 and 64 clients while each fsync takes 5 ms longer (slowDisk.ts; needs strace)
 *     --shards      instead: what groups that share the keys out bring, and what it costs when shards move (shards.ts)
 *     --mb N,N      with --shards: sizes of the shards that move, from the smallest on (1,100,1000)
 *     --transactions  instead: writes of two keys, in one shard and in two (transactions.ts)
 *     --members     instead: what it costs clients when servers are restarted, come and go (membershipChanges.ts)
 *     --followers   instead: what it brings when more servers answer reads (followerReads.ts)
 *     --watch       instead: the delay of events, and writes under 1,000 watchers (watch.ts); 3 rounds of 2 seconds
 *
 * Three servers each, on loopback, with the settings they come with: both sync what they acknowledge. Both clusters are
 * up all the time, and one of them is under load, ours for 40 seconds before anything counts: V8 compiles what runs often
 * while it runs, on the cores that the servers need. Clients write values of 256 bytes to 5,000 keys, one write after the
 * other. etcd's share one connection of its own client (its benchmark tool does so, and more of them make it slower). Ours
 * have one each, as plain Redis clients do; in rows with "sessions" they are what our own clerk is, and share one, too. Reads are
 * linearizable on both sides, but for those by our leader's lease. Load
 * and servers share the machine, so what a write costs the program that puts the load is told, too.
 *
 * Exit codes: 0 all goals are met; 1 one is not; 2 bad usage; 3 one could not be measured; 4 etcd, Go or strace is missing.
 */
import { alone, aloneRows } from "./alone.ts"
import { Cluster } from "./Cluster.ts"
import { columns } from "../columns.ts"
import { positive, program, progress, thisMachine } from "./commandLine.ts"
import { compete, sidesOf, warmUp } from "./compete.ts"
import type { Rounds } from "./compete.ts"
import { benchFollowers } from "./followerReads.ts"
import { etcd, lockstep } from "./kinds.ts"
import { buildLoad } from "./load.ts"
import { benchMembers } from "./membershipChanges.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { thorough } from "./Pace.ts"
import { judge, planned } from "./rows.ts"
import type { Alone, Contest } from "./rows.ts"
import { benchShards } from "./shards.ts"
import { summary } from "./sides.ts"
import type { Figures } from "./sides.ts"
import { measureSlowDisk } from "./slowDisk.ts"
import { versionOf } from "./tools.ts"
import { benchTransactions } from "./transactions.ts"
import { benchWatch } from "./watch.ts"

const verdict = ({ missed }: Contest | Alone): string =>
  missed === undefined ? "" : missed.length === 0 ? "met" : `NOT MET: ${missed.join(", ")}`
const fine = (n: number): string => Number.isNaN(n) ? "?" : n.toFixed(2)
const both = (show: (n: number) => string, of: (figures: Figures) => number) => ({ etcd, lockstep }: Contest): string =>
  `${show(of(etcd))} / ${show(of(lockstep))}`

const report = (contests: ReadonlyArray<Contest>, others: ReadonlyArray<Alone>): string => {
  const costs: ReadonlyArray<readonly [string, (contest: Contest) => string]> = [
    ["syncs of all servers", both(fine, (f) => f.syncs)],
    ["flushes of the disk", both(fine, (f) => f.flushes)],
    ["CPU of the servers, µs", both(grouped, (f) => f.serversCpuUs)],
    ["of the load, µs", both(grouped, (f) => f.loadCpuUs)],
    ["elections in all", both(grouped, (f) => f.elections)],
    ["time stolen by the host, %", both(grouped, (f) => f.stolen)]
  ]
  return [
    columns([
      ["etcd / Lockstep", "a second", "ratio", "p50 ms", "p99 ms", "max ms", "goal", ""],
      ...contests.map((c) => [
        c.row,
        both(grouped, (f) => f.perSecond)(c),
        `${c.ratio.toFixed(2)}x`,
        ...[(f: Figures) => f.p50Ms, (f: Figures) => f.p99Ms, (f: Figures) => f.maxMs].map((of) => both(fine, of)(c)),
        c.goal,
        verdict(c)
      ])
    ]),
    columns([
      ["for each operation", ...costs.map(([title]) => title)],
      ...contests.map((c) => [c.row, ...costs.map(([, show]) => show(c))])
    ]),
    ...others.length === 0 ? [] : [columns([
      ["Lockstep alone", "", "goal", ""],
      ...others.map((row) => [row.row, row.found, row.goal, verdict(row)])
    ])]
  ].join("\n\n")
}

const rows = [...planned.map(({ row }) => row), ...aloneRows]

/** The row with this name, or else all whose names begin so. */
const rowsNamed = (name: string): ReadonlyArray<string> => rows.includes(name) ? [name] : rows.filter((row) => row.startsWith(name))

interface Asked {
  /** Sizes, if it is about shards. */
  readonly shards: ReadonlyArray<number> | undefined
  /** Whether it is about members. */
  readonly members: boolean
  /** Whether it is about reads at followers. */
  readonly followers: boolean
  /** Whether it is about writes of two keys. */
  readonly transactions: boolean
  /** Whether it is about watchers. */
  readonly watch: boolean
  /** Whether it is about writes on a slow disk. */
  readonly slowDisk: boolean
  readonly only: ReadonlyArray<string>
  readonly rounds: number
  readonly seconds: number
  readonly json: boolean
}

const run = async ({ followers, json, members, only, rounds, seconds, shards, slowDisk, transactions, watch }: Asked): Promise<boolean> => {
  if (members) return benchMembers({ seconds, json })
  if (followers) return benchFollowers({ rounds, seconds, json })
  if (shards !== undefined) return benchShards({ sizes: shards, seconds, json })
  const version = versionOf("etcd")
  if (transactions) return benchTransactions({ rounds, seconds, json, version })
  if (watch) return benchWatch({ rounds, seconds, json, version })
  const pace = thorough({ rounds, seconds })
  const finish = (measured: ReadonlyArray<Rounds>, others: ReadonlyArray<Alone>): boolean => {
    progress("")
    const contests = measured.map(({ ours, plan, theirs }) => judge(plan, summary(theirs), summary(ours)))
    const machine = `${thisMachine()}, etcd ${version}`
    console.log(
      json
        ? JSON.stringify({ machine, rounds, seconds, contests, alone: others })
        : `${report(contests, others)}\n\n${machine}; medians of ${rounds} × ${seconds} s`
    )
    return [...contests, ...others].every(({ missed = [] }) => missed.length === 0)
  }
  if (slowDisk) return finish(await measureSlowDisk(pace), [])
  const load = await buildLoad()
  const isWanted = ({ row }: { readonly row: string }) => only.length === 0 || only.includes(row)

  await using theirs = await Cluster.start(etcd)
  await using ours = await Cluster.start(lockstep({ settings: { lease: 2_900 } }))
  const sides = sidesOf(theirs, ours)
  await warmUp(load, sides, pace, [
    [{ clients: 64, spread: true }, 11],
    [{ clients: 64, spread: false, sessions: true }, 6],
    [{ clients: 1, spread: false }, 16],
    [{ clients: 64, spread: false, reads: 100 }, 5],
    [{ clients: 1, spread: false, reads: 100 }, 5]
  ])
  return finish(await compete(load, sides, pace, planned.filter(isWanted)), await alone(ours, isWanted))
}

await program(
  {
    only: { type: "string", multiple: true, default: [] },
    rounds: { type: "string" },
    seconds: { type: "string" },
    json: { type: "boolean", default: false },
    "slow-disk": { type: "boolean", default: false },
    shards: { type: "boolean", default: false },
    members: { type: "boolean", default: false },
    followers: { type: "boolean", default: false },
    transactions: { type: "boolean", default: false },
    watch: { type: "boolean", default: false },
    mb: { type: "string", default: "1,100,1000" }
  },
  ({ followers, json, mb, members, only, shards, "slow-disk": slowDisk, transactions, watch, rounds = watch ? "3" : "5", seconds = watch ? "2" : "3" }): Asked => {
    const strange = only.find((name) => rowsNamed(name).length === 0)
    if (strange !== undefined) throw new Error(`--only ${strange}: expected one of: ${rows.join("; ")}`)
    const sizes = shards ? mb.split(",").map((one) => positive("mb", one)) : undefined
    return { followers, json, members, slowDisk, transactions, watch, only: only.flatMap(rowsNamed), rounds: positive("rounds", rounds), seconds: positive("seconds", seconds), shards: sizes }
  },
  run
)
