/** The built-in operators of TLA+ and of its standard modules that the translator knows, and `Max` and `Min`. */
import { and, eq, FALSE, le, minus, not, number, or, plus, sum, TRUE, valueOf } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import type { Modules } from "../tla/index.ts"
import { sequence, setBy, setOf } from "./collections.ts"
import { equal } from "./equal.ts"
import { apply, concat, subSeq, tuple } from "./functions.ts"
import { selected } from "./selections.ts"
import { asArgument, asSet, exists, extreme, filter, range, setWhere, union } from "./sets.ts"
import { asFormula, asFunction, asNumber, asSequence, checkArity, provided } from "./Value.ts"
import type { Operator, Scope, Sets, Value } from "./Value.ts"

/** An operator that evaluates all its arguments. Their number is the number of parameters of `f`. */
const strict = (f: (...args: Value[]) => Value): Operator => (...args) => {
  checkArity(f.length, args)
  return f(...args.map((arg) => arg()))
}

const onNumbers = (f: (a: Term, b: Term) => Value): Operator => strict((a, b) => f(asNumber(a), asNumber(b)))
const onSets = (f: (a: Sets, b: Sets) => Value): Operator => strict((a, b) => f(asSet(a), asSet(b)))

/** The second operand is evaluated only if the first does not decide the result. */
const shortCircuit = (connective: typeof and, decisive: Term): Operator => (a, b) => {
  const first = asFormula(a())
  return first === decisive ? first : connective(first, asFormula(b()))
}

const product = (a: Term, b: Term): Term => {
  const [factor, term] = valueOf(a) === undefined ? [valueOf(b), a] : [valueOf(a), b]
  return sum([[factor ?? refuse("a product needs a constant factor"), term]])
}

const unionOfAll = (sets: Sets): Sets =>
  setBy(
    (holds) => sets.all((set) => asSet(set).all(holds)),
    { has: (x) => exists(sets, (set) => asSet(set).has(x)), infinite: true }
  )

const domainOf = (f: Value): Sets => {
  const { domain } = asFunction(f)
  return domain.length === 1 ? domain[0]! : refuse("DOMAIN of a function of several arguments is not translated")
}

/** The tail of the empty sequence is unconstrained. */
const tail = (s: Value): Value => {
  const { length } = asSequence(s)
  return apply(sequence(length, () => subSeq(s, number(2), length)), [number(1)])
}

export const standard: Scope = {
  TRUE: strict(() => TRUE),
  FALSE: strict(() => FALSE),
  BOOLEAN: strict(() => setOf([TRUE, FALSE])),
  "~": strict((a) => not(asFormula(a))),
  "/\\": shortCircuit(and, FALSE),
  "\\/": shortCircuit(or, TRUE),
  "=>": (a, b) => provided(asFormula(a()), () => asFormula(b())),
  "<=>": strict((a, b) => eq(asFormula(a), asFormula(b))),
  "=": strict(equal),
  "#": strict((a, b) => not(equal(a, b))),
  "no case applies": () => refuse("a CASE needs OTHER, unless one of its guards is known to be true"),

  Int: strict(() => setWhere("Int", () => TRUE, { infinite: true })),
  Nat: strict(() => setWhere("Int", (n) => le(number(0), n), { infinite: true })),
  "<=": onNumbers(le),
  ">=": onNumbers((a, b) => le(b, a)),
  "<": onNumbers((a, b) => not(le(b, a))),
  ">": onNumbers((a, b) => not(le(a, b))),
  "+": onNumbers(plus),
  "-": onNumbers(minus),
  "-.": strict((a) => minus(number(0), asNumber(a))),
  "*": onNumbers(product),
  "..": onNumbers(range),

  "\\in": strict((x, set) => asSet(set).has(x)),
  "\\notin": strict((x, set) => not(asSet(set).has(x))),
  "\\subseteq": onSets((a, b) => a.all(b.has)),
  "\\cup": onSets(union),
  "\\cap": onSets((a, b) => filter(a, b.has)),
  "\\": onSets((a, b) => filter(a, (x) => not(b.has(x)))),
  UNION: strict((sets) => unionOfAll(asSet(sets))),
  Max: strict((set) => extreme("Max", asSet(set))),
  Min: strict((set) => extreme("Min", asSet(set))),

  DOMAIN: strict(domainOf),
  ":>": strict((x, value) => ({ kind: "function", domain: [setOf([asArgument(x)])], at: () => value })),
  Head: strict((s) => apply(asSequence(s), [number(1)])),
  Tail: strict(tail),
  SelectSeq: (...args) => {
    checkArity(2, args)
    return selected(asSequence(args[0]!()), (x) => asFormula(args[1]!(() => x)))
  },
  Len: strict((s) => asSequence(s).length),
  SubSeq: strict((s, from, to) => subSeq(s, asNumber(from), asNumber(to))),
  Append: strict((s, x) => concat(s, tuple([x]))),
  "\\o": strict(concat)
}

const expectedDefinitions = new Map([
  ["Max", "Max ( S ) == CHOOSE x \\in S : \\A y \\in S : x >= y"],
  ["Min", "Min ( S ) == CHOOSE x \\in S : \\A y \\in S : x <= y"]
])

/** `Cardinality` is translated only as a part of a majority. */
export const standardNames: ReadonlySet<string> = new Set([...Object.keys(standard), "Cardinality"])

/** Refuses modules that give a built-in operator another meaning. */
export const checkStandardNames = (modules: Modules): void => {
  for (const name of standardNames) {
    const place = modules.placeOf(name)
    if (place !== undefined && modules.text(name) !== expectedDefinitions.get(name)) {
      refuse(`${name} differs from the translator's built-in definition`, place)
    }
  }
}
