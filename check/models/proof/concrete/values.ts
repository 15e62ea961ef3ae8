/** The values of TLA+ in JavaScript: their equality, and their text. `null` is `Nil`, and a sequence is an array. */

export type Value =
  | null
  | boolean
  | number
  | string
  | ReadonlyArray<Value>
  | RecordValue
  | SetValue
  | FunctionValue
  | Atom

export interface RecordValue {
  readonly [field: string]: Value
}

/** An expression has no value: an index is out of range, a field is missing, or an operand has the wrong type. */
export class EvaluationError extends Error {}

/** An opaque value, which equals only itself. */
export abstract class Atom {
  abstract text(): string
}

/**
 * A set. `has` is exact. `elements` lists each element once; for an infinite set it lists a finite sample, so a
 * quantifier over that set is tested and not decided.
 */
export class SetValue {
  readonly elements: () => ReadonlyArray<Value>
  readonly has: (x: Value) => boolean

  constructor(elements: () => ReadonlyArray<Value>, has: (x: Value) => boolean) {
    this.elements = elements
    this.has = has
  }
}

const contains = (items: ReadonlyArray<Value>, x: Value): boolean =>
  typeof x === "object" ? items.some((y) => equal(x, y)) : items.includes(x)

/** The set of `items`, of which no two are equal. */
export const setOfDistinct = (items: ReadonlyArray<Value>): SetValue =>
  new SetValue(() => items, (x) => contains(items, x))

export const setOf = (items: ReadonlyArray<Value>): SetValue => {
  const distinct: Array<Value> = []
  for (const x of items) if (!contains(distinct, x)) distinct.push(x)
  return setOfDistinct(distinct)
}

export const integers = (from: number, to: number): Array<number> => {
  const all: Array<number> = []
  for (let k = from; k <= to; k++) all.push(k)
  return all
}

export const range = (from: number, to: number): SetValue =>
  new SetValue(() => integers(from, to), (k) => typeof k === "number" && from <= k && k <= to)

type Arguments = ReadonlyArray<Value>

/** The results of a function by its first argument, then by its second, and so on. */
class Results {
  value: Value | undefined = undefined
  #byNumber: Array<Results | undefined> | undefined = undefined
  #byOther: Map<Value, Results> | undefined = undefined

