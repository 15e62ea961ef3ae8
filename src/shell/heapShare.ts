/**
 * The parts of a process's heap: for the states, snapshots and logs of its Raft groups, and for data in transit.
 *
 * The program and its connections take 64 MiB, and garbage collection and data in transit 15% of the rest. The groups
 * have equal shares of the remainder. The memory limit is 7/8 of a share; 1/8 is a reserve for the log, sessions, new
 * TTLs and incoming shards. A server takes a snapshot early when its log has filled what the state leaves of the share.
 * With `maxRaftStateBytes: -1`, the log counts as part of the state. Sessions and their cached replies use half of the
 * reserve before they count against the limit.
 */
import { getHeapStatistics } from "node:v8"

const mebibyte = 2 ** 20

/** V8's young generation at its largest. `heap_size_limit` includes it, but nothing stays there. */
const youngBytes = 192 * mebibyte

/** The heap for the program, its connections and the requests in flight. */
const programBytes = 64 * mebibyte

/** Garbage collection takes over the process when less than the rest is free. */
const usable = 0.85

/** The size of V8's old generation. `options`: those of Node, of which the last one counts. */
export const oldSpaceBytes = (heapLimit: number, options: string): number => {
  const flag = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)
  const flagged = Number(flag?.[1] ?? 0) * mebibyte
  return flagged > 0 ? Math.min(flagged, heapLimit) : heapLimit - Math.min(youngBytes, heapLimit / 4)
}

const old = oldSpaceBytes(
  getHeapStatistics().heap_size_limit,
  `${process.env["NODE_OPTIONS"] ?? ""} ${process.execArgv.join(" ")}`
)

/** Each group gets an equal share, so a leader's limit also holds on a follower that hosts more groups. */
export const heapShare = (groups: number): number => Math.floor(usable * Math.max(old - programBytes, old / 8) / groups)

/** The limit of the budget. It is part of what the groups leave, so it takes nothing from their shares. */
export const transitBytes: number = Math.floor(Math.min(old / 8, 256 * mebibyte))
