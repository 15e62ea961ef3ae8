// The memory that the online checker counts for an argument or an output that it keeps.
import { isObject } from "../history/keyOrder.ts"

/** An estimate from above: a character may take two bytes, and no part is taken to be shared. */
export const bytesOf = (value: unknown): number => {
  if (typeof value === "string") return 24 + 2 * value.length
  if (!isObject(value)) return 16
  let bytes = 64
  if (ArrayBuffer.isView(value)) return bytes + value.byteLength
  if (Array.isArray(value)) return value.reduce((sum: number, item) => sum + bytesOf(item), bytes)
  for (const key in value) bytes += bytesOf(key) + bytesOf(value[key])
  return bytes
}
