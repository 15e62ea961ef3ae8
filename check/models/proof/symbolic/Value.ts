/**
 * Symbolic values. Records, sets and functions exist only during the translation: the solver receives terms for
 * numbers, strings, servers, entries and formulas.
 */
import { and, builtIn, FALSE, implies, not, ofSort, symbol, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"

/** A record. Fields are evaluated on first use. */
export interface Rec {
  readonly kind: "record"
  readonly fields: Readonly<Record<string, () => Value>>
}

/** A set, given by its two questions. */
export interface Sets {
  readonly kind: "set"
  /** The formula that says that all elements satisfy `holds`. */
  readonly all: (holds: (x: Value) => Term) => Term
  readonly has: (x: Value) => Term
  /** The elements, if the set was written as a list. */
  readonly items?: readonly Value[] | undefined
  /** The element of a set that has exactly one. Such sets merge into one such set, so a goal is not repeated. */
  readonly only?: Value | undefined
  /** The sort of the elements, if the set is a predicate on a sort. */
  readonly sort?: string | undefined
  /** The term of sort Group that equals the set. */
  readonly group?: Term | undefined
  /** Must be true unless the set is known to be finite. */
  readonly infinite?: boolean | undefined
  /** For a list of TypeScript: the condition under which it has a server twice. */
  readonly repeats?: Term | undefined
}

/** A function or a sequence. */
export interface Fun {
  readonly kind: "function"
  /** One set for each argument. */
  readonly domain: readonly Sets[]
  /** The value for arguments in the domain. `apply` handles all arguments. */
  readonly at: (...args: Term[]) => Value
  /** The length of a sequence. */
  readonly length?: Term | undefined
  /** An upper bound of the length, if one is known. */
  readonly most?: number | undefined
  /** The elements of a sequence, if they are known without a quantifier over its indexes. */
  readonly elements?: Sets | undefined
  /** Whether `at` is already unconstrained outside the domain. */
  readonly unknown?: boolean | undefined
}

export interface Sequence extends Fun {
  readonly length: Term
}

/** `IF c THEN a ELSE b` for values of different shapes, such as two types of message. */
export interface Either {
  readonly kind: "either"
  readonly c: Term
  readonly a: Value
  readonly b: Value
}

export type Value = Term | Rec | Sets | Fun | Either

/** An argument is itself an operator: one without parameters yields its value when called. */
export type Operator = (...args: Operator[]) => Value
export type Scope = { readonly [name: string]: Operator }

export const once = <T>(compute: () => T): () => T => {
  let result: { readonly value: T } | undefined
  return () => (result ??= { value: compute() }).value
}

export const isTerm = (v: Value): v is Term => !("kind" in v)
export const isRecord = (v: Value): v is Rec => !isTerm(v) && v.kind === "record"
export const isSet = (v: Value): v is Sets => !isTerm(v) && v.kind === "set"
export const isFunction = (v: Value): v is Fun => !isTerm(v) && v.kind === "function"
export const isSequence = (v: Value): v is Sequence => isFunction(v) && v.length !== undefined
export const isEither = (v: Value): v is Either => !isTerm(v) && v.kind === "either"

/** The specification's model value `Nil`, and the code's `null`. It has the sort of servers. */
export const nil: Term = symbol("Nil", [], "Id")

export const isNil = (v: Value): boolean => v === nil

/** Whether one value is `Nil` and the other is a number, a truth value or a record, which `Nil` never equals. */
export const isNilAndOther = (a: Value, b: Value): boolean => {
  const other = isNil(a) ? b : isNil(b) ? a : undefined
  return other !== undefined && (isTerm(other) ? other.sort === "Int" || other.sort === "Bool" : isRecord(other))
}

export const kindOf = (v: Value): string =>
  isTerm(v) ? v.sort : isSequence(v) ? "a sequence" : isEither(v) ? "a value of varying shape" : `a ${v.kind}`
export const mismatch = (expected: string, v: Value): never => refuse(`expected ${expected}, found ${kindOf(v)}`)

export const checkArity = (expected: number, { length }: readonly unknown[]): void => {
  if (length !== expected) refuse(`expected ${expected} argument${expected === 1 ? "" : "s"}, found ${length}`)
}

export const asTerm = (v: Value, sort?: string): Term =>
  isTerm(v) ? ofSort(sort ?? v.sort, v) : mismatch(sort ?? "a simple value", v)
export const asFormula = (v: Value): Term => asTerm(v, "Bool")
export const asNumber = (v: Value): Term => asTerm(v, "Int")
export const asRecord = (v: Value): Rec => isRecord(v) ? v : mismatch("a record", v)
export const asFunction = (v: Value): Fun => isFunction(v) ? v : mismatch("a function", v)
export const asSequence = (v: Value): Sequence => isSequence(v) ? v : mismatch("a sequence", v)

/** The value of an entry is a string or a configuration. */
export const asEntryValue = (v: Value): Term =>
  isTerm(v) && v.sort === "Word" ? builtIn("text", [v], "Value") : asTerm(v, "Value")

/** Two terms in one sort: beside the value of an entry, a string becomes such a value. */
export const inOneSort = (a: Term, b: Term): [Term, Term] =>
  a.sort === "Value" || b.sort === "Value" ? [asEntryValue(a), asEntryValue(b)] : [a, b]

export const shapeOf = (fields: Rec["fields"]): string => Object.keys(fields).sort().join()

export const mapFields = (fields: Rec["fields"], f: (field: () => Value, name: string) => Value): Rec => ({
  kind: "record",
  fields: Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, once(() => f(field, name))]))
})

/** `IF c THEN a ELSE b` for formulas. A branch that cannot be taken is not evaluated. */
export const cases = (c: Term, a: () => Term, b: () => Term): Term =>
  c === TRUE ? a() : c === FALSE ? b() : and(implies(c, a()), implies(not(c), b()))

/** `c => then`, which evaluates `then` only if `c` can be true. */
export const provided = (c: Term, then: () => Term): Term => c === FALSE ? TRUE : implies(c, then())

/** `holds(x)`, separately for each shape that x can have. */
export const each = (x: Value, holds: (x: Value) => Term): Term =>
  isEither(x) ? cases(x.c, () => each(x.a, holds), () => each(x.b, holds)) : holds(x)
