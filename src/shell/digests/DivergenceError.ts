/** What a server reports when the states of its group differ. */
import * as Context from "effect/Context"
import * as Data from "effect/Data"
import * as Runtime from "effect/Runtime"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { Round } from "./Round.ts"

/** The servers with their digests, such as `s1, s2: 5d41402a; s3: 7d793037`. */
export const sidesOf = ({ digests }: Round): string =>
  [...Map.groupBy(Object.keys(digests).sort(), (j) => digests[j]!)]
    .map(([digest, ids]) => `${ids.join(", ")}: ${digest.slice(0, 8)}`)
    .join("; ")

const causes = "An apply function that is not deterministic or has changed causes this, and so does damaged memory"

/** A majority is not always right: it may have replayed the log with changed code. */
export const keepTheData = "keep this server's data directory, which may hold the only right state, "
  + "and see docs/run/monitor.md#when-states-differ"

/** The server's state differs from that of a majority at the same log index. The server stops. */
export class DivergenceError extends Data.TaggedError("DivergenceError")<{
  readonly id: ServerId
  readonly index: Index
  /** The servers with their digests. */
  readonly sides: string
}> {
  override message = `the state of ${this.id} differs from that of a majority at index ${this.index} `
    + `(${this.sides}). ${causes}: ${keepTheData}`
  override readonly [Runtime.errorExitCode] = 2
}

/** These words tell a `CommitConflictError` from other findings in the file `diverged`, so they must not change. */
export const conflictWords = "would overwrite committed entries"

export const keepTheWrites = "This server's data directory may have the only copy of acknowledged writes: keep it, "
  + "and see docs/run/disks.md#a-leader-lacks-committed-entries"

/** A leader lacks an entry that this server has committed. The server stops before it changes its log. */
export class CommitConflictError extends DivergenceError {
  constructor(id: ServerId, leader: ServerId, commitIndex: Index) {
    super({ id, index: commitIndex, sides: `${id}; ${leader}` })
    this.message =
      `the leader ${leader} ${conflictWords} of ${id}, at or before index ${commitIndex}. Another server has `
      + `lost saved entries, for example because its volume was restored from a snapshot. ${keepTheWrites}`
  }
}

/** Stores the finding before the server stops, or throws. A server without a data directory stores nothing. */
export const OnDivergence = Context.Reference<(error: DivergenceError) => void>("lockstep/shell/OnDivergence", {
  defaultValue: () => () => {}
})

/** Stores the finding, and returns it. This must precede the failure, which may end the process at once. */
export const recorded = (store: (error: DivergenceError) => void, error: DivergenceError): DivergenceError => {
  try {
    store(error)
  } catch (cause) {
    error.message += `. A restart will not be refused, because this finding could not be stored: ${String(cause)}`
  }
  return error
}

/** Why writes are refused. */
export const disputeReason = (round: Round): string =>
  `DIVERGED the servers' states differ at index ${round.index} (${sidesOf(round)}), and no state has a majority: `
  + `writes are refused until one has. ${causes}. Start any stopped server; if all differ, remove the cause and `
  + "restore a backup of one"
