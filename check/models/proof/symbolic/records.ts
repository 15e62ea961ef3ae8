/** Records and EXCEPT. Log entries and configurations are records that the solver knows as datatypes. */
import { and, builtIn, eq, FALSE, ite, not, number, or, some, valueOf } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { sequence } from "./collections.ts"
import { apply } from "./functions.ts"
import { merge } from "./merge.ts"
import { asGroup, asSet } from "./sets.ts"
import {
  asEntryValue,
  asFunction,
  asNumber,
  asRecord,
  asSequence,
  asTerm,
  checkArity,
  isEither,
  isRecord,
  isTerm,
  kindOf,
  mapFields,
  once,
  shapeOf
} from "./Value.ts"
import type { Rec, Value } from "./Value.ts"

const isOneOrTwo = (t: Term): boolean =>
  t.op === "ite" ? t.args.slice(1).every(isOneOrTwo) : valueOf(t) === 1 || valueOf(t) === 2

/** A configuration with one group of voters has that group both as `first` and as `second`. */
const configuration = (groups: Value, learners: Value): Term => {
  const { at, length } = asSequence(groups)
  if (!isOneOrTwo(length)) refuse("a configuration must have one or two groups of voters")
  const joint = eq(length, number(2))
  const lists = [at(number(1)), at(length), learners]
  const whole = builtIn("configuration", [joint, ...lists.map(asGroup)], "Value")
  // Of a configuration with a server twice in a list, nothing is known.
  const repeats = or(...lists.map((list) => asSet(list).repeats ?? FALSE))
  return repeats === FALSE ? whole : ite(repeats, some("twice", "Value", [whole, repeats]), whole)
}

export const record = (fields: Rec["fields"]): Value => {
  const get = (name: string): Value => fields[name]!()
  switch (shapeOf(fields)) {
    case "term,type,value":
      return builtIn("entry", [asNumber(get("term")), asTerm(get("type"), "Word"), asEntryValue(get("value"))], "Entry")
    case "learners,voters":
      return configuration(get("voters"), get("learners"))
    default:
      return mapFields(fields, (field) => field())
  }
}

/** The argument at position `n` of a datatype's constructor. */
const select = (selector: string, n: number, sort: string, t: Term): Term => {
  if (t.op === "entry" || t.op === "configuration") return t.args[n]!
  if (t.op !== "ite") return builtIn(selector, [t], sort)
  return ite(t.args[0]!, select(selector, n, sort, t.args[1]!), select(selector, n, sort, t.args[2]!))
}

const votersOf = (t: Term): Value => {
  const joint = select("joint", 0, "Bool", t)
  const group = (n: Term): Term =>
    ite(and(joint, not(eq(n, number(1)))), select("second", 2, "Group", t), select("first", 1, "Group", t))
  return sequence(ite(joint, number(2), number(1)), group, { most: 2 })
}

const datatypeFields = new Map<string, (t: Term) => Value>([
  ["Entry.term", (t) => select("e.term", 0, "Int", t)],
  ["Entry.type", (t) => select("e.type", 1, "Word", t)],
  ["Entry.value", (t) => select("e.value", 2, "Value", t)],
  ["Value.voters", votersOf],
  ["Value.learners", (t) => select("learners", 3, "Group", t)]
])

export const field = (v: Value, name: string): Value => {
  if (isEither(v)) return merge(v.c, field(v.a, name), field(v.b, name))
  if (isRecord(v) && Object.hasOwn(v.fields, name)) return v.fields[name]!()
  const selected = isTerm(v) ? datatypeFields.get(`${v.sort}.${name}`)?.(v) : undefined
  return selected ?? refuse(`${kindOf(v)} has no field ${name}`)
}

/** `[v EXCEPT !path = value(@)]`. A step of the path is a field's name or a function's arguments. */
export const except = (
  v: Value,
  [step, ...rest]: ReadonlyArray<string | readonly Term[]>,
  value: (old: () => Value) => Value
): Value => {
  const replaced = (old: () => Value): Value => rest.length === 0 ? value(old) : except(old(), rest, value)
  if (step === undefined) return value(() => v)
  if (typeof step === "string") {
    const { fields } = asRecord(v)
    if (!Object.hasOwn(fields, step)) refuse(`a record has no field ${step}`)
    return { kind: "record", fields: { ...fields, [step]: once(() => replaced(fields[step]!)) } }
  }
  const f = asFunction(v)
  checkArity(f.domain.length, step)
  const changed = once(() => replaced(() => apply(f, step)))
  const at = (...args: Term[]): Value => merge(and(...args.map((x, n) => eq(x, step[n]!))), changed(), f.at(...args))
  return { ...f, unknown: false, at }
}
