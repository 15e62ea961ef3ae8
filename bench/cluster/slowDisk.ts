/** Benchmark of writes while strace delays each fsync of each server. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { Cluster } from "./Cluster.ts"
import type { Kind, Member } from "./Cluster.ts"
import { compete, sidesOf, warmUp } from "./compete.ts"
import type { Planned, Rounds } from "./compete.ts"
import { etcd, lockstep } from "./kinds.ts"
import { buildLoad } from "./load.ts"
import type { Pace } from "./Pace.ts"
import type { Figures } from "./sides.ts"
import { versionOf } from "./tools.ts"

export const DELAY_MS = 5

const one: Planned = { row: "1 client", clients: 1, spread: false }
const many: Planned = { row: "64 clients", clients: 64, spread: false }

const traceFile = (folder: string, { id }: Member): string => join(folder, `${id}.strace`)

/**
 * Even with a seccomp filter, strace stops a new thread at every system call until the thread makes a traced one. Each
 * thread of glibc or Go makes one of these calls when it starts.
 */
const threadStarts = "set_robust_list,sigaltstack"

/** With `-D` the server, and not strace, is the child process. strace exits when the server does. */
export const withSlowDisk = (kind: Kind): Kind => ({
  ...kind,
  command: (me, all, folder, data) => [
    "strace",
    "-D",
    "-f",
    "-qq",
    "--seccomp-bpf",
    `--output=${traceFile(folder, me)}`,
    `--trace=fsync,fdatasync,${threadStarts}`,
    "--signal=none",
    `--inject=fsync,fdatasync:delay_enter=${1000 * DELAY_MS}`,
    ...kind.command(me, all, folder, data)
  ]
})

/** The number of fsyncs that strace has delayed so far, for each server. */
export const delayedSyncs = ({ folder, members }: Cluster): ReadonlyArray<number> =>
  members.map((member) => readFileSync(traceFile(folder, member), "utf8").split("(DELAYED)").length - 1)

/** Throws unless every server had a delayed fsync during the rounds, and the median write of each round waited for one. */
export const checkDelay = (
  name: string,
  delayed: ReadonlyArray<number>,
  rounds: ReadonlyArray<Pick<Figures, "p50Ms">>
): void => {
  if (delayed.includes(0)) throw new Error(`${name}: strace delayed no fsync of server ${delayed.indexOf(0) + 1}`)
  const fastest = Math.min(...rounds.map(({ p50Ms }) => p50Ms))
  if (fastest < DELAY_MS) {
    throw new Error(`${name}: the median write took ${fastest.toFixed(2)} ms, less than the delay of ${DELAY_MS} ms`)
  }
}

export const measureSlowDisk = async (pace: Pace): Promise<ReadonlyArray<Rounds>> => {
  versionOf("strace")
  const load = await buildLoad()
  await using theirs = await Cluster.start(withSlowDisk(etcd))
  await using ours = await Cluster.start(withSlowDisk(lockstep()))
  const sides = sidesOf(theirs, ours)
  await warmUp(load, sides, pace, [[many, 14], [one, 2]])
  const before = { theirs: delayedSyncs(theirs), ours: delayedSyncs(ours) }
  const measured = await compete(load, sides, pace, [one, many])
  for (const side of ["theirs", "ours"] as const) {
    const { cluster } = sides[side]
    const delayed = delayedSyncs(cluster).map((count, n) => count - before[side][n]!)
    checkDelay(cluster.kind.name, delayed, measured.flatMap((rounds) => rounds[side]))
  }
  return measured
}
