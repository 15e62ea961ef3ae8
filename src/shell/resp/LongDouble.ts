/**
 * The `long double` of x86-64, in which Redis computes INCRBYFLOAT: a 64-bit significand, rounded to nearest, ties to
 * even. The arithmetic is done on integers, so every machine stores the same result.
 */
import type { Bytes } from "../../wire/Resp.ts"

/** A multiple of the least subnormal number. A magnitude of `infinity` or more is not finite. */
export type LongDouble = bigint

const significandBits = 64
const one: LongDouble = 1n << 16_445n
const infinity: LongDouble = one << 16_384n

/** Redis parses no longer text. */
const longestText = 5119

/** With an exponent of this magnitude, every such text overflows or underflows in base 2 and in base 10. */
const largestExponent = 40_000

/** Redis prints with `%.17Lf`. */
const decimals = 17

const magnitudeOf = (n: bigint): bigint => n < 0n ? -n : n

const bitLength = (n: bigint): number => {
  const hex = n.toString(16)
  return 4 * (hex.length - 1) + 32 - Math.clz32(Number.parseInt(hex[0]!, 16))
}

/** The nearest integer, ties to even. Neither number is negative. */
const divide = (dividend: bigint, divisor: bigint): bigint => {
  const quotient = dividend / divisor
  const twiceRest = 2n * (dividend - quotient * divisor)
  return twiceRest > divisor || (twiceRest === divisor && quotient % 2n === 1n) ? quotient + 1n : quotient
}

/** The representable number that is nearest to the quotient. */
const nearest = (dividend: bigint, divisor: bigint): LongDouble => {
  if (dividend < 0n) return -nearest(-dividend, divisor)
  const dropped = BigInt(Math.max(0, bitLength(dividend / divisor) - significandBits))
  return divide(dividend, divisor << dropped) << dropped
}

/** `digits` times `base` to the power of `exponent`; `undefined` on overflow, and on underflow to zero. */
const scaled = (digits: bigint, base: bigint, exponent: number): LongDouble | undefined => {
  if (digits === 0n) return 0n
  if (Math.abs(exponent) > largestExponent) return undefined
  const power = base ** BigInt(Math.abs(exponent))
  const n = exponent < 0 ? nearest(digits * one, power) : nearest(digits * power * one, 1n)
  return n === 0n || n >= infinity ? undefined : n
}

const decimal = /^(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([-+]?\d+))?$/i
const hexadecimal = /^0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([-+]?\d+))?$/i

const parseMagnitude = (text: Bytes): LongDouble | undefined => {
  if (/^inf(inity)?$/i.test(text)) return infinity
  const hex = hexadecimal.exec(text)
  const [, whole, fraction = "", exponent = "0"] = hex ?? decimal.exec(text) ?? []
  if (whole === undefined) return undefined
  return hex === null
    ? scaled(BigInt(whole + fraction), 10n, Number(exponent) - fraction.length)
    : scaled(BigInt(`0x${whole}${fraction}`), 2n, Number(exponent) - 4 * fraction.length)
}

/** As `strtold` reads the whole text; `undefined`: Redis rejects it. */
export const parse = (text: Bytes): LongDouble | undefined => {
  if (text.length > longestText) return undefined
  const magnitude = parseMagnitude(text.replace(/^[-+]/, ""))
  return magnitude !== undefined && text.startsWith("-") ? -magnitude : magnitude
}

/** `undefined`: the sum is infinite or not a number. */
export const add = (a: LongDouble, b: LongDouble): LongDouble | undefined => {
  const sum = nearest(a + b, 1n)
  return [a, b, sum].every((n) => magnitudeOf(n) < infinity) ? sum : undefined
}

/** Without an exponent, trailing zeros or a negative zero. */
export const format = (n: LongDouble): Bytes => {
  const rounded = divide(magnitudeOf(n) * 10n ** BigInt(decimals), one)
  const digits = `${rounded}`.padStart(decimals + 1, "0")
  const fraction = `.${digits.slice(-decimals)}`.replace(/\.?0*$/, "")
  return `${n < 0n && rounded > 0n ? "-" : ""}${digits.slice(0, -decimals)}${fraction}`
}
