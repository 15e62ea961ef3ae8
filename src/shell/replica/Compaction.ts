/** When a server takes a snapshot. That is about the size of what is stored, and none of Raft's business. */
import { InForce, lastIndex, sizeOf } from "../../raft/Server.ts"
import type { Log, Server, Snapshot } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import { lastCommon } from "./Perform.ts"

/** What the log measures, in bytes (`Size` of its entries). */
export const logSize = (log: Log): number => sizeOf(log, log.lastIncludedIndex + 1, lastIndex(log))

/**
 * Whether the log, which measures `size`, has `maxRaftStateBytes` or more, and something of it is applied that a snapshot
 * can replace. -1: never.
 */
export const snapshotIsDue = (s: Server, maxRaftStateBytes: number, size?: number): boolean =>
  maxRaftStateBytes >= 0 && s.lastApplied > s.log.lastIncludedIndex && (size ?? logSize(s.log)) >= maxRaftStateBytes

/** The size of a snapshot in bytes. */
export const snapshotSize = ({ data }: Pick<Snapshot, "data">): number => data.reduce((size, piece) => size + piece.length, 0)

/**
 * The log size up to which a leader postpones a snapshot for a follower that receives the previous one. The log grows
 * by less than twice the snapshot if the follower's link is at least 1.5 times as fast as the writes.
 */
export const postponedLogLimit = (maxRaftStateBytes: number, snapshot: Snapshot): number =>
  Math.max(16 * maxRaftStateBytes, 2 * snapshotSize(snapshot))

/** By how much sooner the last of many members takes a snapshot than the first. */
const spread = 0.2

/**
 * What the log measures when a snapshot is due: `maxRaftStateBytes`, or `snapshotRatio` times the latest snapshot if that is
 * more. A snapshot has all of the state, so with a fixed limit each byte taken in would cost more the larger the state is.
 *
 * Where the limit isn't a promise, members reach it one after the other: while one is busy with its snapshot, the others commit.
 */
export const logLimit = (
  { maxRaftStateBytes, snapshotRatio = 0 }: Pick<Configuration, "maxRaftStateBytes" | "snapshotRatio">,
  { id, members, snapshot }: Pick<Server, "id" | "members" | "snapshot">
): number => {
  if (maxRaftStateBytes < 0 || snapshotRatio === 0) return maxRaftStateBytes
  const most = Math.max(maxRaftStateBytes, snapshotRatio * snapshotSize(snapshot))
  return most * (1 - spread * Math.max(0, members.indexOf(id)) / Math.max(1, members.length))
}

/** Bytes of a log that is applied in no time. */
const short = 2 ** 18

/**
 * Whether a server that has nothing in memory yet has the state much sooner by a snapshot than by the log, which measures `size`:
 * entries are applied one by one. `stateBytes`: what the state measures.
 */
export const snapshotPays = (maxRaftStateBytes: number, size: number, stateBytes: number): boolean =>
  maxRaftStateBytes >= 0 && size >= short && size >= 2 * stateBytes

/** Whether the leader `s` has yet to bring a new server all there is. */
export const isAwaited = (s: Server): boolean =>
  s.role === "leader" && InForce(s).learners.some((j) => (s.matchIndex[j] ?? 0) === 0)

/** What one server's log measures, step by step: only what has changed is measured. */
export class LogMeter {
  #log: Log
  #size: number

  constructor(log: Log) {
    this.#log = log
    this.#size = logSize(log)
  }

  /** The size of `log`, which was made of the one before. */
  measure(log: Log): number {
    const before = this.#log
    if (log === before) return this.#size
    const common = Math.max(lastCommon(before, log), before.lastIncludedIndex)
    const replaced = Math.min(log.lastIncludedIndex, lastIndex(before))
    this.#log = log
    this.#size += sizeOf(log, common + 1, lastIndex(log)) - sizeOf(before, common + 1, lastIndex(before))
      - sizeOf(before, before.lastIncludedIndex + 1, replaced)
    return this.#size
  }
}
