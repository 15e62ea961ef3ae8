/** The built-in operators of TLA+ and of its standard modules, and the functions that compiled expressions call. */
import { located } from "./faults.ts"
import {
  asBoolean,
  asFunction,
  asNumber,
  asSequence,
  asSet,
  equal,
  EvaluationError,
  FunctionValue,
  isRecord,
  isSequence,
  range,
  setOf,
  setOfDistinct,
  SetValue,
  show,
  wrongType
} from "./values.ts"
import type { Value } from "./values.ts"

export type Operator = (...args: Array<Value>) => Value

const filter = (set: Value, holds: (x: Value) => Value): SetValue => {
  const { elements, has } = asSet(set)
  return new SetValue(() => elements().filter((x) => asBoolean(holds(x))), (x) => has(x) && asBoolean(holds(x)))
}

const without = (set: Value, removed: SetValue): SetValue => filter(set, (x) => !removed.has(x))

const union = (sets: ReadonlyArray<Value>): SetValue => setOf(sets.flatMap((set) => asSet(set).elements()))

const subsets = (set: SetValue): SetValue =>
  new SetValue(
    () =>
      set.elements()
        .reduce<Array<Array<Value>>>((all, x) => all.flatMap((some) => [some, [...some, x]]), [[]])
        .map(setOfDistinct),
    (x) => x instanceof SetValue && x.elements().every(set.has)
  )

const element = (sequence: ReadonlyArray<Value>, k: Value): Value => {
  const found = sequence[asNumber(k) - 1]
  if (found !== undefined) return found
  throw new EvaluationError(`a sequence of length ${sequence.length} has no element ${show(k)}`)
}

const apply = (f: Value, args: ReadonlyArray<Value>): Value =>
  f instanceof FunctionValue
    ? f.at(args)
    : isSequence(f) && args.length === 1
    ? element(f, args[0]!)
    : asFunction(f).at(args)

const subSequence = (sequence: ReadonlyArray<Value>, from: number, to: number): Value => {
  if (from > to) return []
  element(sequence, from)
  element(sequence, to)
  return sequence.slice(from - 1, to)
}

const divisor = (v: Value): number => asNumber(v) > 0 ? asNumber(v) : wrongType(v, "a positive divisor")

const quotient = (a: Value, b: Value): number => Math.floor(asNumber(a) / divisor(b))

/** `a @@ b`. A function of strings becomes a record, so that its fields can be selected. */
const merged = (a: Value, b: Value): Value => {
  const [f, g] = [asFunction(a), asFunction(b)]
  const domain = union([...f.domains, ...g.domains])
  const at = (x: Value): Value => (f.domains[0]!.has(x) ? f : g).at([x])
  const keys = domain.elements()
  return keys.length > 0 && keys.every((key) => typeof key === "string")
    ? Object.fromEntries(keys.map((key) => [key, at(key)]))
    : functionOf([domain], at)
}

