// A compare-and-set that answers false claims that the register held another value. No step of a transaction says that,
// so the checker takes it for aborted. Here the claim is proved or refuted from real time alone, if possible.
import { labelsOf } from "../../linearizability/history/reportLabels.ts"
import { canonical } from "../../linearizability/history/Texts.ts"
import { operationsOf } from "../explain/claims.ts"
import type { ExplainedAnomaly } from "../explain/explain.ts"
import { LABEL_LENGTHS, Narrator } from "../explain/Narrator.ts"
import { ABORTED, COMMITTED, INITIAL, OPEN, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** The first of the mismatches (rows of aborted compare-and-sets) whose register may have held the expected value. */
export const unprovenMismatch = (history: Transactions, mismatches: ReadonlyArray<number>): number | undefined => {
  if (mismatches.length === 0) return undefined
  const { calls, hasRealTime, initial, keyCount, keys, kinds, length, outcomes, returns, starts, values } = history
  const writers = new Map<string, Array<number>>()
  const committed = Array.from({ length: keyCount }, (): Array<number> => [])
  for (let t = 0; t < length; t++) {
    for (let i = starts.at(t); i < history.endOf(t); i++) {
      if (kinds.at(i) !== WRITE || outcomes.at(t) === ABORTED) continue
      const name = `${keys.at(i)} ${values.at(i)}`
      if (writers.get(name)?.push(t) === undefined) writers.set(name, [t])
      if (outcomes.at(t) === COMMITTED) committed[keys.at(i)]!.push(t)
    }
  }
  // For each key and each committed write, in the order of returns: the latest call of a write that has returned.
  const latestCalls = committed.map((rows) => {
    let latest = 0
    return rows.sort((a, b) => returns.at(a) - returns.at(b)).map((t) => (latest = Math.max(latest, calls.at(t))))
  })

  /** Was every write of the value either not yet invoked at this time, or overwritten? */
  const isOtherAt = (key: number, value: number, time: number): boolean => {
    const rows = committed[key]!
    let [low, high] = [0, rows.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (returns.at(rows[middle]!) < time) low = middle + 1
      else high = middle
    }
    const latest = hasRealTime ? latestCalls[key]![low - 1] ?? 0 : 0
    const isAbsent = (t: number): boolean =>
      hasRealTime && (calls.at(t) > time || (outcomes.at(t) !== OPEN && returns.at(t) < latest))
    return (value !== initial || latest > 0) && (writers.get(`${key} ${value}`) ?? []).every(isAbsent)
  }

  return mismatches.find((t) => {
    const [key, expected] = [keys.at(starts.at(t)), values.at(starts.at(t))]
    return !isOtherAt(key, expected, calls.at(t)) && !isOtherAt(key, expected, returns.at(t))
  })
}

/** A transaction's last write to a key. The initial value has no `row`, and an open write never ends. */
interface Write {
  readonly row?: number
  readonly value: number
  readonly call: number
  readonly end: number
}

/** The writes to a key up to some time. */
interface Register {
  /** Of the writes that have ended, the one that began last. */
  settled: Write
  /** Of the writes that have begun, the one that ends last; and the last end of a write of another value. */
  last: Write
  otherEnd: number
}

/** The first of the mismatches whose register held the expected value during the whole call, as an anomaly. */
export const refutedMismatch = (
  history: Transactions,
  mismatches: ReadonlyArray<number>
): ExplainedAnomaly | undefined => {
  if (mismatches.length === 0 || !history.hasRealTime) return undefined
  const { calls, initial, keyCount, keys, kinds, length, outcomes, returns, starts, values } = history
  const first: Write = { value: initial, call: -2, end: -1 }
  const registers = Array.from({ length: keyCount }, (): Register => ({ settled: first, last: first, otherEnd: -3 }))
  const events: Array<readonly [time: number, happen: () => ExplainedAnomaly | void]> = []
  for (let row = 0; row < length; row++) {
    if (outcomes.at(row) === ABORTED) continue
    const writes = operationsOf(history, row).filter((i) => kinds.at(i) === WRITE)
    for (const [key, value] of new Map(writes.map((i) => [keys.at(i), values.at(i)]))) {
      const write = { row, value, call: calls.at(row), end: outcomes.at(row) === OPEN ? Infinity : returns.at(row) }
      const register = registers[key]!
      events.push(
        [write.call, () => {
          const { last, otherEnd } = register
          if (value !== last.value) register.otherEnd = Math.max(otherEnd, Math.min(last.end, write.end))
          if (write.end > last.end) register.last = write
        }],
        [write.end, () => {
          if (write.call > register.settled.call) register.settled = write
        }]
      )
    }
  }
  for (const row of mismatches) {
    const [register, expected] = [registers[keys.at(starts.at(row))]!, values.at(starts.at(row))]
    let settled = first
    events.push(
      [calls.at(row), () => {
        settled = register.settled
      }],
      [returns.at(row), () => {
        const isCertain = register.last.value === expected && register.otherEnd < settled.call
        return isCertain ? anomalyOf(history, row, settled.row) : undefined
      }]
    )
  }
  for (const [, happen] of events.filter(([time]) => time < Infinity).sort(([a], [b]) => a - b)) {
    const anomaly = happen()
    if (anomaly !== undefined) return anomaly
  }
  return undefined
}

const anomalyOf = (history: Transactions, cas: number, writer: number | undefined): ExplainedAnomaly => {
  const narrator = new Narrator(history)
  const start = history.starts.at(cas)
  const key = history.keyText(history.keys.at(start))
  const values = [start, start + 1].map((i) => history.values.at(i))
    .map((value) => (value === INITIAL ? "nil" : canonical(history.valueOf(value))))
  const shown = labelsOf(history)
  const text = (length: number): string =>
    `cas ${shown.of(key, length)} [${values.map((value) => shown.of(value, length)).join(" ")}]`
  const from = shown.of(values[0]!)
  const cause = writer === undefined
    ? `${from} is the initial value, and no write of another value can have taken effect before T1 ended`
    : `T2 wrote ${from} and ended before T1 began, and no write of another value can have come between them`
  return {
    name: "cas-mismatch",
    meaning: "a compare-and-set that answered false on its expected value",
    breaks: "strong-snapshot-isolation",
    transactions: (writer === undefined ? [cas] : [cas, writer]).map((t) => ({
      name: narrator.name(t),
      process: history.processOf(t),
      line: history.lines.at(t),
      call: history.calls.at(t),
      return: history.returns.at(t),
      outcome: t === cas ? "aborted" : "committed",
      ...(t === cas
        ? { operations: [text(Infinity)], labels: [LABEL_LENGTHS.map(text)], cited: [0] }
        : narrator.operations(t))
    })),
    steps: [],
    isOneOfMany: false,
    reason: `T1 expected ${from} and answered false, but ${cause}`,
    notes: []
  }
}
