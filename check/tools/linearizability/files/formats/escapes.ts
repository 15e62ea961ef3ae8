// JSON values as Python writes them, `["caf\u00e9", 1]`, converted to their canonical texts without making a string.
import type { Json, Texts } from "../../history/Texts.ts"
import { BACKSLASH, QUOTE, SPACE } from "./Format.ts"

const U = 0x75
const shortEscapes = Buffer.from('"\\/bfnrt')
const hexDigits = Array.from({ length: 256 }, (_, byte) => parseInt(String.fromCharCode(byte), 16))
const scratch = new Uint8Array(1 << 12)

/** The code unit of the `\uXXXX` at `at`, or NaN. */
const codeAt = (bytes: Uint8Array, at: number): number => {
  let code = bytes[at + 1] === U ? 0 : NaN
  for (let i = at + 2; i < at + 6; i++) code = 16 * code + hexDigits[bytes[i]!]!
  return code
}

/** The end of the escape whose backslash is at `at`, if JSON has that escape. */
export const endOfEscape = (bytes: Uint8Array, at: number): number | undefined => {
  if (codeAt(bytes, at) >= 0) return at + 6
  return shortEscapes.includes(bytes[at + 1]!) ? at + 2 : undefined
}

/** The number in `texts` of a valid scalar, or array of scalars, that is canonical but for escapes and spaces. */
export const numberOfEscaped = (texts: Texts, bytes: Uint8Array, start: number, end: number): number => {
  const length = end - start > scratch.length ? undefined : writeCanonical(bytes, start, end)
  if (length !== undefined) return texts.ofBytes(scratch, 0, length)
  return texts.of(JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString()) as Json)
}

/** Fills `scratch` and returns the length. Escapes of ASCII and of surrogates have more rules, and give `undefined`. */
const writeCanonical = (bytes: Uint8Array, start: number, end: number): number | undefined => {
  let length = 0
  let isInString = false
  for (let at = start; at < end; at++) {
    const byte = bytes[at]!
    if (byte === QUOTE) isInString = !isInString
    if (byte === BACKSLASH) {
      const code = codeAt(bytes, at)
      if (!(code >= 0x80) || (code >= 0xd800 && code < 0xe000)) return undefined
      // UTF-8 takes two or three bytes.
      if (code < 0x800) scratch[length++] = 0xc0 | (code >> 6)
      else {
        scratch[length++] = 0xe0 | (code >> 12)
        scratch[length++] = 0x80 | ((code >> 6) & 0x3f)
      }
      scratch[length++] = 0x80 | (code & 0x3f)
      at += 5
    } else if (isInString || byte !== SPACE) scratch[length++] = byte
  }
  return length
}
