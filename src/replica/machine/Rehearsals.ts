/**
 * When a leader may append the entry that runs `migrate`. Every member first migrates the state at one index, and
 * reports a digest of the result. The TLA+ counterpart is spec/Rehearsals.tla.
 */
import type { Index, ServerId } from "../../raft/Server.ts"

/** A server has applied the log up to `applied`, and no entry after `changed` has changed the user's state. */
export interface Progress {
  readonly changed: Index
  readonly applied: Index
}

/** By member: one digest for each run of `migrate`. A member whose `migrate` has failed has none. */
export type Digests = Readonly<Record<ServerId, ReadonlyArray<string>>>

/** Whether the server's present state is the state at this index. */
export const HasStateAt = (progress: Progress, index: Index): boolean =>
  progress.changed <= index && index <= progress.applied

/** How often each member runs `migrate`. A single member can only compare with itself. */
export const RunsOf = (members: ReadonlyArray<ServerId>): number => members.length === 1 ? 2 : 1

/** Whether every run at every member has given the same state. */
export const Agree = (digests: Digests, members: ReadonlyArray<ServerId>): boolean =>
  members.every((member) => (digests[member] ?? []).length >= RunsOf(members))
  && new Set(members.flatMap((member) => digests[member] ?? [])).size === 1

/** Whether an entry after the leader's `last` one would migrate the state that the members have rehearsed at `index`. */
export const MayMigrate = (
  digests: Digests,
  members: ReadonlyArray<ServerId>,
  index: Index,
  progress: Progress,
  last: Index
): boolean => Agree(digests, members) && progress.applied === last && HasStateAt(progress, index)
