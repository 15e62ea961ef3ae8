/**
 * Redis glob patterns: `*` matches any bytes, `?` one byte, `[abc]`, `[^a]` and `[a-z]` one byte of a class, and `\`
 * escapes the next byte.
 */
import type { Bytes } from "../../wire/Resp.ts"

type One = (byte: Bytes) => boolean

/** `any`: as many bytes as it takes. */
type Token = One | "any"

/** What is in brackets, up to the closing one or the end. */
const setFrom = (pattern: Bytes, at: number): readonly [One, end: number] => {
  const isNot = pattern[at] === "^"
  const ranges: Array<readonly [first: Bytes, last: Bytes]> = []
  let n = isNot ? at + 1 : at
  while (n < pattern.length && pattern[n] !== "]") {
    if (pattern[n] === "\\" && n + 1 < pattern.length) n++
    const first = pattern[n]!
    const isRange = pattern[n + 1] === "-" && n + 2 < pattern.length
    const last = isRange ? pattern[n + 2]! : first
    ranges.push(first <= last ? [first, last] : [last, first])
    n += isRange ? 3 : 1
  }
  return [(byte) => ranges.some(([first, last]) => byte >= first && byte <= last) !== isNot, n + 1]
}

const tokensOf = (pattern: Bytes): ReadonlyArray<Token> => {
  const tokens: Array<Token> = []
  for (let at = 0; at < pattern.length;) {
    const byte = pattern[at++]!
    if (byte === "*") tokens.push("any")
    else if (byte === "?") tokens.push(() => true)
    else if (byte === "[") {
      const [one, end] = setFrom(pattern, at)
      tokens.push(one)
      at = end
    } else {
      const meant = byte === "\\" && at < pattern.length ? pattern[at++]! : byte
      tokens.push((other) => other === meant)
    }
  }
  return tokens
}

/** Whether a key matches the pattern, in O(key length × pattern length) time. */
export const fits = (pattern: Bytes): (key: Bytes) => boolean => {
  const tokens = tokensOf(pattern)
  return (key) => {
    let [token, at] = [0, 0]
    /** After the last `*`, which may take one byte more. */
    let again: readonly [token: number, at: number] | undefined
    while (at < key.length) {
      const next = tokens[token]
      if (next === "any") again = [++token, at]
      else if (next !== undefined && next(key[at]!)) {
        token++
        at++
      } else if (again === undefined) return false
      else {
        again = [again[0], again[1] + 1]
        ;[token, at] = again
      }
    }
    return tokens.slice(token).every((left) => left === "any")
  }
}
