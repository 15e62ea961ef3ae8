/** The objects of which a value consists. */
import { isComposite } from "./changes.ts"

/** The items, fields, or keys and values, in their own order. */
export const partsOf = (value: object): Iterable<unknown> =>
  Array.isArray(value) || value instanceof Set ? value : value instanceof Map ? [...value].flat() : Object.values(value)

/** Adds the objects in a value to `found`. */
export const objectsIn = (value: unknown, found = new Set<object>()): Set<object> => {
  if (!isComposite(value) || found.has(value)) return found
  found.add(value)
  for (const part of partsOf(value)) objectsIn(part, found)
  return found
}
