// Writes the JSON text of integers, null and lists of these as bytes, several times faster than JSON.stringify.
import type { Json } from "./Texts.ts"

/** In place of a position: the value is of another kind, or there is no room. */
export const NOT_WRITTEN = -1

/** The most bytes of a number and the punctuation behind it. */
const ROOM = 12
const NULL = Buffer.from("null")
const [OPEN_BRACKET, CLOSE_BRACKET, COMMA, ZERO] = [0x5b, 0x5d, 0x2c, 0x30]

/** Returns where the text ends. The integers must be at least 0 and below 2^31. */
export const writeIntegerText = (value: Json, bytes: Uint8Array, start: number): number => {
  if (start + ROOM > bytes.length) return NOT_WRITTEN
  if (typeof value === "number")
    return (value | 0) === value && value >= 0
      ? digits(value | 0, bytes, start)
      : NOT_WRITTEN
  if (value === null) {
    for (let i = 0; i < NULL.length; i++) bytes[start + i] = NULL[i]!
    return start + NULL.length
  }
  if (!Array.isArray(value) || value.length === 0) return NOT_WRITTEN
  let at = start
  for (let i = 0; i < value.length; i++) {
    bytes[at] = i === 0 ? OPEN_BRACKET : COMMA
    at = writeIntegerText(value[i] as Json, bytes, at + 1)
    if (at === NOT_WRITTEN || at === bytes.length) return NOT_WRITTEN
  }
  bytes[at] = CLOSE_BRACKET
  return at + 1
}

const digits = (integer: number, bytes: Uint8Array, start: number): number => {
  let end = start + 1
  for (let rest = integer; rest >= 10; rest = (rest / 10) | 0) end++
  for (let at = end - 1, rest = integer; at >= start; at--, rest = (rest / 10) | 0) bytes[at] = ZERO + rest % 10
  return end
}
