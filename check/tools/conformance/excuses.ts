/** Two safe changes of a log that no leader has sent. Twins of the operators in spec/Observed.tla. */
import { begins, termAt } from "./deductions.ts"
import type { Facts } from "./Facts.ts"
import type { Id, Log, Observation } from "./Observation.ts"

/** Any server may send a snapshot of committed entries. */
export const isCommittedSnapshot = (f: Facts, a: Observation, b: Observation): boolean =>
  b.written?.snapshot === b.last[0] && begins(f, b.last, f.committed.log) && !begins(f, b.last, a.last)

/** A crash brings back entries whose truncation was not saved. */
export const isUndoneTruncation = (f: Facts, i: Id, a: Observation, b: Observation): boolean =>
  b.restart && b.last[0] >= a.saved && (f.truncated.get(i) ?? []).some((log) => begins(f, b.last, log))

/** Records the truncated logs that the disk may still have: those that begin with all that is saved. */
export const truncated = (f: Facts, i: Id, a: Observation, b: Observation): void => {
  const known = f.truncated.get(i) ?? []
  if (b.restart || b.hasSaved !== true) {
    if (known.length > 0) f.learn(f.truncated, i, [])
    return
  }
  const saved: Log = [b.saved, termAt(f, b.last, b.saved)]
  const logs = begins(f, a.last, b.last) ? known : [...known, a.last]
  f.learn(f.truncated, i, logs.filter((log) => log[0] > b.saved && begins(f, saved, log)))
}
