/** Structural comparison of states and results. It does not use their Schemas, because it has to check those. */
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Option from "effect/Option"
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

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const step = (key: unknown): string =>
  typeof key === "string" && /^[A-Za-z_$][\w$]*$/.test(key) ? `.${key}` : `[${show(key)}]`

const kindOf = (value: object): string =>
  HashMap.isHashMap(value)
    ? "HashMap"
    : HashSet.isHashSet(value)
    ? "HashSet"
    : (Object.getPrototypeOf(value) as object | null)?.constructor?.name ?? "Object"

/** The entries of a map or a set. */
const entriesOf = (value: object): ReadonlyArray<readonly [unknown, unknown]> | undefined => {
  if (value instanceof Map || HashMap.isHashMap(value)) return [...value]
  if (value instanceof Set || HashSet.isHashSet(value)) return Array.from(value, (member) => [member, "a member"])
  return undefined
}

type Entries = NonNullable<ReturnType<typeof entriesOf>>

/** Objects as keys are matched by their structure, and the order does not count. */
const entriesDifference = (left: Entries, right: Entries, path: string): Difference | undefined => {
  const unmatched = new Map(right)
  for (const [key, value] of left) {
    const twin = unmatched.has(key) || !isObject(key)
      ? key
      : unmatched.keys().find((other) => difference(key, other, "") === undefined)
    if (!unmatched.has(twin)) return { path: path + step(key), left: show(value), right: "absent" }
    const found = difference(value, unmatched.get(twin), path, key)
    if (found !== undefined) return found
    unmatched.delete(twin)
  }
  for (const [key, value] of unmatched) return { path: path + step(key), left: "absent", right: show(value) }
  return undefined
}

/** Effect keeps caches, such as a hash, in properties of its values. */
const fieldsOf = (value: object): Entries =>
  Object.entries(Option.isOption(value) ? { value: Option.getOrUndefined(value), tag: value._tag } : value)
    .filter(([key, field]) => field !== undefined && !key.startsWith("~effect/"))

/**
 * `name` begins the path. A property that is `undefined` equals an absent one, and -0 equals 0, as in JSON.
 */
export const difference = (left: unknown, right: unknown, name: string, ...key: [unknown?]): Difference | undefined => {
  if (left === right || Object.is(left, right)) return undefined
  const path = key.length === 0 ? name : name + step(key[0])
  const here = (): Difference => ({ path, left: show(left), right: show(right) })
  if (!isObject(left) || !isObject(right) || kindOf(left) !== kindOf(right)) return here()
  if (left instanceof Date || left instanceof RegExp || left instanceof URL || ArrayBuffer.isView(left)) {
    return isDeepStrictEqual(left, right) ? undefined : here()
  }
  if (Array.isArray(left) && Array.isArray(right)) {
    return left.length === right.length ? entriesDifference([...left.entries()], [...right.entries()], path) : here()
  }
  return entriesDifference(entriesOf(left) ?? fieldsOf(left), entriesOf(right) ?? fieldsOf(right), path)
}
