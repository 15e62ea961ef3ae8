/** Names the part of a student's snapshot that has changed. */
import { isDeepStrictEqual } from "node:util"

const partsOf = (value: unknown): ReadonlyMap<string, unknown> => {
  if (value instanceof Map) return new Map([...value].map(([key, part]) => [`.get(${JSON.stringify(key)})`, part]))
  if (Array.isArray(value)) return new Map(value.map((part, k) => [`[${k}]`, part]))
  return new Map(typeof value === "object" ? Object.entries(value ?? {}).map(([key, part]) => [`.${key}`, part]) : [])
}

/** The parts of a value that contains itself would never end. */
const longestPath = 80

/** An expression for the innermost part that both values have, and in which they differ. */
export const changedPart = (before: unknown, after: unknown, path: string): string => {
  const now = partsOf(after)
  const changed = [...partsOf(before)].find(([key, part]) => now.has(key) && !isDeepStrictEqual(part, now.get(key)))
  if (changed === undefined || path.length > longestPath) return path
  return changedPart(changed[1], now.get(changed[0]), path + changed[0])
}
