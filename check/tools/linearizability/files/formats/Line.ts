// The fields of an operation in Lockstep's own format, and how to write a line that was refused.
import * as Schema from "effect/Schema"
import { printable } from "../../../pages/text.ts"
import { wholeLength } from "../../../pages/ValueLabels.ts"
import { isRecord } from "../../history/keyOrder.ts"

/** Many languages write null for a field that is not set. */
export const optional = <S extends Schema.Top>(schema: S): Schema.optionalKey<Schema.NullOr<S>> =>
  Schema.optionalKey(Schema.NullOr(schema))

const Time = Schema.Union([Schema.Int, Schema.BigInt])

/** A larger integer arrives as its digits, and a larger float has lost some. */
const Exact = Schema.Finite.check(Schema.isBetween({ minimum: 1 - 2 ** 53, maximum: 2 ** 53 - 1 }))

const Client = Schema.Union([Schema.NonEmptyString, Exact])

export const Line = Schema.Struct({
  client: optional(Client),
  op: Schema.NonEmptyString,
  key: optional(Schema.Union([Schema.String, Exact])),
  value: Schema.optionalKey(Schema.Json),
  call: Time,
  return: optional(Time),
  output: Schema.optionalKey(Schema.Json),
  applied: optional(Schema.Boolean),
  stale: optional(Schema.Boolean),
  final: optional(Schema.Boolean),
  firstClient: optional(Client),
  note: Schema.optionalKey(Schema.Unknown)
})
export type Line = typeof Line.Type

type Field = keyof Line
const fields = Object.keys(Line.fields) as ReadonlyArray<Field>

export const FOR_UNKNOWN = 'for an unknown outcome, write "return":null'

const CLIENT = "write a number or a name"
const TIME = "write an integer, such as the nanoseconds of time.Since(start) in Go, time.monotonic_ns() in Python, "
  + "start.elapsed().as_nanos() in Rust or System.nanoTime() in Java"
const FLAG = "write true, false or null"
const ANY = "write JSON whose numbers are finite"

const remedies: Record<Field, string> = {
  client: CLIENT,
  op: 'write the operation\'s name as a string, such as "put", and its arguments in "value"',
  key: "write a string or a number, and join several parts into one string",
  value: ANY,
  call: TIME,
  return: `${TIME}; ${FOR_UNKNOWN}`,
  output: ANY,
  applied: FLAG,
  stale: FLAG,
  final: FLAG,
  firstClient: CLIENT,
  note: ANY
}

/** `parseJson` makes a bigint of a large integer in any field that has the name of a time. */
export const jsonText = (json: unknown): string =>
  JSON.stringify(json, (_, part: unknown) => typeof part === "bigint" ? String(part) : part)

const shown = (json: unknown): string => {
  const text = printable(typeof json === "number" ? String(json) : jsonText(json))
  return text.length > wholeLength ? `${text.slice(0, wholeLength).toWellFormed()}…` : text
}

const unknownField = (name: string): string => {
  const meant = fields.find((field) => field.toLowerCase() === name.toLowerCase().replaceAll("_", ""))
  const remedy = meant === undefined
    ? `the fields are ${fields.join(", ")}; put other data into "note", and after an error write "return":null`
    : `write "${meant}" (in Go, with the tag \`json:"${meant}"\`), or put other data into "note"`
  return `unknown field ${shown(name)}; ${remedy}`
}

/** The first mistake in JSON that is no `Line`, with its remedy. */
export const mistakeIn = (json: unknown): string => {
  if (!isRecord(json)) return 'write an object, such as {"op":"put","value":"a","call":1,"return":2}'
  const unknown = Object.keys(json).find((name) => !Object.hasOwn(Line.fields, name))
  if (unknown !== undefined) return unknownField(unknown)
  const wrong = fields.find((field) => field in json && !Schema.is(Line.fields[field])(json[field]))
  if (wrong !== undefined) return `"${wrong}" is ${shown(json[wrong])}; ${remedies[wrong]}`
  return "op" in json ? `"call" is missing (Go's omitempty drops 0); ${TIME}` : `"op" is missing; ${remedies.op}`
}
