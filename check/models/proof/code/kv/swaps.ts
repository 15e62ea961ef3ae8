/** What spec/proof/Atomicity.tla assumes of a swap, which is a record of opaque lists. */
import { eq, ite, symbol, TRUE, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asRecord, field, isSet, setOf } from "../../symbolic/index.ts"
import type { Sets, Value } from "../../symbolic/index.ts"
import { Contents, contentsOf, objectOf, toTerm, toValue, trueResponse } from "./data.ts"
import type { Datum } from "./data.ts"
import { elementsOf } from "./lists.ts"
import { anyFunction, asOpaque } from "./opaque.ts"
import { executeAt } from "./trusted.ts"

export const keysOf = (swap: Value): Sets => elementsOf(anyFunction("keysOf")([swap]))

const livesOf = ([swap]: readonly Datum[]): Value => asRecord(toValue(swap)).fields["lives"]?.() ?? setOf([])

/** The data after a swap that succeeds: any function of the data before it, of `to` and of `lives`. */
export const changed = ([data, ...parts]: readonly Datum[]): Term =>
  symbol("Changed", [contentsOf(data), ...parts.map(asOpaque)], Contents)

/** The assumption Unconditional: a swap that is written without a comparison succeeds. */
export const isUnconditional = (swap: Value): boolean => {
  const from = field(swap, "from")
  const isEmpty = isSet(from) ? from.items?.length === 0 : "most" in from && from.most === 0
  return isEmpty && field(swap, "op") === word("swap") && !("until" in asRecord(swap).fields)
}

export const executeSwapAt = (args: readonly Datum[]): Value => {
  const [data, swap, any] = [args[2], toValue(args[3]), executeAt(args)]
  const succeeds = isUnconditional(swap) ? TRUE : eq(toTerm(field(any, "response")), trueResponse)
  return objectOf({
    data: ite(succeeds, changed([data, field(swap, "to"), livesOf([swap])]), toTerm(field(any, "data"))),
    ends: field(any, "ends"),
    response: succeeds
  })
}

export const transparentSwaps: Readonly<Record<string, Datum>> = {
  "kv/Map.livesOf": livesOf,
  "kv/Map.executeAt": executeSwapAt
}
