/** Appends that cost no more memory than their bytes. */

/** The minimum number of bytes of a value for each of its uncopied parts. */
const bytesPerPart = 2 ** 10

/** The greatest power of two up to `n`, or 1. */
const powerOfTwo = (n: number): number => 2 ** (31 - Math.clz32(Math.max(1, n)))

/**
 * `value + more`. V8 keeps the operands of `+` as parts, at 32 bytes each or more, so a value that grows by single
 * bytes would need 32 times its length. `join` copies the parts into one string. It runs whenever the length passes a
 * multiple of `step`, which bounds both the number of parts and the average cost of an append.
 */
export const extended = (value: string, more: string): string => {
  const step = powerOfTwo(value.length / bytesPerPart) * powerOfTwo(more.length)
  return value.length % step + more.length < step ? value + more : [value, more].join("")
}
