/** Converts the replicated state between its forms in the specification and in the code. */
import { and, eq, symbol } from "../../logic/index.ts"
import { asRecord, field } from "../../symbolic/index.ts"
import type { Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { contentsOf, noContents, objectOf, toValue } from "./data.ts"
import type { Datum } from "./data.ts"
import type { Decide } from "./paths.ts"

/** The code may leave out `ends` if no key has an expiry time. */
export const toCode = (kv: Value, decide: Decide): Value => {
  const { ends, ...others } = asRecord(kv).fields
  const isAbsent = and(eq(contentsOf(ends!()), noContents), symbol("ends.isAbsent", [], "Bool"))
  return decide(isAbsent) ? { kind: "record", fields: others } : kv
}

export const fromCode = (datum: Datum): Value => {
  const kv = asRecord(toValue(datum))
  const other = Object.keys(kv.fields).find((name) => !["time", "data", "sessions", "ends"].includes(name))
  if (other !== undefined) refuse(`the state may not get the field ${other}`)
  const ends = contentsOf(kv.fields["ends"]?.() ?? noContents)
  const data = contentsOf(field(kv, "data"))
  return objectOf({ time: field(kv, "time"), data, sessions: field(kv, "sessions"), ends })
}