  /** `undefined`: equal arguments of this type need not be identical, so they are not cached. */
  for(x: Value): Results | undefined {
    if (typeof x === "number" && x >= -1) return (this.#byNumber ??= [])[x + 1] ??= new Results()
    let next = this.#byOther?.get(x)
    if (next === undefined && (typeof x !== "object" || x instanceof Atom)) {
      ;(this.#byOther ??= new Map()).set(x, next = new Results())
    }
    return next
  }
}

/**
 * A function with one domain for each argument. Its rule is evaluated on demand, so the domains may be infinite.
 * Results are cached, since the abstract state defines each function by its predecessor, in a long chain.
 */
export class FunctionValue {
  readonly domains: ReadonlyArray<SetValue>
  readonly #rule: (args: Arguments) => Value
  #results = new Results()
  /** The changes made by `EXCEPT`, which precede the rule. */
  #changes: ReadonlyArray<readonly [Arguments, Value]> = []

  constructor(domains: ReadonlyArray<SetValue>, rule: (args: Arguments) => Value) {
    this.domains = domains
    this.#rule = rule
  }

  at(args: Arguments): Value {
    const changes = this.#changes
    for (let n = 0; n < changes.length; n++) if (equalItems(changes[n]![0], args)) return changes[n]![1]
    let results: Results | undefined = this.#results
    for (let n = 0; n < args.length; n++) results = results?.for(args[n]!)
    return results === undefined ? this.#compute(args) : results.value ??= this.#compute(args)
  }

  #compute(args: Arguments): Value {
    const { domains } = this
    if (args.length === domains.length && domains.every((domain, n) => domain.has(args[n]!))) return this.#rule(args)
    throw new EvaluationError(`a function is applied to ${args.map(show).join(", ")}, outside its domain`)
  }

  /** The function with another value at a point of its domain. */
  with(args: Arguments, value: Value): FunctionValue {
    const changed = new FunctionValue(this.domains, this.#rule)
    changed.#results = this.#results
    changed.#changes = [[args, value], ...this.#changes.filter(([point]) => !equalItems(point, args))]
    return changed
  }

  /** All lists of arguments. */
  points(): ReadonlyArray<Arguments> {
    return this.domains.reduce<ReadonlyArray<Arguments>>(
      (points, domain) => points.flatMap((point) => domain.elements().map((x) => [...point, x])),
      [[]]
    )
  }
}

/** A JavaScript object as a function of its keys. */
export const tableOf = (rows: Readonly<Record<string, Value>>): FunctionValue =>
  new FunctionValue([setOfDistinct(Object.keys(rows))], ([key]) => rows[key as string]!)

export const isSequence = (v: Value): v is ReadonlyArray<Value> => Array.isArray(v)

export const isRecord = (v: Value): v is RecordValue =>
  typeof v === "object" && v !== null && Object.getPrototypeOf(v) === Object.prototype

/** A sequence is a function on `1 .. n`. */
export const asFunction = (v: Value): FunctionValue => {
  if (v instanceof FunctionValue) return v
  if (isSequence(v)) return new FunctionValue([range(1, v.length)], ([k]) => v[(k as number) - 1]!)
  return isRecord(v) ? tableOf(v) : wrongType(v, "a function")
}

export const asSequence = (v: Value): ReadonlyArray<Value> =>
  isSequence(v)
    ? v
    : v instanceof FunctionValue
    ? integers(1, v.points().length).map((k) => v.at([k]))
    : wrongType(v, "a sequence")

export const asSet = (v: Value): SetValue => v instanceof SetValue ? v : wrongType(v, "a set")

export const asNumber = (v: Value): number => typeof v === "number" ? v : wrongType(v, "a number")

export const asBoolean = (v: Value): boolean => typeof v === "boolean" ? v : wrongType(v, "a Boolean")

/** The field of a record. */
export const field = (v: Value, name: string): Value =>
  isRecord(v) && Object.hasOwn(v, name) ? v[name]! : wrongType(v, `a record with the field ${name}`)

export const wrongType = (v: Value, expected: string): never => {
  throw new EvaluationError(`expected ${expected}, found ${shortened(show(v))}`)
}

const equalItems = (a: Arguments, b: Arguments): boolean => {
  if (a.length !== b.length) return false
  for (let n = 0; n < a.length; n++) if (!equal(a[n]!, b[n]!)) return false
  return true
}

const isSubset = (a: SetValue, b: SetValue): boolean => a.elements().every(b.has)

export const equal = (a: Value, b: Value): boolean =>
  a === b || (typeof a === "object" && typeof b === "object" && a !== null && b !== null && equalObjects(a, b))

const equalObjects = (a: Value, b: Value): boolean => {
  if (a instanceof Atom || b instanceof Atom) return false
  if (a instanceof SetValue) return b instanceof SetValue && isSubset(a, b) && isSubset(b, a)
  if (b instanceof SetValue) return false
  if (isSequence(a) && isSequence(b)) return equalItems(a, b)
  if (isRecord(a) && isRecord(b)) {
    for (const name in a) if (b[name] === undefined || !equal(a[name]!, b[name])) return false
    return Object.keys(a).length === Object.keys(b).length
  }
  const f = asFunction(a)
  const g = asFunction(b)
  return equalItems(f.domains, g.domains) && f.points().every((point) => equal(f.at(point), g.at(point)))
}

/** A sequence of more elements is shown by its ends. */
const longestShown = 4

const shortened = (text: string): string => text.length > 200 ? `${text.slice(0, 200)}…` : text

/** The value in the notation of TLA+, for people: long sequences are abridged. */
export const show = (v: Value): string => {
  if (v === null) return "Nil"
  if (typeof v === "boolean") return v ? "TRUE" : "FALSE"
  if (typeof v !== "object") return JSON.stringify(v)
  if (v instanceof Atom) return v.text()
  if (v instanceof SetValue) return `{${v.elements().map(show).join(", ")}}`
  if (v instanceof FunctionValue) {
    return `(${v.points().map((point) => `${point.map(show).join(", ")} :> ${show(v.at(point))}`).join(" @@ ")})`
  }
  if (!isSequence(v)) return `[${Object.entries(v).map(([name, x]) => `${name} |-> ${show(x)}`).join(", ")}]`
  if (v.length <= longestShown) return `<<${v.map(show).join(", ")}>>`
  return `<<${show(v[0]!)}, … ${v.length - 2} more …, ${show(v.at(-1)!)}>>`
}
