/** Converts the replicated state between its forms in the specification and in the code. */
import { and, eq, FALSE, number, symbol, TRUE } from "../../logic/index.ts"
import { asRecord, field } from "../../symbolic/index.ts"
import type { Rec, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { contentsOf, noContents, objectOf, toTerm, toValue } from "./data.ts"
import type { Datum } from "./data.ts"
import type { Decide } from "./paths.ts"

/** The code may leave out `ends` if no key has an expiry time. It has `restored` if the state has an epoch. */
export const toCode = (kv: Value, decide: Decide): Rec => {
  const { ends, hasEpoch, offset, ...others } = asRecord(kv).fields
  const fields: Record<string, () => Value> = others
  if (!decide(and(eq(contentsOf(ends!()), noContents), symbol("ends.isAbsent", [], "Bool")))) fields["ends"] = ends!
  if (decide(toTerm(hasEpoch!()))) {
    fields["restored"] = () => objectOf({ epoch: symbol("kv.epoch", [], "Int"), offset: offset!() })
  }
  return { kind: "record", fields }
}

const known = ["time", "data", "sessions", "ends", "restored", "bytes"]

export const fromCode = (datum: Datum): Value => {
  const kv = asRecord(toValue(datum))
  const other = Object.keys(kv.fields).find((name) => !known.includes(name))
  if (other !== undefined) refuse(`the state may not get the field ${other}`)
  const restored = kv.fields["restored"]?.()
  return objectOf({
    time: field(kv, "time"),
    data: contentsOf(field(kv, "data")),
    sessions: field(kv, "sessions"),
    ends: contentsOf(kv.fields["ends"]?.() ?? noContents),
    hasEpoch: restored === undefined ? FALSE : TRUE,
    offset: restored === undefined ? number(0) : field(restored, "offset")
  })
}

const absent = objectOf({
  session: symbol("absent.session", [], "Int"),
  seq: symbol("absent.seq", [], "Int"),
  response: symbol("absent.response", [], "Id")
})

/** A field that a reply lacks is arbitrary. Replies of one shape merge, so the goal is not repeated for each path. */
export const appliedFrom = (result: Value, state: string = "kv"): Value =>
  objectOf({
    kv: fromCode(field(result, state)),
    reply: { kind: "record", fields: { ...absent.fields, ...asRecord(field(result, "reply")).fields } }
  })
