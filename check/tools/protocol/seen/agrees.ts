/**
 * Compares a value of an implementation with one of the specification. JSON has neither sets nor maps, so the
 * specification's value decides how an array is read: as a sequence, as a set, or as the pairs of a function.
 */
import { pairsOf } from "../values/index.ts"

type Pairs = ReadonlyArray<readonly [unknown, unknown]>

/** Instances of other classes, such as Date, have no counterpart in TLA+. */
const isComposite = (value: unknown): value is object =>
  typeof value === "object" && value !== null
  && (Array.isArray(value) || value instanceof Set || value instanceof Map
    || Object.prototype.toString.call(value) === "[object Object]")

const isRecord = (value: object): value is Readonly<Record<string, unknown>> => !(Symbol.iterator in value)

const isPair = (value: unknown): boolean => Array.isArray(value) && value.length === 2

const elementsOf = (seen: object): ReadonlyArray<unknown> | undefined =>
  Array.isArray(seen) ? seen : seen instanceof Set ? [...seen] : undefined

/** The pairs of a seen function. A field that is `undefined` is absent. */
const seenPairs = (seen: object, own: object): Pairs => {
  if (Array.isArray(seen)) return !Array.isArray(own) && seen.every(isPair) ? seen : pairsOf([...seen])
  return pairsOf(seen).filter(([, value]) => value !== undefined)
}

/** The keys of an object are strings, so "1" and 1 are one key, and so are "true" and TRUE. */
const keysAgree = (seen: unknown, own: unknown): boolean =>
  agrees(seen, own) || (!isComposite(seen) && !isComposite(own) && String(seen) === String(own))

/** Whether each item of either list matches one of the other. The search starts behind the previous match. */
const correspond = <T>(seen: ReadonlyArray<T>, own: ReadonlyArray<T>, match: (seen: T, own: T) => boolean): boolean => {
  const unmatched = new Set(own)
  let next = 0
  for (const item of seen) {
    let left = own.length
    while (left > 0 && !match(item, own[next % own.length]!)) {
      left--
      next++
    }
    if (left === 0) return false
    unmatched.delete(own[next++ % own.length]!)
  }
  return [...unmatched].every((rest) => seen.some((item) => match(item, rest)))
}

export const agrees = (seen: unknown, own: unknown): boolean => {
  if (seen === own) return true
  if (typeof seen === "bigint") return Number(seen) === own
  if (!isComposite(seen) || !isComposite(own)) return false
  if (own instanceof Set) {
    const elements = elementsOf(seen)
    if (elements === undefined || elements.length < own.size) return false
    return elements.every((element) => typeof element !== "object" && own.has(element))
      ? new Set(elements).size === own.size
      : correspond(elements, [...own], agrees)
  }
  if (seen instanceof Set) return false
  if (Array.isArray(seen) && Array.isArray(own)) {
    return seen.length === own.length && own.every((item, k) => agrees(seen[k], item))
  }
  if (isRecord(seen) && isRecord(own)) {
    const keys = Object.keys(seen).filter((key) => seen[key] !== undefined)
    return keys.length === Object.keys(own).length
      && keys.every((key) => Object.hasOwn(own, key) && agrees(seen[key], own[key]))
  }
  const [pairs, ownPairs] = [seenPairs(seen, own), pairsOf(own)]
  return pairs.length === ownPairs.length
    && correspond(pairs, ownPairs, (a, b) => keysAgree(a[0], b[0]) && agrees(a[1], b[1]))
}

/** The seen value with the specification's own parts where they agree, so that `changes` finds only what differs. */
export const aligned = (seen: unknown, own: unknown): unknown => {
  if (agrees(seen, own)) return own
  if (typeof seen === "object" && seen !== null && !isComposite(seen)) return Object.prototype.toString.call(seen)
  if (!isComposite(seen) || !isComposite(own)) return seen
  if (own instanceof Set) {
    const elements = elementsOf(seen)?.map((item) => [...own].find((element) => agrees(item, element)) ?? item)
    return elements === undefined ? seen : new Set(elements)
  }
  if (seen instanceof Set) return seen
  if (Array.isArray(seen) && Array.isArray(own)) return seen.map((item, k) => aligned(item, own[k]))
  const ownPairs = pairsOf(own)
  return new Map(
    seenPairs(seen, own).map(([key, value]) => {
      const pair = ownPairs.find(([ownKey]) => keysAgree(key, ownKey))
      return pair === undefined ? [key, value] : [pair[0], aligned(value, pair[1])]
    })
  )
}
