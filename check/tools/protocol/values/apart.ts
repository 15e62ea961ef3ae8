/** Equal values are one object. This file makes copies in which they are not, to see whether a function notices. */
import { isComposite } from "./changes.ts"
import { adding } from "./collections.ts"
import { methods, numbered, numberOf, same, setField } from "./numbers.ts"

const asSet = adding({
  ...methods.set,
  has(this: ReadonlySet<unknown>, element: unknown): boolean {
    return same(this).has(element)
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

const partsApart = (value: object): object => {
  if (Array.isArray(value)) return Array.from(value, apart)
  if (value instanceof Set) return asSet(new Set([...value].map(apart)))
  if (value instanceof Map) return asMap(new Map([...value].map(([key, at]) => [apart(key), apart(at)])))
  const fields = {}
  for (const key of Object.keys(value)) setField(fields, key, apart((value as Record<string, unknown>)[key]))
  return fields
}

/** A frozen copy of a result of `same`, in which each part is a new object. Its Sets and Maps look up by value. */
export const apart = (value: unknown): unknown =>
  isComposite(value) ? numbered(partsApart(value), numberOf(value)) : value
