// The advice for a search that ran out of time or memory. The assertion and `lockstep verify` print it as a note.
import { isAnswered, UNKNOWN } from "../history/History.ts"
import type { History } from "../history/History.ts"
import { KeyMap } from "../history/KeyMap.ts"
import type { Model } from "../history/Model.ts"
import { objectsIn } from "../history/parts.ts"
import type { PromiseReport } from "../weaker/promises.ts"

/** In tests of lists on Redis, each number alone cost a fraction of a second. The search gave up at 12 and at 57. */
const EASY_OVERLAP = 6
const EASY_UNKNOWN = 20

const READ_EACH_ROUND = "read the whole state after each round of concurrent calls"

/** The largest number of these calls that are in flight at once. A call at the time of a return overlaps it. */
const overlapOf = (history: History, rows: Int32Array): number => {
  const calls = Float64Array.from(rows, (row) => history.calls[row]!).sort()
  const returns = Float64Array.from(rows, (row) => history.returns[row]!).sort()
  let returned = 0
  return calls.reduce((most, call, earlier) => {
    while (returns[returned]! < call) returned++
    return Math.max(most, earlier + 1 - returned)
  }, 0)
}

const onUnknown = (count: number): string =>
  `${count} ${count === 1 ? "call has" : "calls have"} an unknown outcome, and may take effect at any later time: `
  + 'let fewer calls time out, or set "applied" where you know whether a call took effect'

const adviceOn = (history: History, model: Model, rows: Int32Array): string => {
  const overlap = overlapOf(history, rows.filter((row) => isAnswered(history, row)))
  const unknown =
    rows.filter((row) => history.returns[row] === UNKNOWN && !model.reads?.(history.operation(row))).length
  if (unknown > Math.max(EASY_UNKNOWN, overlap) || (unknown > 0 && overlap <= 1)) return onUnknown(unknown)
  if (overlap <= 1) return "no calls with a reply overlap, so the limit is too low for this history: raise it"
  if (overlap > EASY_OVERLAP) {
    return `up to ${overlap} calls overlap, and the search may try each of their orders: `
      + `let at most ${EASY_OVERLAP} overlap, and ${READ_EACH_ROUND}`
  }
  return `at most ${overlap} calls overlap, but their orders multiply if replies show them only much later, `
    + `as in a long queue: ${READ_EACH_ROUND}, or keep the state small`
}

/** The advice is about the undecided key with the most calls. */
export const adviceFor = (
  history: History,
  model: Model,
  { promise, undecided }: PromiseReport
): string | undefined => {
  if (undecided.length === 0) return undefined
  if (promise !== "linearizability") {
    // Calls that do not overlap can also change places under a weaker promise, so only the unknown outcomes count.
    const unknown = history.returns.filter((returned) => returned === UNKNOWN).length
    return unknown === 0 ? undefined : onUnknown(unknown)
  }
  const { names, rows, starts } = objectsIn(history, model)
  const rowsByKey = new KeyMap<Int32Array>()
  for (const [n, name] of names.entries()) rowsByKey.set(name, rows.subarray(starts[n], starts[n + 1]))
  const largest = undecided.map(({ key }) => ({ key, rows: rowsByKey.get(key)! }))
    .reduce((a, b) => b.rows.length > a.rows.length ? b : a)
  const advice = adviceOn(history, model, largest.rows)
  return undecided.length === 1 ? advice : `on key ${JSON.stringify(largest.key)}, ${advice}`
}
