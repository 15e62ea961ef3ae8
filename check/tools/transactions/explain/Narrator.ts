// Claims in words. The narrator names transactions T1, T2, ... as it mentions them, and remembers the operations and
// list elements that it cited, so that abbreviations keep them.
import { labelsOf } from "../../linearizability/history/reportLabels.ts"
import { canonical } from "../../linearizability/history/Texts.ts"
import { differenceOf, operandOf, wholeLength } from "../../pages/ValueLabels.ts"
import type { Operand, ValueLabels } from "../../pages/ValueLabels.ts"
import { abbreviated } from "./anomalyText.ts"
import { firstDifference, operationsOf, ownWrites, valuesRead } from "./claims.ts"
import type { Claim, Ordered } from "./claims.ts"
import { ABORTED, INITIAL, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** The room for a key or a value in the three labels of an operation. A phone has room for little more than a number. */
export const LABEL_LENGTHS: ReadonlyArray<number> = [wholeLength, 24, 6]

/** The operations of a transaction. */
export interface Operations {
  /** With whole keys and values. */
  readonly operations: ReadonlyArray<string>
  /** Three labels for each operation, from the longest to the shortest. Sentences have the numbers of the first. */
  readonly labels: ReadonlyArray<ReadonlyArray<string>>
  /** The positions in `operations` that a reason mentions. */
  readonly cited: ReadonlyArray<number>
}

export class Narrator {
  readonly history: Transactions
  readonly #restated: (claim: Claim) => Claim
  readonly #labels: ValueLabels
  readonly #names = new Map<number, string>()
  /** The cited operations; for a read, the positions of the cited elements. */
  readonly #cited = new Map<number, Set<number>>()
  readonly #orders: Array<string> = []

  /** `restated` puts a claim in terms of `history`, which may be a projection of `recorded`. */
  constructor(
    history: Transactions,
    restated: (claim: Claim) => Claim = (claim) => claim,
    recorded: Transactions = history
  ) {
    this.#restated = restated
    this.#labels = labelsOf(recorded)
    this.history = history
  }

  /** The transactions that were named, in that order. */
  get transactions(): ReadonlyArray<number> {
    return [...this.#names.keys()]
  }

  /** The reasons for the orders of writes that sentences have stated. */
  get orders(): ReadonlyArray<string> {
    return [...new Set(this.#orders)]
  }

  name(transaction: number): string {
    return this.#names.getOrInsertComputed(transaction, () => `T${this.#names.size + 1}`)
  }

  operations(transaction: number): Operations {
    const { kinds, values, workload } = this.history
    const all = operationsOf(this.history, transaction)
    const text = (i: number, length: number): string =>
      kinds.at(i) === READ
        ? `r ${this.#key(i, length)} ${this.#result(i, length)}`
        : `${workload === "append" ? "append" : "w"} ${this.#key(i, length)} ${this.#value(values.at(i), length)}`
    const byLength = LABEL_LENGTHS.map((length) => all.map((i) => text(i, length)))
    return {
      operations: all.map((i) => text(i, Infinity)),
      labels: all.map((_, n) => byLength.map((labels) => labels[n]!)),
      cited: all.flatMap((i, n) => (this.#cited.has(i) ? [n] : []))
    }
  }

  /** The key that a claim is about. */
  keyOf(given: Claim): string | undefined {
    const claim = this.#restated(given)
    if (claim.is === "ended") return undefined
    return this.history.keyName(this.history.keys.at("first" in claim ? claim.first : claim.read))
  }

  /** The two operations that a dependency joins, as positions in their transactions. */
  joinedBy(given: Claim): readonly [from: number, to: number] | undefined {
    const claim = this.#restated(given)
    const at = (operation: number) => operation - this.history.starts.at(this.history.ownerOf(operation))
    if ("first" in claim) return [at(claim.first), at(claim.second)]
    if (!("write" in claim)) return undefined
    return claim.is === "observed" ? [at(claim.write), at(claim.read)] : [at(claim.read), at(claim.write)]
  }

  tell(given: Claim): string {
    const claim = this.#restated(given)
    return this.#sentence(claim) + this.#difference(claim)
  }

  /** Compares the two values that a claim contrasts, if it has such a pair. */
  #difference(claim: Claim): string {
    const history = this.history
    const operand = (value: number | undefined, role: string): Operand | undefined =>
      value === undefined || value === INITIAL
        ? undefined
        : operandOf(canonical(history.valueOf(value)), role, (text, length) => this.#labels.of(text, length))
    const compare = (a: Operand | undefined, b: Operand | undefined): string => a && b ? differenceOf(a, [b]) : ""
    const written = (write: number, role: string) => operand(history.values.at(write), role)
    const writes = (first: number, second: number) =>
      compare(written(first, "the earlier value"), written(second, "the later value"))
    const readAndWrite = (read: number, write: number) =>
      compare(operand(valuesRead(history, read).at(-1), "the value read"), written(write, "the value written"))
    const reads = (first: number, second: number) => {
      const [a, b] = [valuesRead(history, first), valuesRead(history, second)]
      const at = firstDifference(a, b)
      return compare(operand(a[at], "the first read"), operand(b[at], "the second read"))
    }

    switch (claim.is) {
      case "overwritten":
      case "outdated":
        return readAndWrite(claim.read, claim.write)
      case "updated":
        return readAndWrite(claim.read, claim.second)
      case "superseded":
        return readAndWrite(claim.read, claim.first)
      case "listed":
      case "ordered":
        return writes(claim.first, claim.second)
      case "intermediate":
      case "reordered":
        return writes(claim.write, claim.later)
      case "diverged":
        return reads(claim.read, claim.other)
      case "inconsistent":
        return history.kinds.at(claim.other) === WRITE
          ? readAndWrite(claim.read, claim.other)
          : reads(claim.other, claim.read)
      case "unaware":
        return this.#difference(claim.miss)
      default:
        return ""
    }
  }

  #sentence(claim: Claim): string {
    const history = this.history
    const isList = history.workload === "append"
    const wrote = isList ? "appended" : "wrote"
    const by = (operation: number) => this.#owner(operation)
    const value = (write: number) => this.#written(write)
    const the = (write: number) => `the ${value(write)} that ${by(write)} ${wrote}`
    /** A list keeps the first two occurrences of each value that the sentence is about. */
    const saw = (read: number, ...about: ReadonlyArray<number>) => {
      const seen = valuesRead(history, read)
      return this.#read(read, about.flatMap((v) => [seen.indexOf(v), seen.indexOf(v, seen.indexOf(v) + 1)]))
    }
    const sawOf = (read: number, ...writes: ReadonlyArray<number>) =>
      saw(read, ...writes.map((i) => history.values.at(i)))
    const has = (read: number, write: number) => valuesRead(history, read).includes(history.values.at(write))

    switch (claim.is) {
      case "ended": {
        const [from, to] = [this.name(claim.from), this.name(claim.to)]
        return history.processes.at(claim.from) === history.processes.at(claim.to)
          ? `process ${history.processOf(claim.from)} had ended ${from} before it began ${to}`
          : `${from} had ended before ${to} began`
      }
      case "observed":
        return `${sawOf(claim.read, claim.write)}, and ${by(claim.write)} ${wrote} the ${value(claim.write)}`
      case "missed":
        return `${saw(claim.read)}, ${isList ? "" : "the initial value, "}without ${the(claim.write)}`
      case "overwritten":
        this.#cite(claim.base)
        return `${saw(claim.read)}, which ${by(claim.write)} also read and then overwrote with ${value(claim.write)}`
      case "outdated":
        return `${saw(claim.read)}, which ${by(claim.order.first)} wrote, and not ${the(claim.write)} `
          + `later${this.#why(claim.order)}`
      case "listed":
        return `${sawOf(claim.read, claim.first, claim.second)}, with ${the(claim.first)} `
          + `${has(claim.read, claim.second) ? "before" : "but without"} ${the(claim.second)}`
      case "updated":
        return `${saw(claim.read)}, which ${by(claim.first)} wrote, and then overwrote it with ${value(claim.second)}`
      case "unaware":
        return `${by(claim.first)} and ${by(claim.second)} both ${isList ? "appended to" : "wrote"} `
          + `${this.#object(claim.first)}, and ${by(claim.first)} did not see ${by(claim.second)}: `
          + this.#sentence(claim.miss)
      case "ordered":
        return `${by(claim.first)} ${wrote} ${value(claim.first)} to ${this.#object(claim.first)}, `
          + `and ${by(claim.second)} ${wrote} ${value(claim.second)} later${this.#why(claim)}`
      case "superseded":
        return `${by(claim.read)} must see ${by(claim.first)}, since ${
          claim.path.map((step) => this.#sentence(step)).join("; ")
        }; `
          + `yet ${saw(claim.read)}, which ${by(claim.second)} wrote, and not ${the(claim.first)}`
      case "unwritten":
        return `${saw(claim.read, claim.value)}, but no transaction ${wrote} ${this.#value(claim.value)} to `
          + this.#object(claim.read)
      case "aborted":
        return `${sawOf(claim.read, claim.write)}, but ${by(claim.write)}, which ${wrote} `
          + `${value(claim.write)}, was aborted`
      case "duplicate":
        return `${sawOf(claim.read, claim.write)}, with ${value(claim.write)} more than once, but `
          + `${by(claim.write)} appended it once`
      case "future":
        return `${sawOf(claim.read, claim.write)} before it ${wrote} ${value(claim.write)} itself`
      case "committed":
        return `${by(claim.write)} has an unknown outcome, but counts as committed: `
          + this.#sentence({ ...claim, is: "observed" })
      case "lost":
        return `${by(claim.write)}'s append of ${value(claim.write)} to ${this.#object(claim.write)} looks lost: `
          + `it was acknowledged before ${by(claim.read)} began, and no read contains it`
      case "intermediate":
        return `${sawOf(claim.read, claim.write)}, an intermediate state of ${by(claim.write)}, which ${wrote} `
          + `${value(claim.write)} and then ${value(claim.later)}`
      case "reordered":
        return `${sawOf(claim.read, claim.write, claim.later)}, with ${value(claim.later)} `
          + `${has(claim.read, claim.write) ? "before" : "but without"} ${value(claim.write)}, `
          + `although ${by(claim.write)} appended ${value(claim.write)} and then ${value(claim.later)}`
      case "diverged": {
        const at = firstDifference(valuesRead(history, claim.read), valuesRead(history, claim.other))
        return `${this.#read(claim.read, [at])}, and ${this.#read(claim.other, [at])}: the lists differ at `
          + `element ${at + 1}`
      }
      case "inconsistent": {
        const { other, read } = claim
        if (history.kinds.at(other) !== WRITE) return this.#reread(other, read)
        if (isList && !has(read, other)) return `${saw(read)}, without the ${value(other)} that it had appended itself`
        return `${sawOf(read, other)}, although its own last write before that read was ${value(other)}`
      }
      case "sameBase":
        this.#cite(claim.other)
        return `${saw(claim.read)}, and so did ${by(claim.other)}; both then ${isList ? "appended to" : "wrote"} `
          + this.#object(claim.read)
    }
  }

  /** The reason for an order of writes becomes a sentence of its own. */
  #why({ first, path, read, second }: Ordered): string {
    if (path.length === 0) return ` (if ${this.#written(first)} was written before ${this.#written(second)})`
    const order = `${this.#written(first)} was written to ${this.#object(first)} before ${this.#written(second)}`
    // An order is listed before the orders that its reason mentions.
    const place = this.#orders.length
    const reasons = path.map((step) => this.#sentence(step))
    if (read !== undefined) reasons.push(`then ${this.#read(read, [])}`)
    this.#orders.splice(place, 0, `${order}, because ${reasons.join("; ")}`)
    return ""
  }

  /** Two reads of one transaction that its own writes do not reconcile. */
  #reread(first: number, second: number): string {
    const history = this.history
    const at = firstDifference(valuesRead(history, first), valuesRead(history, second))
    const between = ownWrites(history, second).filter((i) => first < i && i < second).map((i) => this.#written(i))
    const own = abbreviated(between, []).join(", ")
    this.#cite(second, [at])
    return `${this.#read(first, [at])} and then as ${this.#result(second)}, and in between it `
      + (own === "" ? `did not write ${this.#object(first)}` : `appended only ${own}`)
  }

  #read(read: number, positions: ReadonlyArray<number>): string {
    this.#cite(read, positions)
    return `${this.#owner(read)} read ${this.#object(read)} as ${this.#result(read)}`
  }

  #cite(operation: number, positions: ReadonlyArray<number> = []) {
    this.#cited.set(operation, new Set([...this.#cited.get(operation) ?? [], ...positions.filter((n) => n >= 0)]))
  }

  #owner(operation: number): string {
    this.#cite(operation)
    return this.name(this.history.ownerOf(operation))
  }

  /** A key within a sentence, where a bare number would look like a value. */
  #object(operation: number): string {
    return this.#key(operation).replace(/^(?=-?\d)/, "key ")
  }

  #key(operation: number, length?: number): string {
    return this.#labels.of(this.history.keyText(this.history.keys.at(operation)), length)
  }

  #written(write: number): string {
    this.#cite(write)
    return this.#value(this.history.values.at(write))
  }

  #value(value: number, length?: number): string {
    return value === INITIAL ? "nil" : this.#labels.of(canonical(this.history.valueOf(value)), length)
  }

  #result(read: number, length: number = wholeLength): string {
    const history = this.history
    if (history.values.at(read) === UNREAD || history.outcomes.at(history.ownerOf(read)) === ABORTED) return "?"
    const values = valuesRead(history, read)
    if (history.workload !== "append") return this.#value(values[0]!, length)
    const whole = `[${values.map((value) => this.#value(value, Infinity)).join(" ")}]`
    if (length !== wholeLength) return this.#labels.of(whole, length)
    const shown = abbreviated(values.map(String), this.#cited.get(read) ?? [])
    const list = `[${shown.map((value) => value === "…" ? value : this.#value(Number(value), length)).join(" ")}]`
    // Two abbreviated lists may differ only in their gaps.
    return shown.length === values.length ? list : `${this.#labels.of(whole, 0)} ${list}`
  }
}
