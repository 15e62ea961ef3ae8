// Integers beyond 2^53. A number would round them, so a history has them as strings of their digits.

export const isLargeInteger = (value: unknown): value is string =>
  typeof value === "string" && /^-?[1-9]\d{15,}$/.test(value) && !Number.isSafeInteger(Number(value))

/** The integer as a history has it. */
export const fromBigInt = (integer: bigint): number | string =>
  Number.isSafeInteger(Number(integer)) ? Number(integer) : String(integer)

/** The exact sum of integers: a number or, beyond 2^53, a string of digits. */
export const exactSum = (a: number | string, b: number): number | string => {
  if (typeof a === "number" && Number.isSafeInteger(a + b)) return a + b
  return fromBigInt(BigInt(a) + BigInt(b))
}

/** The first large integer in a value, at any depth. */
export const largeIntegerIn = (value: unknown): string | undefined => {
  if (typeof value !== "object" || value === null) return isLargeInteger(value) ? value : undefined
  return Object.values(value).map(largeIntegerIn).find((found) => found !== undefined)
}
