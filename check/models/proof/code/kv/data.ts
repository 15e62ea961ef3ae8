/** The values of src/kv/Sessions.ts on one path through its branches. */
import { eq, ite, le, number, symbol, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asTerm, setOf } from "../../symbolic/index.ts"
import type { Fun, Rec, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import type { Decide } from "./paths.ts"

export type Callable = (args: readonly Datum[], decide: Decide) => Datum
export type Datum = Value | Callable | undefined

export const toValue = (datum: Datum): Value =>
  datum === undefined || typeof datum === "function" ? refuse("a value is expected") : datum

export const toTerm = (datum: Datum, sort?: string): Term => asTerm(toValue(datum), sort)

export const objectOf = (fields: Readonly<Record<string, Value>>): Rec => ({
  kind: "record",
  fields: Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, () => value]))
})

/** The value of a field `reply: undefined`. */
export const noReply: Rec = objectOf({ status: word("NONE") })

/** A store's size in bytes. The code can only pass it on, because the reader has no operation on sets. */
export const anySize: Value = setOf([])

/**
 * The proof does not look into the map or the keys' expiry times. Each is one term, which stands for the table's
 * contents. Any sort without structure serves, and these obligations have no logs.
 */
export const Contents = "Log"

export const noContents: Term = symbol("Table.empty", [], Contents)

/** `Table.empty`, which may become a table of any kind. */
export const emptyTable: Fun = { kind: "function", domain: [setOf([])], at: () => symbol("Nil", [], "Id") }

export const contentsOf = (table: Datum): Term => table === emptyTable ? noContents : toTerm(table, Contents)

export const sizeOf = (contents: Term): Term => {
  const size = symbol("Table.size", [contents], "Int")
  return ite(eq(contents, noContents), number(0), ite(le(size, number(0)), number(1), size))
}
