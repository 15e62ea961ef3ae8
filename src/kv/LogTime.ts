/**
 * Log time: how a server turns its monotonic clock into the time stamps of entries, and when a leader writes an entry
 * only to let time pass. The TLA+ counterpart is spec/LogTime.tla; docs/expiry.md explains the rules T1 to T5.
 */
import type { Time } from "./Sessions.ts"

/** A log time, and what the server's monotonic clock showed when the server learnt it. */
export interface Anchor {
  readonly time: Time
  readonly clock: number
}

/** T1: the anchor of a server that starts, or installs a snapshot, with a state of this log time. */
export const Reset = (time: Time, clock: number): Anchor => ({ time, clock })

/**
 * T1: the anchor after a command is applied and has left this log time. `own`: the server stamped the command as the
 * leader of the current term. Any other command resets the anchor, even backwards: a reading that stayed ahead of the
 * log would expire keys early once this server leads. A reset at its own commands would lose a commit latency each.
 */
export const Anchored = (anchor: Anchor, own: boolean, time: Time, clock: number): Anchor =>
  own ? anchor : Reset(time, clock)

/** T1: the server's estimate of log time, in whole milliseconds. */
export const ReadingAt = (anchor: Anchor, clock: number): Time => anchor.time + Math.floor(clock - anchor.clock)

/**
 * T2: whether the leader of `term` may stamp entries. `next` is the term of its first entry that is not applied, or
 * `term` if all are. An entry of an earlier term has yet to reset the anchor.
 */
export const MayStamp = (term: number, next: number): boolean => next === term

/** T3: the log time that a shard takes to its next group. `ahead`: the shard's time minus its group's. */
export const Carried = (groupTime: Time, ahead: Time): Time => groupTime + ahead

/**
 * T4: which parts of a state (its shards, or the whole map) get a pulse now. `expiries` has the earliest expiry of each
 * part that has a key with a TTL; `time` is the time of the last entry. A part gets a pulse when its key is overdue. If
 * none is, the first part gets one after `period` without an entry: this checkpoint bounds what a restart loses.
 */
export const Pulses = <Part extends { readonly expiry: Time }>(
  expiries: ReadonlyArray<Part>,
  time: Time,
  reading: Time,
  period: Time
): ReadonlyArray<Part> => {
  const overdue = expiries.filter(({ expiry }) => expiry < reading)
  return overdue.length === 0 && reading >= time + period ? expiries.slice(0, 1) : overdue
}
