/** Places in values, as Redis counts them. */
import { numberIn } from "../../kv/Map.ts"
import type { Bytes } from "../../wire/Resp.ts"

/** Any integer of 64 bits. Large ones aren't exact, but no value is as long. */
export const readPlace = (word: Bytes): number | undefined => {
  const n = numberIn(word)
  return n === null ? undefined : Number(n)
}

/**
 * Where a part begins, and the place behind it. Both ends are included, and negative ones are counted from the end of the value; what
 * would be before its beginning is its first place.
 */
export const partOf = (first: bigint, last: bigint, length: number): readonly [begin: number, end: number] => {
  if (first < 0 && last < 0 && first > last) return [0, 0]
  const place = (n: bigint): number => Math.max(0, Number(n) + (n < 0 ? length : 0))
  return [place(first), Math.min(length, place(last) + 1)]
}
