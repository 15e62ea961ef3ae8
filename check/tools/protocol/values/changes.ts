/** The places in which two values differ. */
import { pairsOf } from "./normal.ts"
import type { Pair } from "./normal.ts"
import { same } from "./numbers.ts"
import { show } from "./show.ts"

/** `undefined` means that this side has nothing at the path. With `inSet`, only one side has the element. */
export interface Change {
  readonly path: string
  readonly before: unknown
  readonly after: unknown
  readonly inSet?: true
}

export const isComposite = (value: unknown): value is object => typeof value === "object" && value !== null

/** The path of the part at this key. */
export const pathTo = (path: string, key: unknown): string =>
  typeof key !== "string" || !/^[\w$]+$/.test(key) ? `${path}[${show(key)}]` : path === "" ? key : `${path}.${key}`

/** `path` names the whole value. `firstIndex` is the index of an array's first item: 1 in TLA+, 0 in TypeScript. */
export const changes = (before: unknown, after: unknown, path = "", firstIndex: 0 | 1 = 1): ReadonlyArray<Change> => {
  if (before === after) return []
  if (!isComposite(before) || !isComposite(after)) return [{ path, before, after }]
  const [old, now] = [same(before), same(after)]
  if (old === now) return []
  const whole = [{ path, before: old, after: now }]
  if (old instanceof Set && now instanceof Set) {
    return [
      ...[...old.difference(now)].map((element): Change => ({ path, before: element, after: undefined, inSet: true })),
      ...[...now.difference(old)].map((element): Change => ({ path, before: undefined, after: element, inSet: true }))
    ]
  }
  if (old instanceof Set || now instanceof Set) return whole
  const pairs = (value: object): Iterable<Pair> =>
    firstIndex === 0 && Array.isArray(value) ? value.entries() : pairsOf(value)
  const [from, to] = [new Map(pairs(old)), new Map(pairs(now))]
  // An array against a function from 0 would differ at every index.
  const shifted = Array.isArray(old) !== Array.isArray(now) && from.has(0) !== to.has(0)
  if (shifted && from.size > 0 && to.size > 0) return whole
  const found = [...new Set([...from.keys(), ...to.keys()])]
    .flatMap((key) => changes(from.get(key), to.get(key), pathTo(path, key), firstIndex))
  return found.length > 0 ? found : whole
}
