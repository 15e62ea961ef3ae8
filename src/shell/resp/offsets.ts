/** Offsets and ranges within values, as Redis counts them. */
import { numberIn } from "../../kv/Map.ts"
import type { Bytes } from "../../wire/Resp.ts"

/** Parses any 64-bit integer. Large ones lose precision, but no value is that long. */
export const parseOffset = (word: Bytes): number | undefined => {
  const n = numberIn(word)
  return n === null ? undefined : Number(n)
}

/**
 * Converts an inclusive range to a half-open one. Negative offsets count from the end of the value, and offsets before
 * its start are clamped to 0.
 */
export const byteRange = (first: bigint, last: bigint, length: number): readonly [begin: number, end: number] => {
  if (first < 0 && last < 0 && first > last) return [0, 0]
  const place = (n: bigint): number => Math.max(0, Number(n) + (n < 0 ? length : 0))
  return [place(first), Math.min(length, place(last) + 1)]
}
