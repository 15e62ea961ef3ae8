/** The values of src/kv and src/shards on one path through the branches of the code. */
import { and, eq, ite, le, not, number, some, symbol, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asTerm, condition, isEither, isTerm, nil, setOf } from "../../symbolic/index.ts"
import type { Fun, Rec, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import type { Decide } from "./paths.ts"

/** The length of a list or the size of a table. The proof knows only whether it is 0. */
export class Count {
  readonly isZero: Term

  constructor(isZero: Term) {
    this.isZero = isZero
  }
}

/** A table that a loop changes, as one turn sees it: only the row of the turn's own key. */
export class OwnRow {
  readonly key: Term
  readonly row: Value | undefined

  constructor(key: Term, row: Value | undefined) {
    this.key = key
    this.row = row
  }
}

export type Callable = (args: readonly Datum[], decide: Decide) => Datum

/** `null` is the term `nil`, and a list is the set of its elements. */
export type Datum = Value | Callable | Count | OwnRow | undefined

export const isValue = (datum: Datum): datum is Value =>
  typeof datum === "object" && !(datum instanceof Count) && !(datum instanceof OwnRow)

export const toValue = (datum: Datum): Value => {
  if (datum instanceof Count) refuse("a length or a size may only be compared with 0")
  if (datum instanceof OwnRow) refuse("a loop may use only its own key's row of a table that it changes")
  return isValue(datum) ? datum : refuse("a value is expected")
}

export const toTerm = (datum: Datum, sort?: string): Term => asTerm(toValue(datum), sort)

export const hasSort = (datum: Datum, sort: string): datum is Term =>
  isValue(datum) && isTerm(datum) && datum.sort === sort

export const objectOf = (fields: Readonly<Record<string, Value>>): Rec => ({
  kind: "record",
  fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, () => value]))
})

/** The value of a field `reply: undefined`. */
export const noReply: Rec = objectOf({ status: word("NONE") })

/** The value of an optional field that an object lacks. */
export const absent: Rec = objectOf({})

/** The shape that a value has on this path. */
export const settled = (value: Value, decide: Decide): Value | undefined => {
  if (isEither(value)) return settled(decide(condition(value.c)) ? value.a : value.b, decide)
  return value === absent || value === noReply ? undefined : value
}

/** `true` and `false` as responses, which may also be strings or null. */
export const trueResponse: Term = some("response.true", "Id", [], (x) => not(eq(x, nil)))
export const falseResponse: Term = some(
  "response.false",
  "Id",
  [],
  (x) => and(not(eq(x, nil)), not(eq(x, trueResponse)))
)

export const asResponse = (term: Term): Term => {
  if (term.sort === "Bool") return ite(term, trueResponse, falseResponse)
  return term.sort === "Id" ? term : symbol(`response.of${term.sort}`, [term], "Id")
}

/** A store's size in bytes. The code can only pass it on, because it is neither a number nor a record. */
export const anySize: Value = { kind: "function", domain: [], at: () => refuse("a size may only be passed on") }

/**
 * The proof does not look into the map or the keys' expiry times. Each is one term, which stands for the table's
 * contents. Any sort without structure serves, and these obligations have no logs.
 */
export const Contents = "Log"

export const noContents: Term = symbol("Table.empty", [], Contents)

/** `Table.empty`, which may become a table of any kind. */
export const emptyTable: Fun = { kind: "function", domain: [setOf([])], at: () => nil, most: 0 }

export const isContents = (datum: Datum): boolean => datum === emptyTable || hasSort(datum, Contents)

export const contentsOf = (table: Datum): Term => table === emptyTable ? noContents : toTerm(table, Contents)

export const sizeOf = (contents: Term): Term => {
  const size = symbol("Table.size", [contents], "Int")
  return ite(eq(contents, noContents), number(0), ite(le(size, number(0)), number(1), size))
}
