/** Values of JavaScript that the proof does not look into. Whatever the code computes from one is opaque too. */
import { eq, ite, number, or, some, symbol } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asTerm, condition, isTerm, nil } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { absent, emptyTable, hasSort, noContents, toValue } from "./data.ts"
import type { Datum } from "./data.ts"

/** The sort of all values, including `undefined` and `null`. */
export const Opaque = "Opaque"

export const isOpaque = (datum: Datum): datum is Term => hasSort(datum, Opaque)

/** An opaque value that `args` determine. */
export const opaque = (name: string, ...args: Term[]): Term => symbol(`opaque.${name}`, args, Opaque)

export const isNullish = (x: Term): Term => or(eq(x, opaque("undefined")), eq(x, opaque("null")))

export const itemOf = (list: Term, position: number): Term => opaque("item", list, number(position))

/** One term that a value determines. A list must be a literal, because the order of any other is unknown. */
export const asOpaque = (datum: Datum): Term => {
  if (datum === undefined || datum === absent) return opaque("undefined")
  const value = datum === emptyTable ? noContents : toValue(datum)
  if (value === nil) return opaque("null")
  if (isTerm(value)) return value.sort === Opaque ? value : opaque(`of${value.sort}`, value)
  switch (value.kind) {
    case "either":
      return ite(condition(value.c), asOpaque(value.a), asOpaque(value.b))
    case "record": {
      const names = Object.keys(value.fields).toSorted()
      return opaque(["record", ...names].join("."), ...names.map((name) => asOpaque(value.fields[name]!())))
    }
    case "set": {
      const items = value.items ?? refuse("the order of this list may matter, and the proof does not know it")
      return opaque(`list${items.length}`, ...items.map(asOpaque))
    }
    case "function": {
      const hasRow = (key: Term): Term => symbol("opaque.hasRow", [asOpaque(key), asOpaque(value.at(key))], "Bool")
      const keys = value.domain[0] ?? refuse("a size may only be passed on")
      return some("table", Opaque, [keys.all((key) => hasRow(asTerm(key)))])
    }
  }
}

/** A function of which the proof knows only that its arguments determine its result. */
export const anyFunction = (name: string, sort: string = Opaque) => (args: readonly Datum[]): Term =>
  symbol(name, args.map(asOpaque), sort)
