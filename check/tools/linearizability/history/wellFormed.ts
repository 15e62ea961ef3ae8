// Validates the operations that a program passes in: JavaScript has no static types, and a wrong field would cause a
// wrong verdict.
import type { Operation } from "./History.ts"

/** The reason why the value is not an operation, or `undefined` if it is one. */
export const malformation = ({ call, client, op, output, return: returned, value }: Operation): string | undefined => {
  if (typeof op !== "string") return "op must be a string"
  if ((client | 0) !== client) return "client must be an integer of 32 bits"
  if (!Number.isFinite(call)) return "call must be a number"
  if (returned !== null && !(typeof returned === "number" && returned >= call))
    return "return must be null or a number that is not before call"
  if (!isJson(value)) return "value must be JSON; null where there is none"
  return isJson(output) ? undefined : "output must be JSON; null where there is none"
}

/** Would JSON keep it? Of a Map, say, nothing would be left, so that all looked the same. */
export const isJson = (value: unknown): boolean => {
  if (typeof value !== "object")
    return typeof value === "number"
      ? Number.isFinite(value)
      : ["string", "boolean"].includes(typeof value)
  if (value === null) return true
  if (Array.isArray(value)) return value.every(isJson)
  if ("toJSON" in value) return true
  const fields = Object.values(value)
  const isPlain = [Object.prototype, null].includes(Object.getPrototypeOf(value) as object)
  return (isPlain || fields.length > 0) && fields.every((field) => field === undefined || isJson(field))
}
