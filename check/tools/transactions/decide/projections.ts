// Histories with some values left out. Leaving a value out only removes constraints, so an anomaly of a projection is
// an anomaly of the whole history. That keeps repeated values and dirty reads from hiding other anomalies.
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import type { Fault } from "../graph/readAnomalies.ts"
import type { Deadline } from "../history/Deadline.ts"
import { ABORTED, COMMITTED, INITIAL, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** The writes of one value to one key. */
export interface Writes {
  /** The first of these operations. */
  readonly first: number
  readonly all: number
  readonly committed: number
  readonly aborted: number
}

type Selection = (writes: Writes) => boolean

/** A read does not identify the writer of such a value. */
export const isRepeated: Selection = ({ aborted, all }) => all - aborted > 1

/** An element with several appends may be from a committed one, or from any of them. */
export const isRetried: Selection = ({ all, committed }) => all > 1 && committed > 0

export class Projections {
  readonly #history: Transactions
  readonly #patience: Deadline
  readonly #numbers = new Pairs()
  readonly #writes: Array<{ -readonly [Field in keyof Writes]: number }> = []

  constructor(history: Transactions, patience: Deadline) {
    this.#history = history
    this.#patience = patience
    // The initial value of a register counts as a committed write.
    const registers = history.workload === "register" ? history.keyCount : 0
    for (let key = 0; key < registers; key++) this.#count(key, history.initial, NONE, COMMITTED)
    this.#eachOperation((i, outcome) => {
      if (history.kinds.at(i) === WRITE) this.#count(history.keys.at(i), history.values.at(i), i, outcome)
    })
  }

  /** The history without the reads that return a selected value, or a list with one. */
  withoutReads(isSelected: Selection): Transactions {
    const { keys, kinds, values, versions, workload } = this.#history
    const isHit = new Uint8Array(versions.length)
    for (let v = 0; v < versions.length; v++) {
      const before = versions.before(v)
      if (before !== NONE && (isHit[before] === 1 || this.#isElement(isSelected, v))) isHit[v] = 1
    }
    const returnsSelected = (i: number): boolean =>
      workload === "append" ? isHit[values.at(i)] === 1 : this.#is(isSelected, keys.at(i), values.at(i))
    return this.#project((i) => kinds.at(i) === WRITE || !returnsSelected(i), () => true)
  }

  /** The history of lists without the selected elements: reads omit them, and their appends are gone. */
  withoutElements(isSelected: Selection): Transactions {
    const { keys, kinds, values } = this.#history
    return this.#project(
      (i) => kinds.at(i) === READ || !this.#is(isSelected, keys.at(i), values.at(i)),
      (version) => !this.#isElement(isSelected, version)
    )
  }

  /** The operations of committed transactions. Lists omit the elements of all others, and the selected ones. */
  committed(isSelected: Selection): Transactions {
    const { keys, kinds, values } = this.#history
    const isOmitted: Selection = (writes) => writes.committed === 0 || isSelected(writes)
    return this.#project(
      (i, outcome) => outcome === COMMITTED && (kinds.at(i) === READ || !this.#is(isOmitted, keys.at(i), values.at(i))),
      (version) => !this.#isElement(isOmitted, version)
    )
  }

  /** The history of registers with its writes and only the reads of values that nobody wrote. */
  unwrittenReads(): Transactions {
    const { keys, kinds, values } = this.#history
    const isUnwritten = (i: number): boolean => this.#writesOf(keys.at(i), values.at(i)) === undefined
    return this.#project(
      (i, outcome) => kinds.at(i) === WRITE || (outcome === COMMITTED && isUnwritten(i)),
      () => true
    )
  }

  /** Does a list that was read contain a selected element? */
  hasElement(isSelected: Selection): boolean {
    const { versions } = this.#history
    for (let v = 0; v < versions.length; v++) if (this.#isElement(isSelected, v)) return true
    return false
  }

  /** A read of a list that has an element twice, whose only append may not have committed. */
  dirtyDuplicate(): Fault | undefined {
    const { kinds, values, versions } = this.#history
    const isDirty: Selection = ({ all, committed }) => all === 1 && committed === 0
    /** For each version, the append of such an element. */
    const duplicates = new Int32Array(versions.length).fill(NONE)
    const seen = new Set<number>()
    for (let v = 0; v < versions.length; v++) {
      if (versions.before(v) === NONE) continue
      duplicates[v] = duplicates[versions.before(v)]!
      if (duplicates[v] !== NONE || !this.#isElement(isDirty, v)) continue
      const { first } = this.#writesOf(versions.key(v), versions.value(v))!
      if (seen.has(first) && this.#repeatsElement(v)) duplicates[v] = first
      seen.add(first)
    }
    for (let read = 0; read < kinds.length; read++) {
      const other = kinds.at(read) === READ ? duplicates[values.at(read)] ?? NONE : NONE
      if (other !== NONE) return { name: "duplicate-elements", breaks: "read-uncommitted", read, other }
    }
    return undefined
  }

  #repeatsElement(version: number): boolean {
    const { versions } = this.#history
    for (let v = versions.before(version); versions.before(v) !== NONE; v = versions.before(v)) {
      this.#patience.spend()
      if (versions.value(v) === versions.value(version)) return true
    }
    return false
  }

  #count(key: number, value: number, operation: number, outcome: number): void {
    if (this.#numbers.get(key, value) === MISSING) {
      this.#numbers.set(key, value, this.#writes.push({ first: operation, all: 0, committed: 0, aborted: 0 }) - 1)
    }
    const writes = this.#writes[this.#numbers.get(key, value)]!
    writes.all++
    if (outcome === COMMITTED) writes.committed++
    if (outcome === ABORTED) writes.aborted++
  }

  #writesOf(key: number, value: number): Writes | undefined {
    const number = this.#numbers.get(key, value)
    return number === MISSING ? undefined : this.#writes[number]
  }

  /** A value that nobody wrote is never selected. */
  #is(isSelected: Selection, key: number, value: number): boolean {
    const writes = this.#writesOf(key, value)
    return writes !== undefined && isSelected(writes)
  }

  /** Is the last element of this version of a list selected? */
  #isElement(isSelected: Selection, version: number): boolean {
    const { versions } = this.#history
    return versions.before(version) !== NONE && this.#is(isSelected, versions.key(version), versions.value(version))
  }

  #eachOperation(visit: (operation: number, outcome: number) => void): void {
    const history = this.#history
    for (let t = 0; t < history.length; t++) {
      for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
        this.#patience.spend()
        visit(i, history.outcomes.at(t))
      }
    }
  }

  #project(
    keepsOperation: (operation: number, outcome: number) => boolean,
    keepsElement: (version: number) => boolean
  ): Transactions {
    const history = this.#history
    const copy = history.only(Array.from({ length: history.length }, (_, t) => t))
    const copied = new Int32Array(history.versions.length).fill(NONE)
    const copyOfList = (key: number, version: number): number => {
      const missing: Array<number> = []
      let v = version
      for (; copied[v] === NONE && history.versions.before(v) !== NONE; v = history.versions.before(v)) missing.push(v)
      let list = copied[v] === NONE ? copy.versions.initial(key) : copied[v]!
      for (const next of missing.reverse()) {
        if (keepsElement(next)) list = copy.versions.next(list, history.versions.value(next))
        copied[next] = list
      }
      return list === copy.versions.initial(key) ? INITIAL : list
    }
    let length = 0
    for (let t = 0; t < history.length; t++) {
      copy.starts.set(t, length)
      for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
        this.#patience.spend()
        if (!keepsOperation(i, history.outcomes.at(t))) continue
        const [kind, key, value] = [copy.kinds.at(i), copy.keys.at(i), copy.values.at(i)]
        const isList = history.workload === "append" && kind === READ && value !== UNREAD && value !== INITIAL
        copy.kinds.set(length, kind)
        copy.keys.set(length, key)
        copy.values.set(length++, isList ? copyOfList(key, value) : value)
      }
    }
    for (const column of [copy.kinds, copy.keys, copy.values]) column.truncate(length)
    return copy
  }
}
