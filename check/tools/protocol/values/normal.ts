/** A value's one form in TLA+, where sequences and records are functions: `[]` equals `{}` and `new Map()`. */
import { numberOf, valueOf } from "./numbers.ts"

export type Pair = readonly [key: unknown, value: unknown]

const isInteger = (key: string): boolean => /^(0|-?[1-9]\d*)$/.test(key) && Number.isSafeInteger(Number(key))

/** A function of TLA+: an array if its domain is 1..n, an object if its keys are strings or integers, or else a Map. */
export const functionOf = (pairs: ReadonlyArray<Pair>): unknown => {
  if (pairs.every(([key]) => Number.isInteger(key) && (key as number) >= 1 && (key as number) <= pairs.length)) {
    return pairs.toSorted(([a], [b]) => (a as number) - (b as number)).map(([, value]) => value)
  }
  const plain = pairs.every(([key]) => typeof key === "string" ? !isInteger(key) : Number.isSafeInteger(key))
  return plain ? Object.fromEntries(pairs) : new Map(pairs)
}

/** The keys and values of an array, object or Map. The keys of an array count from 1. */
export const pairsOf = (value: object): ReadonlyArray<Pair> => {
  if (Array.isArray(value)) return value.map((item, k) => [k + 1, item])
  if (value instanceof Map) return [...value]
  return Object.entries(value).map(([key, field]) => [isInteger(key) ? Number(key) : key, field])
}

const normals: Array<number | undefined> = []

const normalValue = (part: unknown): unknown => valueOf(normal(numberOf(part)))

/** TLA+ has one kind of integer. */
const normalAtom = (n: number): number => {
  const atom = valueOf(n)
  return typeof atom === "bigint" && Number.isSafeInteger(Number(atom)) ? numberOf(Number(atom)) : n
}

/** The number of the normal form of the value with number `n`. */
export const normal = (n: number): number => {
  if (n < 0) return normalAtom(n)
  while (normals.length <= n) normals.push(undefined)
  const value = valueOf(n) as object
  return normals[n] ??= numberOf(
    value instanceof Set
      ? new Set([...value].map(normalValue))
      : functionOf(pairsOf(value).map(([key, at]) => [normalValue(key), normalValue(at)]))
  )
}
