/** What Node distinguishes in equal values: which parts are one object, the order of insertion, duplicates, and -0. */
import { isComposite, numberOf } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"

const partsOf = (value: object): Iterable<unknown> =>
  Array.isArray(value) || value instanceof Set ? value : value instanceof Map ? [...value].flat() : Object.values(value)

/** Adds the objects in a value to `found`. */
export const objectsIn = (value: unknown, found = new Set<object>()): Set<object> => {
  if (!isComposite(value) || found.has(value)) return found
  found.add(value)
  for (const part of partsOf(value)) objectsIn(part, found)
  return found
}

/** A hash of those differences. `constants` numbers the objects that the user's code can also reach without a state. */
export const shapeOf = (state: object, constants: WeakMap<object, number>): number => {
  const met = new Map<object, number>()
  let hash = 0
  const mix = (word: number): void => {
    hash = Math.imul(hash ^ word, 0x9e3779b1)
    hash ^= hash >>> 15
  }
  const visit = (value: unknown): void => {
    if (!isComposite(value)) return mix(Object.is(value, -0) ? 1 : numberOf(value))
    if (isNumbered(value)) return mix(~numberOf(value) << 8)
    const earlier = met.get(value)
    if (earlier !== undefined) return mix(2 + 4 * earlier)
    met.set(value, met.size)
    mix(3 + 4 * (constants.get(value) ?? 0))
    if (Object.getPrototypeOf(value) === Object.prototype) for (const key in value) mix(numberOf(key))
    for (const part of partsOf(value)) visit(part)
    mix(4)
  }
  for (const part of Object.values(state)) visit(part)
  return hash
}
