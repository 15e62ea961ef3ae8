/**
 * What an expression of TypeScript evaluates to: a value of the specification, or one of a few things that the
 * specification lacks. Each of those may be used only in the ways in which its meaning is known.
 */
import { and, eq, FALSE, ite, not, number, symbol, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { condition, isEither, isFunction, isNil, isRecord, isTerm, merge, setOf } from "../symbolic/index.ts"
import type { Evaluator, Fun, Sets, Value } from "../symbolic/index.ts"
import { isImpossible } from "./isImpossible.ts"
import { orNaN, withoutNaN } from "./nan.ts"
import type { Definition, Program } from "./Program.ts"
import { refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"

export type Lazy = () => Datum

/** Identifies one evaluation of a piece of code: the calls that lead to it, and the elements that loops are at. */
export type Path = ReadonlyArray<Term>

export class Callable {
  readonly parameters: number
  readonly call: (args: ReadonlyArray<Lazy>, path: Path, site: AnyNode) => Datum
  constructor(parameters: number, call: Callable["call"]) {
    this.parameters = parameters
    this.call = call
  }
}

/** A number that may be `undefined` or NaN, such as a sum with a missing row. Then no comparison with it is true. */
export class Maybe {
  readonly value: Term
  readonly defined: Term
  constructor(value: Term, defined: Term) {
    this.value = value
    this.defined = defined
  }
}

/** A field that the code may leave out where the specification has the value `absent`. */
export class Optional {
  readonly value: Term
  readonly absent: Term
  constructor(value: Term, absent: Term) {
    this.value = value
    this.absent = absent
  }
}

/** A caller's list of servers, which may have duplicates. Only `sorted` takes it. */
export class Unsorted {
  readonly value: Value
  constructor(value: Value) {
    this.value = value
  }
}

/** `test ? yes : no`, for data that do not merge into one value: `undefined` and a row, or two steps. */
export class Choice {
  /** It has no quantifiers. */
  readonly test: Term
  readonly yes: Datum
  readonly no: Datum
  /** For an element of a sequence: the value to store, from which `loaded` recovers this choice. */
  readonly stored: Value | undefined
  constructor(test: Term, yes: Datum, no: Datum, stored?: Value) {
    this.test = test
    this.yes = yes
    this.no = no
    this.stored = stored
  }
}

/** A number that is computed from the length `n` of a list of servers. It may only be compared; see counts.ts. */
export class Count {
  readonly set: Sets
  /** Such as `n * 2`. */
  readonly form: string
  constructor(set: Sets, form: string) {
    this.set = set
    this.form = form
  }
}

/** The value of an entry, as a string. The specification has a configuration where the code has its JSON text. */
export class Text {
  readonly value: Term
  /** The type of the entry, if the text was read from one. */
  readonly type: Term | undefined
  constructor(value: Term, type?: Term) {
    this.value = value
    this.type = type
  }
}

/** Places. Nothing may depend on them. */
export const opaque = null

/** `undefined`. */
export const None: unique symbol = Symbol("undefined")

/** The result of code that throws. Such a step is not taken, so any other result may stand in for it. */
export const Thrown: unique symbol = Symbol("thrown")

export type Datum =
  | Value
  | Callable
  | Maybe
  | Optional
  | Unsorted
  | Choice
  | Count
  | Text
  | typeof opaque
  | typeof None
  | typeof Thrown

/** What all evaluations of one program share. */
export interface Reader {
  readonly program: Program
  readonly tla: Evaluator
  /** The specification's constant `Settings`. */
  settings(): Value
  read(node: AnyNode, context: Context): Datum
  definition(definition: Definition): Datum
  /** A number that identifies the node. */
  site(node: AnyNode): number
}

export interface Context {
  readonly reader: Reader
  readonly locals: ReadonlyMap<string, Lazy>
  readonly path: Path
  /** The conditions that hold whenever the code gets here. */
  readonly facts?: ReadonlyArray<Term>
}

export const read = (node: AnyNode, context: Context): Datum => context.reader.read(node, context)

export const withLocal = (context: Context, name: string, value: Lazy): Context => ({
  ...context,
  locals: new Map(context.locals).set(name, value)
})

export const pathTo = (node: AnyNode, { path, reader }: Context): Path => [...path, number(reader.site(node))]

/** In a path, this stands for an element of a list that is a record, which no term identifies. */
export const someRecord: Term = symbol("a.record", [], "Word")

/** The key of an unknown result at this place. One key for all records of a list would give them the same result. */
export const keyAt = (node: AnyNode, context: Context): Path =>
  context.path.includes(someRecord)
    ? refuse(node, "the result is unknown, and the elements of the list are too complex for that")
    : pathTo(node, context)

export const assuming = (fact: Term, context: Context): Context => ({
  ...context,
  facts: [...context.facts ?? [], fact]
})

export const isValue = (datum: Datum): datum is Value =>
  typeof datum === "object" && datum !== opaque && ("kind" in datum || "sort" in datum)

export const hasSort = <Sort extends string>(datum: Datum, sort: Sort): datum is Term & { readonly sort: Sort } =>
  isValue(datum) && isTerm(datum) && datum.sort === sort

export const isNull = (datum: Datum): boolean => isValue(datum) && isNil(datum)

export const isTable = (value: Value): value is Fun => isFunction(value) && value.length === undefined

export const maybe = (value: Term, defined: Term): Datum => defined === TRUE ? value : new Maybe(value, defined)

/** The datum that `toValue` has stored as this value. Any other datum is unchanged. */
export const loaded = (datum: Datum): Datum => {
  if (hasSort(datum, "Int")) return maybe(...withoutNaN(datum))
  if (isValue(datum) && isTerm(datum) && datum.sort !== "Bool") {
    const [value, defined] = withoutNaN(datum)
    return defined === TRUE ? datum : new Choice(defined, value, None, datum)
  }
  return isValue(datum) && isEither(datum) ? new Choice(datum.c, loaded(datum.a), loaded(datum.b)) : datum
}

const leavesOf = (datum: Datum): Array<Datum> =>
  datum instanceof Choice ? [...leavesOf(datum.yes), ...leavesOf(datum.no)] : [datum]

const isNumber = (datum: Datum): boolean => datum instanceof Maybe || hasSort(datum, "Int")

const whyNoValue = (datum: Datum): string => {
  if (datum instanceof Callable) return "a function is used as a value"
  if (datum instanceof Optional) return "the field may be absent, and its use must give the usual default"
  if (datum instanceof Unsorted) return "the list may have duplicates, and must go through `sorted`"
  if (datum instanceof Count) return "this way to count is not supported"
  if (datum === None) return "the value may be undefined"
  return datum === Thrown ? "the code always throws" : "the rules may not depend on places"
}

/** The datum as it is stored or handed to a trusted function. A number that is not defined is then any number. */
export const toValue = (datum: Datum, node: AnyNode): Value => {
  if (isValue(datum)) return datum
  if (datum instanceof Text) return datum.value
  if (datum instanceof Maybe) return orNaN(datum.value, datum.defined)
  if (!(datum instanceof Choice)) return refuse(node, whyNoValue(datum))
  const leaves = leavesOf(datum).filter((leaf) => leaf !== None)
  if (leaves.length > 0 && leaves.every(isNumber)) return toValue(toNumber(datum, node), node)
  return datum.stored ?? merge(datum.test, toValue(datum.yes, node), toValue(datum.no, node))
}

/** What a rule returns, as the specification has it: a boolean, or a set of at most one value. */
export const toResult = (datum: Datum, node: AnyNode): Value => {
  if (datum instanceof Choice) return merge(datum.test, toResult(datum.yes, node), toResult(datum.no, node))
  return hasSort(datum, "Bool") ? datum : setOf(datum === None ? [] : [toValue(datum, node)])
}

export const valueAt = (node: AnyNode, context: Context): Value => toValue(read(node, context), node)

export const toTerm = (datum: Datum, sort: string, node: AnyNode, what: string): Term => {
  const value = toValue(datum, node)
  return isTerm(value) && value.sort === sort ? value : refuse(node, `${what} is expected`)
}

/** Whether JavaScript takes the datum for true. */
export const toBoolean = (datum: Datum, node: AnyNode): Term => {
  if (datum instanceof Choice) return ite(datum.test, toBoolean(datum.yes, node), toBoolean(datum.no, node))
  if (datum === None || isNull(datum)) return FALSE
  if (datum instanceof Optional) return not(eq(datum.value, datum.absent))
  if (datum instanceof Count && datum.form === "n") return not(datum.set.all(() => FALSE))
  if (isNumber(datum)) {
    const { defined, value } = toNumber(datum, node)
    return and(defined, not(eq(value, number(0))))
  }
  const value = toValue(datum, node)
  if (!isTerm(value) || ["Entry", "Group"].includes(value.sort)) return TRUE
  // The id of a server, and the value of an entry, may be the empty string.
  return value.sort === "Word" ? not(eq(value, word(""))) : toTerm(value, "Bool", node, "a boolean")
}

export const booleanAt = (node: AnyNode, context: Context): Term => toBoolean(read(node, context), node)

export const toNumber = (datum: Datum, node: AnyNode): Maybe => {
  if (datum instanceof Maybe) return datum
  if (datum === None) return new Maybe(number(0), FALSE)
  if (!(datum instanceof Choice)) return new Maybe(...withoutNaN(toTerm(datum, "Int", node, "a number")))
  const [x, y] = [toNumber(datum.yes, node), toNumber(datum.no, node)]
  const value = y.defined === FALSE ? x.value : x.defined === FALSE ? y.value : ite(datum.test, x.value, y.value)
  return new Maybe(value, ite(datum.test, x.defined, y.defined))
}

export const numberAt = (node: AnyNode, context: Context): Maybe => toNumber(read(node, context), node)

/** Steps, reads and rounds stay apart, as the elements of the specification's sets do. */
const isResult = (value: Value): boolean =>
  isRecord(value) && ["server", "leader", "vouchers"].some((name) => Object.hasOwn(value.fields, name))

const kindOf = (datum: Datum): string | undefined => {
  if (!isValue(datum) || isResult(datum)) return undefined
  if (isTerm(datum)) return datum.sort === "Group" ? "set" : datum.sort
  return datum.kind === "function" && datum.length === undefined ? "table" : datum.kind
}

/** The records whose fields are all known. Any other record may have optional fields that the specification lacks. */
export const closed = new WeakSet<Value>()

/** `test ? yes : no`. */
export const either = (test: Term, yes: Datum, no: Datum): Datum => {
  if (test === TRUE || no === Thrown || yes === no) return yes
  if (test === FALSE || yes === Thrown) return no
  if (kindOf(yes) === undefined || kindOf(yes) !== kindOf(no)) return new Choice(condition(test), yes, no)
  const merged = merge(condition(test), yes as Value, no as Value)
  if (closed.has(yes as Value) && closed.has(no as Value)) closed.add(merged)
  return loaded(merged)
}

/** Like `either`, but a side that cannot be taken is not evaluated, and each side knows how the test came out. */
export const branch = (
  test: Term,
  context: Context,
  yes: (context: Context) => Datum,
  no: (context: Context) => Datum
): Datum => {
  if (test === TRUE || test === FALSE) return test === TRUE ? yes(context) : no(context)
  return either(test, yes(assuming(test, context)), no(assuming(not(test), context)))
}

/** Applies `f` to each datum that a choice may yield. */
export const inEach = (datum: Datum, f: (leaf: Datum) => Datum): Datum => {
  if (datum instanceof Choice) return either(datum.test, inEach(datum.yes, f), inEach(datum.no, f))
  return datum === Thrown ? Thrown : loaded(f(datum))
}

/** The datum without the cases that the facts exclude. After `if (step === undefined) return`, a step is defined. */
export const narrowed = (datum: Datum, context: Context): Datum => {
  const { facts = [] } = context
  const excludes = (test: Term): boolean => isImpossible([...facts, test])
  if (facts.length === 0) return datum
  if (datum instanceof Maybe) return excludes(not(datum.defined)) ? datum.value : datum
  if (!(datum instanceof Choice)) return datum
  const { no, stored, test, yes } = datum
  if (excludes(not(test))) return narrowed(yes, context)
  if (excludes(test)) return narrowed(no, context)
  return new Choice(test, narrowed(yes, assuming(test, context)), narrowed(no, assuming(not(test), context)), stored)
}
