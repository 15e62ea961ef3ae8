// With `Date.now()`, a read that begins right after a write has the time of that write's return. By the definition, the
// two calls are concurrent, so a stale read passes. Among busy clients nobody can tell the real order. But calls that never
// overlap by the clock were probably made one after the other, and a pass must then not depend on reversing two of them.
import { History, isAnswered } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { objectsIn } from "../history/parts.ts"
import type { CheckResult } from "../history/Result.ts"
import type { CheckOptions } from "./check.ts"
import { Checker } from "./Checker.ts"

const FINER = "Use a finer clock, such as Number(process.hrtime.bigint())"

export const TIES =
  "the history passes only if a call takes effect before an earlier one that returned at the same time. "
  + `Such a clock hides stale reads. ${FINER}`

export const outOf = (limit: "time" | "memory"): string =>
  `some calls begin at the time of an earlier return, and the search for an order that keeps them in sequence ran out of ${limit}. ${FINER}`

/** Answered rows in the order of their times, of which no two overlap except in a tie. */
type Sequence = ReadonlyArray<number>

/** Whether `order` has a row after one that was called at the time of its return. */
const needsTie = ({ calls, returns }: History, order: Int32Array): boolean => {
  let latestCall = -Infinity
  for (const row of order) {
    if (returns[row]! <= latestCall) return true
    latestCall = Math.max(latestCall, calls[row]!)
  }
  return false
}

/** The whole history if it is a sequence, or else each client that is one. Calls within one tick keep the order of their rows. */
const sequencesOf = (history: History, exempt: ReadonlySet<number>): ReadonlyArray<Sequence> => {
  const { calls, clients, returns } = history
  const isSequence = (rows: Sequence): boolean =>
    rows.every((row, n) => n === 0 || returns[rows[n - 1]!]! <= calls[row]!)
  const all = [...calls.keys()].filter((row) => isAnswered(history, row) && !exempt.has(row))
    .sort((a, b) => calls[a]! - calls[b]! || returns[a]! - returns[b]!)
  return isSequence(all) ? [all] : [...Map.groupBy(all, (row) => clients[row]).values()].filter(isSequence)
}

/** Returns a function that lists the sequences which an order reverses, each with only the rows of that order. */
const reversalsOf = (history: History, sequences: ReadonlyArray<Sequence>): (order: Int32Array) => Array<Sequence> => {
  const sequenceOf = new Int32Array(history.length).fill(-1)
  const places = new Int32Array(history.length)
  for (const [n, rows] of sequences.entries()) {
    for (const [place, row] of rows.entries()) [sequenceOf[row], places[row]] = [n, place]
  }
  return (order) =>
    [...Map.groupBy(order.filter((row) => sequenceOf[row] !== -1), (row) => sequenceOf[row]).values()]
      .filter((rows) => rows.some((row, n) => n > 0 && places[row]! < places[rows[n - 1]!]!))
      .map((rows) => rows.sort((a, b) => places[a]! - places[b]!))
}

/** The position of the first `time` in a sorted list. */
const positionOf = (sorted: Float64Array, time: number): number => {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (sorted[middle]! < time) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * The same history, with each tick of its clock divided into `width` parts. A call is in the first part of its tick, and a
 * return in the last. So the ties remain, and there is room to order some of them.
 */
const onFinerClock = (history: History, width: number): History => {
  const times = new Float64Array(2 * history.length)
  times.set(history.calls)
  times.set(history.returns, history.length)
  times.sort()
  const calls = history.calls.map((time) => width * positionOf(times, time))
  const returns = history.returns.map((time, row) =>
    isAnswered(history, row) ? width * (positionOf(times, time) + 1) - 1 : time
  )
  return new History({ ...history, calls, returns })
}

/** Runs `check` while the rows follow each other on the finer clock. Their ties with other rows remain. */
const inSequence = <A>({ calls, returns }: History, width: number, rows: Sequence, check: () => A): A => {
  const tied = rows.map((row) => [calls[row]!, returns[row]!] as const)
  for (const [n, row] of rows.entries()) {
    calls[row]! += 2 * n
    returns[row]! += 2 * n + 2 - width
  }
  const result = check()
  for (const [n, row] of rows.entries()) [calls[row], returns[row]] = tied[n]!
  return result
}

/**
 * The reason to doubt the orders in `result`, or `undefined`. An object whose order reverses a sequence is searched again, once
 * for each such sequence. The rows in `exempt` may take effect before their client's earlier calls, as stale reads do.
 */
export const tieDoubt = (
  history: History,
  model: Model,
  { keys }: CheckResult,
  { memoryBytes = 2 ** 30, timeoutMs = 10_000 }: CheckOptions = {},
  exempt: ReadonlySet<number> = new Set()
): string | undefined => {
  const tied = keys.flatMap((key, object) =>
    key.verdict === "ok" && needsTie(history, key.witness) ? [{ object, ...key }] : []
  )
  if (tied.length === 0) return undefined
  const budget = { deadline: performance.now() + timeoutMs, bytes: memoryBytes }
  const reversedBy = reversalsOf(history, sequencesOf(history, exempt))
  const reversals = tied.flatMap(({ object, witness }) => reversedBy(witness).map((rows) => ({ object, rows })))
  if (reversals.length === 0) return undefined
  const width = 2 * history.length
  const finer = onFinerClock(history, width)
  const checker = new Checker(finer, model, objectsIn(finer, model))
  for (const { object, rows } of reversals) {
    if (performance.now() > budget.deadline) return outOf("time")
    const found = inSequence(finer, width, rows, () => checker.decide([object], budget)[object]!)
    if ("stuck" in found) return TIES
    if ("reason" in found) return outOf(found.reason)
  }
  return undefined
}
