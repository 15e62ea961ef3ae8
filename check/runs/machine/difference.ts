/** Structural comparison of states and results. It does not use their Schemas, because it has to check those. */
import * as BigDecimal from "effect/BigDecimal"
import * as Chunk from "effect/Chunk"
import * as DateTime from "effect/DateTime"
import * as Equal from "effect/Equal"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Redacted from "effect/Redacted"
import { inspect, isDeepStrictEqual } from "node:util"

/** The first place at which two values differ, and what each has there. */
export interface Difference {
  readonly path: string
  readonly left: string
  readonly right: string
}

const longest = 160

/** A value on one short line. */
export const show = (value: unknown): string => {
  const text = inspect(value, { depth: 5, breakLength: Infinity, compact: true }).replaceAll(/\s*\n\s*/g, " ")
  return text.length <= longest ? text : `${text.slice(0, longest)}…`
}

const at = (path: string, left: unknown, right: unknown): Difference => ({ path, left: show(left), right: show(right) })

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const step = (key: unknown): string =>
  typeof key === "string" && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${show(key)}]`

/** The class, and the tag that an Option or a Result inherits. */
const kindOf = (value: object): string => {
  const prototype: { readonly _tag?: unknown } = Object.getPrototypeOf(value) ?? {}
  return `${prototype.constructor?.name} ${String(prototype._tag)}`
}

type Entries = ReadonlyArray<readonly [unknown, unknown]>

const entriesOf = (value: object): Entries => {
  if (value instanceof Map || HashMap.isHashMap(value)) return [...value]
  if (value instanceof Set || HashSet.isHashSet(value)) return Array.from(value, (member) => [member, "a member"])
  if (Array.isArray(value) || Chunk.isChunk(value)) return Array.from(value, (item, n) => [n, item])
  const fields = Object.entries(value instanceof Error ? { ...value, message: value.message } : value)
  return fields.filter(([key, field]) => field !== undefined && !key.startsWith("~effect/"))
}

/** These keep caches in their fields, or hide their content. */
const isOpaque = (value: object): boolean =>
  DateTime.isDateTime(value) || BigDecimal.isBigDecimal(value) || Redacted.isRedacted(value)

const isBuiltIn = (value: object): boolean =>
  value instanceof Date || value instanceof RegExp || value instanceof URL || ArrayBuffer.isView(value)

/** The paths of what these two functions return are relative. `above` has the objects that contain `left`. */
const ofEntries = (left: Entries, right: Entries, above: Set<object>): Difference | undefined => {
  const unmatched = new Map(right)
  for (const [key, value] of left) {
    const twin = unmatched.has(key) || !isObject(key)
      ? key
      : unmatched.keys().find((other) => ofValues(key, other, above) === undefined)
    if (!unmatched.has(twin)) return { path: step(key), left: show(value), right: "absent" }
    const found = ofValues(value, unmatched.get(twin), above)
    if (found !== undefined) return { ...found, path: step(key) + found.path }
    unmatched.delete(twin)
  }
  for (const [key, value] of unmatched) return { path: step(key), left: "absent", right: show(value) }
  return undefined
}

const ofValues = (left: unknown, right: unknown, above: Set<object>): Difference | undefined => {
  if (left === right || Object.is(left, right)) return undefined
  // Functions and cycles are left to the Schemas, which refuse them with a better message.
  if ((typeof left === "function" && typeof right === "function") || above.has(left as object)) return undefined
  if (!isObject(left) || !isObject(right) || kindOf(left) !== kindOf(right)) return at("", left, right)
  if (isOpaque(left)) return Equal.equals(left, right) ? undefined : at("", left, right)
  if (isBuiltIn(left)) return isDeepStrictEqual(left, right) ? undefined : at("", left, right)
  if (Array.isArray(left) && left.length !== (right as typeof left).length) return at("", left, right)
  above.add(left)
  const found = ofEntries(entriesOf(left), entriesOf(right), above)
  const isReordered = found === undefined && (left instanceof Map || left instanceof Set)
    && ofValues([...left.keys()], [...(right as typeof left).keys()], above) !== undefined
  above.delete(left)
  return isReordered ? at("", left, right) : found
}

/**
 * `name` begins the path. A property that is `undefined` equals an absent one, -0 equals 0, and the order of properties
 * does not count.
 */
export const difference = (left: unknown, right: unknown, name: string): Difference | undefined => {
  const found = ofValues(left, right, new Set())
  return found && { ...found, path: name + found.path }
}