export const builtIns: Readonly<Record<string, Operator>> = {
  "TRUE": () => true,
  "FALSE": () => false,
  "BOOLEAN": () => setOfDistinct([false, true]),
  "~": (a) => !asBoolean(a),
  "<=>": (a, b) => asBoolean(a) === asBoolean(b),
  "=": equal,
  "#": (a, b) => !equal(a, b),
  "<": (a, b) => asNumber(a) < asNumber(b),
  ">": (a, b) => asNumber(a) > asNumber(b),
  "<=": (a, b) => asNumber(a) <= asNumber(b),
  ">=": (a, b) => asNumber(a) >= asNumber(b),
  "+": (a, b) => asNumber(a) + asNumber(b),
  "-": (a, b) => asNumber(a) - asNumber(b),
  "-.": (a) => 0 - asNumber(a),
  "*": (a, b) => asNumber(a) * asNumber(b),
  "\\div": quotient,
  "%": (a, b) => asNumber(a) - asNumber(b) * quotient(a, b),
  "ToString": (n) => String(asNumber(n)),
  "..": (a, b) => range(asNumber(a), asNumber(b)),
  "\\in": (x, set) => asSet(set).has(x),
  "\\notin": (x, set) => !asSet(set).has(x),
  "\\subseteq": (a, b) => asSet(a).elements().every(asSet(b).has),
  "\\cup": (a, b) => union([a, b]),
  "\\cap": (a, b) => filter(a, asSet(b).has),
  "\\": (a, b) => without(a, asSet(b)),
  "\\X": (a, b) => setOfDistinct(asSet(a).elements().flatMap((x) => asSet(b).elements().map((y) => [x, y]))),
  "UNION": (sets) => union(asSet(sets).elements()),
  "SUBSET": (set) => subsets(asSet(set)),
  "Cardinality": (set) => asSet(set).elements().length,
  "DOMAIN": (f) => {
    const { domains } = asFunction(f)
    return domains.length === 1 ? domains[0]! : setOfDistinct(asFunction(f).points())
  },
  ":>": (x, value) => functionOf([setOfDistinct([x])], () => value),
  "@@": merged,
  "Head": (sequence) => element(asSequence(sequence), 1),
  "Tail": (sequence) =>
    asSequence(sequence).length > 0 ? asSequence(sequence).slice(1) : wrongType(sequence, "a nonempty sequence"),
  "SelectSeq": (sequence, test) => asSequence(sequence).filter((x) => asBoolean((test as unknown as Operator)(x))),
  "Len": (sequence) => asSequence(sequence).length,
  "SubSeq": (sequence, from, to) => subSequence(asSequence(sequence), asNumber(from), asNumber(to)),
  "Append": (sequence, x) => [...asSequence(sequence), x],
  "\\o": (a, b) => typeof a === "string" && typeof b === "string" ? a + b : [...asSequence(a), ...asSequence(b)],
  "no case applies": () => {
    throw new EvaluationError("no arm of a CASE applies")
  }
}

/** A field's name, or the arguments of a function. */
type PathStep = string | ReadonlyArray<Value>

const except = (v: Value, [step, ...rest]: ReadonlyArray<PathStep>, change: (old: Value) => Value): Value => {
  if (step === undefined) return change(v)
  if (typeof step === "string") {
    return isRecord(v) && Object.hasOwn(v, step)
      ? { ...v, [step]: except(v[step]!, rest, change) }
      : wrongType(v, `a record with the field ${step}`)
  }
  const changed = except(apply(v, step), rest, change)
  return isSequence(v) ? v.with(asNumber(step[0]!) - 1, changed) : asFunction(v).with(step, changed)
}

/** `[x \in S |-> e]` */
const functionOf = (domains: ReadonlyArray<Value>, rule: Operator): FunctionValue =>
  new FunctionValue(domains.map(asSet), (args) => rule(...args))

/** A `LET` definition without parameters is evaluated when it is first used. */
const once = (compute: () => Value): () => Value => {
  let value: Value | undefined
  return () => value ??= compute()
}

const choose = (set: Value, holds: (x: Value) => Value): Value => {
  const found = asSet(set).elements().find((x) => asBoolean(holds(x)))
  if (found === undefined) throw new EvaluationError("CHOOSE finds no element")
  return found
}

/** `{e : x \in S}` */
const image = (sets: ReadonlyArray<Value>, rule: Operator): SetValue =>
  setOf(functionOf(sets, rule).points().map((point) => rule(...point)))

const present = (value: Value | undefined, name: string): Value => {
  if (value === undefined) throw new EvaluationError(`a value has no field ${name}`)
  return value
}

export const runtime = {
  apply,
  asBoolean,
  choose,
  elements: (set: Value): ReadonlyArray<Value> => asSet(set).elements(),
  except,
  filter,
  functionOf,
  image,
  located,
  once,
  present,
  setOf
}
