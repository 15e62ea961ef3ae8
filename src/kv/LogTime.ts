/**
 * Log time: how a server turns its monotonic clock into the time stamps of entries, and when a leader writes an entry
 * only to let time pass. The TLA+ counterpart is spec/LogTime.tla; docs/reference/store.md explains the rules T1 to
 * T5.
 */
import type { Entry, Term } from "../raft/Server.ts"
import type { Time } from "./Sessions.ts"

/** A log time, and what the server's monotonic clock showed when the server learnt it. */
export interface Anchor {
  readonly time: Time
  readonly clock: number
}

export type EntryKind = Pick<Entry, "term" | "type">

/** T1: the anchor of a server that starts, or installs a snapshot, with a state of this log time. */
export const Reset = (time: Time, clock: number): Anchor => ({ time, clock })

/**
 * T1: the anchor after an entry is applied and has left this log time. `led` is the term that the server leads, or 0.
 * Every command of another term resets the anchor, even backwards: a reading that stayed ahead of the log would expire
 * keys early once this server leads. A reset at its own commands would lose a commit latency each, and a reset at an
 * entry without a time stamp all the time since the last command.
 */
export const Anchored = (anchor: Anchor, entry: EntryKind, led: Term, time: Time, clock: number): Anchor =>
  entry.type === "command" && entry.term !== led ? Reset(time, clock) : anchor

/** T1: the server's estimate of log time, in whole milliseconds. */
export const ReadingAt = (anchor: Anchor, clock: number): Time => anchor.time + Math.floor(clock - anchor.clock)

/**
 * T2: whether the leader of `term` may stamp entries. `next` is the term of its first entry that is not applied, or
 * `term` if all are. An entry of an earlier term has yet to reset the anchor.
 */
export const MayStamp = (term: Term, next: Term): boolean => next === term

/** T3: the log time that a shard takes to its next group. `ahead`: the shard's time minus its group's. */
export const Carried = (groupTime: Time, ahead: Time): Time => groupTime + ahead

/**
 * T4: which parts of a state (its shards, or the whole store) get a pulse now. `expiries` has the earliest expiry of
 * each part that has a key with a TTL; `time` is the time of the last entry. A part gets a pulse when its key is
 * overdue. If none is, the first part gets one after `period` without an entry: this checkpoint bounds what a restart
 * loses.
 */
export const Pulses = <Part>(
  expiries: ReadonlyArray<Part & { readonly expiry: Time }>,
  time: Time,
  reading: Time,
  period: Time
): ReadonlyArray<Part> => {
  const overdue = expiries.filter(({ expiry }) => expiry < reading)
  return overdue.length === 0 && reading >= time + period ? expiries.slice(0, 1) : overdue
}
