// Porcupine operations of MIT 6.5840 (labs since 2025): Input has Op, Key, Value and Version; Output has Value, Version
// and Err. They become operations of the model `versioned-kv`.
import type { Json } from "../../history/Texts.ts"

/** The fields of an Input or an Output, by their names in lower case. */
type Fields = ReadonlyMap<string, Json> | undefined

interface VersionedOperation {
  readonly op: "get" | "put"
  readonly value: Json
  readonly output: Json
}

/** Does the operation have the fields that only the versioned store has? */
export const isVersionedOperation = (input: Fields, output: Fields): boolean =>
  input?.has("version") === true || (output?.has("version") === true && output.has("err"))

/** The operation, or why it is none. Go's `omitempty` leaves out "" and 0, so these are the defaults. */
export const versionedOperation = (
  input: Fields,
  output: Fields,
  hasReturned: boolean
): VersionedOperation | string => {
  const extra = extraField(input, ["op", "key", "value", "version"]) ?? extraField(output, ["value", "version", "err"])
  if (extra !== undefined) return `the versioned store has no field ${JSON.stringify(extra)}: it needs an own --model`
  const op = String(input?.get("op") ?? 0).toLowerCase()
  const err = output?.get("err") ?? ""
  if (op === "1" || op === "put") {
    if (!isEmpty(output)) return "this Put (Op 1) returns a Value or a Version: expected only Err"
    return { op: "put", value: entryOf(input), output: hasReturned ? err : null }
  }
  if (op !== "0" && op !== "get") return `Op ${JSON.stringify(input?.get("op"))} is neither Get (0) nor Put (1)`
  if (!isEmpty(input)) return "this Get (Op 0) is given a Value or a Version: expected only Key"
  if (!hasReturned) return { op: "get", value: null, output: null }
  if (err === "ErrNoKey" && !isEmpty(output)) return "this Get returns ErrNoKey together with a Value or a Version"
  if (err !== "OK" && err !== "ErrNoKey")
    return `the Err of a Get must be "OK" or "ErrNoKey", not ${JSON.stringify(err)}`
  return { op: "get", value: null, output: err === "OK" ? entryOf(output) : null }
}

const entryOf = (fields: Fields): readonly [Json, Json] => [fields?.get("value") ?? "", fields?.get("version") ?? 0]

const isEmpty = (fields: Fields): boolean => {
  const [value, version] = entryOf(fields)
  return value === "" && version === 0
}

const extraField = (fields: Fields, known: ReadonlyArray<string>): string | undefined =>
  [...fields?.keys() ?? []].find((name) => !known.includes(name))
