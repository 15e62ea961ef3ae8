/**
 * The observable state of a server of any Raft implementation: one line of a file, as described in docs/check/adapters.md.
 */
import type { Index, Term } from "../../../src/raft/Server.ts"

/** Any name. */
export type Id = string

/** A log, by its last entry: index and term of an entry say all that comes before it (Log Matching). */
export type Log = readonly [index: Index, term: Term]

export interface Observation {
  readonly node: Id
  readonly term: Term
  /** Whom it has voted for in the term. */
  readonly vote: Id | undefined
  readonly leader: boolean
  readonly last: Log
  /** How far the log is on disk; below the last entry only of servers that go on while they save. */
  readonly saved: Index
  /** Whether the line has that field. Only then may a truncation be unsaved. */
  readonly hasSaved?: boolean | undefined
  readonly commit: Index
  /** The last entry that was handed to the state machine, if the line has that field. */
  readonly applied?: Index | undefined
  /** Whether this was read from the disk, after a crash or a stop. */
  readonly restart: boolean
  /** Majorities of each of them are needed. Two, while the configuration changes by joint consensus. */
  readonly members: ReadonlyArray<ReadonlyArray<Id>>
  /** What was written to the log since the line before, if that is told. */
  readonly written: Written | undefined
  /** Where it was told. */
  readonly file: string
  readonly line: number
}

export interface Written {
  readonly from: Index
  readonly entries: ReadonlyArray<
    { readonly term: Term; readonly value: string | undefined; readonly changesMembers: boolean }
  >
  /** The log up to here was replaced by a snapshot before; 0: it wasn't. */
  readonly snapshot: Index
}

export const empty: Log = [0, 0]
