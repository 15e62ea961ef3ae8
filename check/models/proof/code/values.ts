/**
 * What an expression of TypeScript evaluates to: a value of the specification, or one of a few things that the
 * specification lacks. Each of those may be used only in the ways in which its meaning is known.
 */
import { FALSE, ite, number, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { condition, isFunction, isTerm, merge, setOf } from "../symbolic/index.ts"
import type { Evaluator, Fun, Value } from "../symbolic/index.ts"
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

/** A number that may be `undefined` or NaN, such as a row of a table. Then no comparison with it is true. */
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

/** Places, and arguments that were left out. Nothing may depend on them. */
export const opaque = null

export type Datum = Value | Callable | Maybe | Optional | Unsorted | typeof opaque

/** `undefined`. A step is a set of one record, as in the specification, and this is the empty set. */
export const None: Value = setOf([])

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
}

export const read = (node: AnyNode, context: Context): Datum => context.reader.read(node, context)

export const withLocal = (context: Context, name: string, value: Lazy): Context =>
  ({ ...context, locals: new Map(context.locals).set(name, value) })

export const pathTo = (node: AnyNode, { path, reader }: Context): Path => [...path, number(reader.site(node))]

export const isValue = (datum: Datum): datum is Value =>
  datum !== opaque && ![Callable, Maybe, Optional, Unsorted].some((special) => datum instanceof special)

export const isTable = (value: Value): value is Fun => isFunction(value) && value.length === undefined

/** The datum as it is stored or handed to a trusted function. A number that is not defined is then any number. */
export const toValue = (datum: Datum, node: AnyNode): Value => {
  if (isValue(datum)) return datum
  if (datum instanceof Maybe) return datum.value
  return refuse(node, datum instanceof Callable ? "a function is used as a value"
    : datum instanceof Optional ? "the field may be absent, and its use must give the usual default"
    : datum instanceof Unsorted ? "the list may have duplicates, and must go through `sorted`"
    : "the rules may not depend on places, or on an argument that is left out")
}

export const valueAt = (node: AnyNode, context: Context): Value => toValue(read(node, context), node)

export const toTerm = (datum: Datum, sort: string, node: AnyNode, what: string): Term => {
  const value = toValue(datum, node)
  return isTerm(value) && value.sort === sort ? value : refuse(node, `${what} is expected`)
}

export const toBoolean = (datum: Datum, node: AnyNode): Term =>
  toTerm(datum instanceof Optional && datum.absent === FALSE ? datum.value : datum, "Bool", node, "a boolean")

export const booleanAt = (node: AnyNode, context: Context): Term => toBoolean(read(node, context), node)

export const toNumber = (datum: Datum, node: AnyNode): Maybe =>
  datum instanceof Maybe ? datum : new Maybe(toTerm(datum, "Int", node, "a number"), TRUE)

export const numberAt = (node: AnyNode, context: Context): Maybe => toNumber(read(node, context), node)

export const maybe = (value: Term, defined: Term): Datum => defined === TRUE ? value : new Maybe(value, defined)

/** `test ? yes() : no()`. */
export const branch = (test: Term, yes: Lazy, no: Lazy, node: AnyNode): Datum => {
  if (test === TRUE || test === FALSE) return test === TRUE ? yes() : no()
  const c = condition(test)
  const [a, b] = [yes(), no()]
  if (!(a instanceof Maybe || b instanceof Maybe)) return merge(c, toValue(a, node), toValue(b, node))
  const [x, y] = [toNumber(a, node), toNumber(b, node)]
  return maybe(ite(c, x.value, y.value), ite(c, x.defined, y.defined))
}

/** What an entry point returns, as the specification has it. */
export const toResult = toValue
