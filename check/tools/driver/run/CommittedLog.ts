/** The committed values of a run, which stay known after the servers have compacted them. */
import { entryAt } from "../adapter/protocol.ts"
import type { Outcome, State, Value } from "../adapter/protocol.ts"

export class CommittedLog {
  readonly #values = new Map<number, Value>()
  /** The lowest index of each value. A forwarded proposal may be in the log twice. */
  readonly #indexes = new Map<number, number>()

  /** Learns from one step of a server. */
  add(before: State, state: State, applied: Outcome["applied"]): void {
    this.#addLog(state, state.commit)
    for (const [index, value] of applied) this.#addValue(index, value)
    // A leader may commit and compact an entry in one step.
    if (before.leader && state.leader && before.log !== state.log) this.#addLog(before, state.commit)
  }

  /** The first index between two others that a server must apply. Other rules judge a divergent log. */
  firstBetween(low: number, high: number, state: State): number | undefined {
    if (high <= low + 1) return undefined
    let first = high
    for (const [value, index] of this.#indexes) {
      const own = entryAt(state, index)
      if (index > low && index < first && (own === undefined || own[1] === value)) first = index
    }
    return first < high ? first : undefined
  }

  /** The sum of the values up to an index: with every entry, and with each value once. */
  sumsUpTo(last: number): readonly [all: number, distinct: number] {
    let [all, distinct] = [0, 0]
    for (const [index, value] of this.#values) if (index <= last) all += value ?? 0
    for (const [value, index] of this.#indexes) if (index <= last) distinct += value
    return [all, distinct]
  }

  #addLog({ log, snapshot: [offset] }: State, commit: number): void {
    for (let n = 0; n < Math.min(commit - offset, log.length); n++) this.#addValue(offset + n + 1, log[n]![1])
  }

  #addValue(index: number, value: Value): void {
    if (this.#values.has(index)) return
    this.#values.set(index, value)
    if (value !== null) this.#indexes.set(value, Math.min(index, this.#indexes.get(value) ?? index))
  }
}
