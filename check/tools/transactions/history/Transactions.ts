// A history of transactions: the requests and replies of each. Storage is columnar, so a million transactions are a few
// arrays of numbers.
import { keyText } from "../../pages/ValueLabels.ts"
import { Texts } from "../../linearizability/history/Texts.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import { Column } from "./Column.ts"
import { NONE, Versions } from "./Versions.ts"

/** How a transaction ended. What is `OPEN` may have been committed, or not. */
export const COMMITTED = 0
export const ABORTED = 1
export const OPEN = 2

export const READ = 0
export const WRITE = 1

/** In place of what was read: nobody knows. */
export const UNREAD = -2147483648
/** In place of what was read: what the object has at first. */
export const INITIAL = -2147483647

/** `append`: a write adds an element to a list, and a read sees the whole list. `register`: a write replaces the value. */
export type Workload = "append" | "register"

/**
 * The database's own timestamps of each transaction, as ranks from 0: order and equality are those of the timestamps.
 * NONE marks a missing timestamp.
 */
export interface Timestamps {
  readonly starts: Int32Array
  readonly commits: Int32Array
}

export class Transactions {
  workload: Workload | undefined
  /** The initial value of every register: INITIAL for nil, or else the number of the value. */
  initial: number = INITIAL
  /** False if invocations are missing. Then `calls` and `returns` give the order within each process only. */
  hasRealTime: boolean = true
  /** Why a program's transactions have no real time. */
  whyUntimed: string | undefined
  /** False if the history names no processes. Then each transaction has a process of its own. */
  hasProcesses: boolean = true
  timestamps: Timestamps | undefined
  /** The file's name for each process that is not called by its number in `processes`. */
  processNames: ReadonlyMap<number, string | number> = new Map()
  readonly texts: Texts
  readonly versions = new Versions()
  /** Of each transaction: who asked, its first operation, the events at which it began and ended, its line, and its end. */
  readonly processes = new Column()
  readonly starts = new Column()
  readonly calls = new Column()
  readonly returns = new Column()
  readonly lines = new Column()
  readonly outcomes = new Column()
  /**
   * Of each operation: READ or WRITE, the object, and what was written, or read: of a list, the version. A read of an OPEN
   * transaction is UNREAD, except in a compare-and-set: if that was committed, it read the expected value.
   */
  readonly kinds = new Column()
  readonly keys = new Column()
  readonly values = new Column()
  readonly #keyNumbers = new Map<number, number>()
  readonly #keyValues: Array<number> = []

  constructor(texts = new Texts()) {
    this.texts = texts
  }

  get length(): number {
    return this.processes.length
  }

  get keyCount(): number {
    return this.#keyValues.length
  }

  /** Begins a transaction, whose operations `add` brings. */
  begin(process: number, call: number, line: number): number {
    this.processes.push(process)
    this.starts.push(this.kinds.length)
    this.calls.push(call)
    this.returns.push(call)
    this.lines.push(line)
    this.outcomes.push(OPEN)
    return this.processes.length - 1
  }

  add(kind: number, key: number, value: number) {
    this.kinds.push(kind)
    this.keys.push(key)
    this.values.push(value)
  }

  end(transaction: number, outcome: number, returned: number) {
    this.outcomes.set(transaction, outcome)
    this.returns.set(transaction, returned)
  }

  /** Some of these transactions, as if there were no others. Only of registers: of lists, reads have versions of this history. */
  only(transactions: Iterable<number>): Transactions {
    const some = new Transactions(this.texts)
    const { hasProcesses, hasRealTime, initial, processNames, timestamps, workload } = this
    Object.assign(some, { hasProcesses, hasRealTime, initial, processNames, workload })
    const chosen = Int32Array.from(transactions).sort()
    some.timestamps = timestamps && {
      starts: chosen.map((t) => timestamps.starts[t]!),
      commits: chosen.map((t) => timestamps.commits[t]!)
    }
    for (const t of chosen) {
      const copy = some.begin(this.processes.at(t), this.calls.at(t), this.lines.at(t))
      for (let i = this.starts.at(t); i < this.endOf(t); i++)
        some.add(this.kinds.at(i), some.key(this.#keyValues[this.keys.at(i)]!), this.values.at(i))
      some.end(copy, this.outcomes.at(t), this.returns.at(t))
    }
    return some
  }

  /** The process of a transaction, as the file names it. */
  processOf(transaction: number): string | number {
    const process = this.processes.at(transaction)
    return this.processNames.get(process) ?? process
  }

  /**
   * Visits each tie: a process called `t` at the very time at which its previous committed transaction returned. The
   * events then overlap, but the process's order still holds. Only a transaction that `counts` is considered.
   */
  ties(counts: (t: number) => boolean, visit: (before: number, t: number) => void): void {
    this.sessions(counts, (before, t) => {
      if (this.returns.at(before) > this.calls.at(t)) visit(before, t)
    })
  }

  /** Visits each transaction that `counts`, with the previous committed one of its process. */
  sessions(counts: (t: number) => boolean, visit: (before: number, t: number) => void): void {
    const last = new Map<number, number>()
    for (let t = 0; t < this.length; t++) {
      if (!counts(t)) continue
      const process = this.processes.at(t)
      const before = last.get(process)
      if (before !== undefined) visit(before, t)
      if (this.outcomes.at(t) === COMMITTED) last.set(process, t)
    }
  }

  /** Of each event, the transaction whose commit it told, or NONE. */
  endings(): Int32Array {
    const { length, outcomes, returns } = this
    let last = 0
    for (let t = 0; t < length; t++) last = Math.max(last, returns.at(t))
    const endings = new Int32Array(last + 1).fill(NONE)
    for (let t = 0; t < length; t++) if (outcomes.at(t) === COMMITTED) endings[returns.at(t)] = t
    return endings
  }

  /** The transaction of an operation. */
  ownerOf(operation: number): number {
    let [low, high] = [0, this.length - 1]
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.starts.at(middle) <= operation) low = middle
      else high = middle - 1
    }
    return low
  }

  /** Behind the last operation of a transaction. */
  endOf(transaction: number): number {
    return transaction + 1 < this.length ? this.starts.at(transaction + 1) : this.kinds.length
  }

  /** Small integers are their own numbers; all other values have those of their texts. */
  numberOf(value: Json): number {
    return typeof value === "number" && Number.isInteger(value) && value >= 0 && value < 2 ** 30
      ? value
      : ~this.texts.of(value)
  }

  valueOf(number: number): Json {
    return number >= 0 ? number : this.texts.json(~number)
  }

  /** The number of the object whose name has this number. */
  key(name: number): number {
    const known = this.#keyNumbers.get(name)
    if (known !== undefined) return known
    this.#keyNumbers.set(name, this.#keyValues.length)
    return this.#keyValues.push(name) - 1
  }

  keyName(key: number): string {
    const name = this.valueOf(this.#keyValues[key]!)
    return typeof name === "string" ? name : JSON.stringify(name)
  }

  /** A key in a report, where the string "1" must differ from the number. */
  keyText(key: number): string {
    const name = this.valueOf(this.#keyValues[key]!)
    return typeof name === "string" && !/^[-\d[{]|^(?:null|true|false)$/.test(name)
      ? keyText(name)
      : JSON.stringify(name)
  }
}
