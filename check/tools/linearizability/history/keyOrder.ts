// The order of the keys in a JSON value.
import { isPlain } from "./json.ts"

export type Fields = Readonly<Record<string, unknown>>

export const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null

export const isRecord = (value: unknown): value is Fields => isObject(value) && isPlain(value)

const asJson = (value: unknown): unknown =>
  isObject(value) && typeof value["toJSON"] === "function" ? value["toJSON"]() : value

/** Whether two values that are equal as JSON also have all their keys in the same order. */
export const haveSameOrder = (first: unknown, second: unknown): boolean => {
  if (first === second) return true
  const a = asJson(first)
  const b = asJson(second)
  if (!isObject(a) || !isObject(b)) return true
  if (Array.isArray(a)) return a.every((item, i) => haveSameOrder(item, b[i]))
  const keys = Object.keys(b)
  let i = 0
  for (const key in a) if (key !== keys[i++] || !haveSameOrder(a[key], b[key])) return false
  return true
}
