/** Equal values are one object. This file makes copies in which they are not, to see whether a function notices. */
import { isComposite } from "./changes.ts"
import { numbered, numberOf, same } from "./numbers.ts"

const { map, set } = {
  set: Object.create(Object.getPrototypeOf(same(new Set())) as object, {
    has: {
      value(this: ReadonlySet<unknown>, element: unknown): boolean {
        return same(this).has(element)
      }
    }
  }) as object,
  map: Object.create(Object.getPrototypeOf(same(new Map())) as object, {
    has: {
      value(this: ReadonlyMap<unknown, unknown>, key: unknown): boolean {
        return same(this).has(key)
      }
    },
    get: {
      value(this: ReadonlyMap<unknown, unknown>, key: unknown): unknown {
        const wanted = isComposite(key) ? same(key) : key
        for (const [other, at] of this) if (same(other) === wanted) return at
        return undefined
      }
    }
  }) as object
}

const partsApart = (value: object): object => {
  if (Array.isArray(value)) return value.map(apart)
  if (value instanceof Set) return Object.setPrototypeOf(new Set([...value].map(apart)), set) as object
  if (!(value instanceof Map)) return Object.fromEntries(Object.entries(value).map(([key, at]) => [key, apart(at)]))
  return Object.setPrototypeOf(new Map([...value].map(([key, at]) => [apart(key), apart(at)])), map) as object
}

/** A frozen copy of a result of `same`, in which each part is a new object. Its Sets and Maps look up by value. */
export const apart = (value: unknown): unknown =>
  isComposite(value) ? numbered(partsApart(value), numberOf(value)) : value
