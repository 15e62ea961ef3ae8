/**
 * Redis glob patterns: `*` matches any bytes, `?` one byte, `[abc]`, `[^a]` and `[a-z]` one byte of a class, and `\`
 * escapes the next byte. A pattern may be megabytes long, so it is read in place and takes no further memory.
 */
import type { Bytes } from "../../wire/Resp.ts"

/** The position after the class whose content begins at `at`; `undefined`: the byte is not in the class. */
const afterClass = (pattern: Bytes, at: number, byte: Bytes): number | undefined => {
  const isNot = pattern[at] === "^"
  let isIn = false
  let n = isNot ? at + 1 : at
  while (n < pattern.length && pattern[n] !== "]") {
    if (pattern[n] === "\\" && n + 1 < pattern.length) n++
    const first = pattern[n]!
    const isRange = pattern[n + 1] === "-" && n + 2 < pattern.length
    const last = isRange ? pattern[n + 2]! : first
    isIn ||= (byte >= first && byte <= last) || (byte >= last && byte <= first)
    n += isRange ? 3 : 1
  }
  return isIn === isNot ? undefined : n + 1
}

/** The position after the token at `at`, which is no `*`; `undefined`: the token does not match the byte. */
const afterToken = (pattern: Bytes, at: number, byte: Bytes): number | undefined => {
  if (pattern[at] === "?") return at + 1
  if (pattern[at] === "[") return afterClass(pattern, at + 1, byte)
  const literal = pattern[at] === "\\" && at + 1 < pattern.length ? at + 1 : at
  return pattern[literal] === byte ? literal + 1 : undefined
}

/** Whether a key matches the pattern, in O(key length × pattern length) time. */
export const fits = (pattern: Bytes): (key: Bytes) => boolean => (key) => {
  let [token, at] = [0, 0]
  /** The positions after the last `*`, which may take one more byte. */
  let [starToken, starAt] = [-1, 0]
  while (at < key.length) {
    if (pattern[token] === "*") {
      starToken = ++token
      starAt = at
      continue
    }
    const next = afterToken(pattern, token, key[at]!)
    if (next === undefined && starToken < 0) return false
    token = next ?? starToken
    at = next === undefined ? ++starAt : at + 1
  }
  while (pattern[token] === "*") token++
  return token >= pattern.length
}

/** Whether a text that begins with `head` may match the pattern. */
export const mayBeginWith = (pattern: Bytes, head: Bytes): boolean => {
  let token: number | undefined = 0
  for (const byte of head) {
    if (pattern[token] === "*") return true
    token = afterToken(pattern, token, byte)
    if (token === undefined) return false
  }
  return true
}

/** The text with which every match of the pattern begins. */
export const literalPrefix = (pattern: Bytes): Bytes =>
  /^(?:[^*?[\\]|\\.)*/s.exec(pattern)![0].replaceAll(/\\(.)/gs, "$1")
