/** Writable copies of frozen states. A change in such a copy shows where it is, also outside strict mode. */
import { isPlain } from "../../../src/replica/state/objects.ts"

/** Instances of other classes stay as they are. */
export const thawed = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(thawed)
  if (value instanceof Date) return new Date(value)
  if (value instanceof Set) return new Set(Array.from(value, thawed))
  if (value instanceof Map) return new Map(Array.from(value, ([key, entry]) => [key, thawed(entry)]))
  if (!isPlain(value)) return value
  const fields = Object.fromEntries(Object.entries(value).map(([key, field]) => [key, thawed(field)]))
  return Object.setPrototypeOf(fields, Object.getPrototypeOf(value))
}
