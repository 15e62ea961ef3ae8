/** The intended meaning of the constants of spec/proof/Logs.tla: real sequences of entries, and real majorities. */
import type { Operator } from "./operators.ts"
import {
  asNumber,
  asSequence,
  asSet,
  Atom,
  equal,
  EvaluationError,
  field,
  integers,
  setOfDistinct,
  SetValue,
  show,
  wrongType
} from "./values.ts"
import type { Value } from "./values.ts"

/** A whole log. Logs form a tree, in which equal logs are one object. */
export class WholeLog extends Atom {
  /** The last entry; in the empty log, the first configuration as an entry of term 0. */
  readonly last: Value
  readonly term: number
  /** The prefixes, by length. */
  readonly cuts: ReadonlyArray<WholeLog>
  /** The prefix that ends with the last configuration. */
  readonly conf: WholeLog
  readonly children: Array<WholeLog> = []

  constructor(parent: WholeLog | undefined, last: Value) {
    super()
    this.last = last
    this.term = asNumber(field(last, "term"))
    this.cuts = [...parent?.cuts ?? [], this]
    this.conf = parent === undefined || field(last, "type") === "configuration" ? this : parent.conf
  }

  text(): string {
    return show(this.cuts.slice(1).map(({ last }) => last))
  }
}

export const asLog = (v: Value): WholeLog => v instanceof WholeLog ? v : wrongType(v, "a log")

/** The logs of one cluster that have been built so far. They are the sample of the infinite set `Logs`. */
export class Universe {
  readonly ids: SetValue
  readonly empty: WholeLog
  readonly logs: Array<WholeLog>
  readonly groups: ReadonlyArray<SetValue>
  /** The samples of `Int` and `Nat` end just above this number. */
  #largest = 0

  /** `first`: the cluster's first configuration, as the specification has it. */
  constructor(ids: ReadonlyArray<string>, first: Value) {
    this.ids = setOfDistinct(ids)
    this.empty = new WholeLog(undefined, { term: 0, type: "configuration", value: first })
    this.logs = [this.empty]
    this.groups = integers(0, 2 ** ids.length - 1).map((bits) => setOfDistinct(ids.filter((_, n) => (bits >> n) & 1)))
  }

  /** The log `l`, then `entries`. */
  join(l: WholeLog, entries: ReadonlyArray<Value>): WholeLog {
    return entries.reduce<WholeLog>(
      (parent, entry) => parent.children.find(({ last }) => equal(last, entry)) ?? this.#add(parent, entry),
      l
    )
  }

  /** Extends the samples of `Int` and `Nat` to `n`. The terms and lengths of logs are included without it. */
  include(n: number): void {
    this.#largest = Math.max(this.#largest, n)
  }

  numbers(from: number): ReadonlyArray<number> {
    return integers(from, this.#largest + 1)
  }

  #add(parent: WholeLog, entry: Value): WholeLog {
    const l = new WholeLog(parent, entry)
    parent.children.push(l)
    this.logs.push(l)
    this.include(Math.max(l.term, lengthOf(l)))
    return l
  }
}

const lengthOf = (l: WholeLog): number => l.cuts.length - 1

const cut = (l: WholeLog, k: number): WholeLog => {
  const found = l.cuts[k]
  if (found === undefined) throw new EvaluationError(`a log of length ${lengthOf(l)} is cut at ${k}`)
  return found
}

const votersOf = (l: Value): ReadonlyArray<Value> => asSequence(field(field(asLog(l).conf.last, "value"), "voters"))

/** The constants, for an evaluator. `universe` is asked at each use, so one evaluator serves many executions. */
export const logConstants = (universe: () => Universe): Readonly<Record<string, Operator>> => {
  const sets = {
    Logs: new SetValue(() => universe().logs, (l) => l instanceof WholeLog),
    Groups: new SetValue(() => universe().groups, (q) => q instanceof SetValue),
    Int: new SetValue(() => universe().numbers(-1), (n) => typeof n === "number"),
    Nat: new SetValue(() => universe().numbers(0), (n) => typeof n === "number" && n >= 0)
  }
  return {
    "Ids": () => universe().ids,
    "Logs": () => sets.Logs,
    "Groups": () => sets.Groups,
    "Int": () => sets.Int,
    "Nat": () => sets.Nat,
    "Nil": () => null,
    "Majority": (q, g) => 2 * asSet(g).elements().filter(asSet(q).has).length > asSet(g).elements().length,
    "Empty": () => universe().empty,
    "\\preceq": (a, b) => asLog(b).cuts[lengthOf(asLog(a))] === a,
    "Length": (l) => lengthOf(asLog(l)),
    "Cut": (l, k) => cut(asLog(l), asNumber(k)),
    "Last": (l) => asLog(l).last,
    "TermOf": (l) => asLog(l).term,
    "Conf": (l) => asLog(l).conf,
    "Prior": (l) => (asLog(l).conf.cuts.at(-2) ?? universe().empty).conf,
    "Old": (l) => votersOf(l)[0]!,
    "New": (l) => votersOf(l).at(-1)!,
    "Join": (l, entries) => universe().join(asLog(l), asSequence(entries))
  }
}
