/** Equal values are one object. This file makes copies in which they are not, for functions that could notice. */
import { isComposite } from "./changes.ts"
import { adding, setHas } from "./collections.ts"
import { methods, numbered, numberOf, same } from "./numbers.ts"

const asSet = adding({
  ...methods.set,
  has(this: ReadonlySet<unknown>, element: unknown): boolean {
    return typeof element === "object" ? same(this).has(element) : setHas.call(this, element)
  }
})

const asMap = adding({
  ...methods.map,
  has(this: ReadonlyMap<unknown, unknown>, key: unknown): boolean {
    return same(this).has(key)
  },
  get(this: ReadonlyMap<unknown, unknown>, key: unknown): unknown {
    const wanted = isComposite(key) ? same(key) : key
    for (const [other, at] of this) if (same(other) === wanted) return at
    return undefined
  }
})

const withCopies = (value: object): object => {
  if (Array.isArray(value)) return Array.from(value, apart)
  if (value instanceof Set) return asSet(new Set(Array.from(value, apart)))
  if (value instanceof Map) return asMap(new Map(Array.from(value, ([key, at]) => [apart(key), apart(at)])))
  return Object.fromEntries(Object.entries(value).map(([key, at]) => [key, apart(at)]))
}

/** A frozen copy of a result of `same`, in which each part is a new object. Its Sets and Maps look up by value. */
export const apart = (value: unknown): unknown =>
  isComposite(value) ? numbered(withCopies(value), numberOf(value)) : value
