/**
 * Numbers for values: equal values have one number and one deeply frozen object. A value is a plain object, an array,
 * a Set, a Map, a string, a number, a bigint, a boolean or null.
 *
 * The table belongs to the process and keeps each distinct value once, because callers keep numbers and compare the
 * objects by identity. Only the objects from `borrow` are freed. Repeating a run adds nothing to the table.
 */
import { Ints } from "../../explorer/Tables.ts"
import { adding, methodsBy } from "./collections.ts"
import { defectOf, isRecord } from "./defect.ts"
import { compareNumbered } from "./order.ts"
import { ProtocolError } from "./ProtocolError.ts"
import { doubled, Rows } from "./Rows.ts"

/** An audit replaces the global constructors. */
const { Map, Set } = globalThis

/** The first word of a row. The parts' numbers follow: of a record or Map, each key and then its value. */
export const [array, record, set, map] = [0, 1, 2, 3]
export const rows = new Rows()
/** Composite values have the numbers from 0 on. Their objects are made when they are first needed. */
const composites: Array<object | undefined> = []
/** Per composite value: how many more times its object may be freed. A result of `valueOf` stays. */
const releasesLeft = new Ints()
/** A state needs its values when it is found and when it is expanded. A value that is needed after that recurs. */
const mostReleases = 2
/** Atoms have negative numbers `~k`: `k` is odd for a small integer, and twice the index in `atoms` otherwise. */
const atoms: Array<unknown> = []
const atomNumbers = new Map<unknown, number>()
const lowestSmall = -1024

/** The rows of the values that are being numbered, innermost last. */
let stack = new Int32Array(1 << 12)
let top = 0

/** Its constructor returns the argument, so that a subclass can add a private field to any object. */
class Returning {
  constructor(target: object) {
    return target
  }
}

/** The number of a composite value, kept in the object itself: faster than a WeakMap, and equally invisible. */
class Stamp extends Returning {
  readonly #number: number

  constructor(target: object, number: number) {
    super(target)
    this.#number = number
  }

  static of(value: object): number {
    return #number in value ? value.#number : -1
  }
}

/** Freezes an object whose value has the number `n`. */
export const numbered = (value: object, n: number): object => Object.freeze(new Stamp(value, n))

export const isNumbered = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Stamp.of(value) >= 0

export const valueOf = (n: number): unknown => {
  if (n < 0) return (~n & 1) === 1 ? (~n >> 1) + lowestSmall : atoms[~n >> 1]
  releasesLeft.items[n] = 0
  return composites[n] ?? build(n)
}

/** The values whose objects `borrow` has made, and the number of them at which they are released. */
const borrowed = new Ints()
const mostBorrowed = 32_768

/** As `valueOf`, but a later call gives the same object only until `releaseBorrowed`. */
export const borrow = (n: number): unknown => {
  if (n < 0) return valueOf(n)
  if (composites[n] !== undefined) return composites[n]
  borrowed.push(n)
  return build(n)
}

/** Frees the older half of the objects that were only borrowed, if they are many. A row is far smaller than its object. */
export const releaseBorrowed = (): void => {
  const { items, length } = borrowed
  if (length < mostBorrowed) return
  const half = length >> 1
  for (const n of items.subarray(0, half)) if (releasesLeft.items[n]!-- > 0) composites[n] = undefined
  items.copyWithin(0, half, length)
  borrowed.length -= half
}

/** Whether this is the result of `valueOf(n)`. */
const isValueOf = (value: unknown, n: number): boolean =>
  n < 0 ? value === valueOf(n) : value !== undefined && value === composites[n]

/** The row of a composite value. It must not be changed. */
export const rowOf = (n: number): Int32Array => rows.items.subarray(rows.start(n), rows.start(n + 1))

const push = (n: number): void => {
  if (top === stack.length) stack = doubled(stack)
  stack[top++] = n
}

const pushRow = (n: number): void => {
  const { items } = rows
  const [start, end] = [rows.start(n), rows.start(n + 1)]
  while (top + end - start > stack.length) stack = doubled(stack)
  const words = stack
  for (let at = start, to = top; at < end;) words[to++] = items[at++]!
  top += end - start
}

/** The positions in `items` of the elements (`width` 1) or keys (2) of a row, in the order of their values. */
const sorted = (items: Int32Array, start: number, end: number, width: number): ReadonlyArray<number> => {
  const positions: Array<number> = []
  for (let at = start; at < end; at += width) positions.push(at)
  const order = (a: number, b: number): number => compareNumbered(items[a]!, items[b]!, valueOf)
  // For short lists, insertion is several times as fast as `sort`.
  if (positions.length > 32) return positions.sort(order)
  for (let k = 1; k < positions.length; k++) {
    const position = positions[k]!
    let to = k
    for (; to > 0 && order(positions[to - 1]!, position) > 0; to--) positions[to] = positions[to - 1]!
    positions[to] = position
  }
  return positions
}

const objectOf = (items: Int32Array, start: number, end: number): object => {
  const kind = items[start++]
  if (kind === array) {
    const list: Array<unknown> = []
    for (let at = start; at < end; at++) list.push(valueOf(items[at]!))
    return list
  }
  const positions = sorted(items, start, end, kind === set ? 1 : 2)
  if (kind === set) return asSet(new Set(positions.map((at) => valueOf(items[at]!))))
  if (kind === map) {
    const pairs = positions.map((at) => [valueOf(items[at]!), valueOf(items[at + 1]!)] as const)
    return asMap(new Map(pairs))
  }
  const fields = {}
  for (const at of positions) setField(fields, valueOf(items[at]!) as string, valueOf(items[at + 1]!))
  return fields
}

/** Adds a field to a record, even if its name is `__proto__`. */
export const setField = (fields: Record<string, unknown>, key: string, value: unknown): void => {
  if (key !== "__proto__") fields[key] = value
  else Object.defineProperty(fields, key, { value, enumerable: true })
}

const build = (n: number): object => composites[n] = numbered(objectOf(rows.items, rows.start(n), rows.start(n + 1)), n)

/** Numbers the row on top of the stack, and removes it. */
const close = (start: number): number => {
  const n = rows.add(stack, start, top)
  if (n === composites.length) {
    releasesLeft.push(mostReleases)
    composites.push(undefined)
  }
  top = start
  return n
}

/** Thrown at the first part that is not a value; `defectOf` then finds the words. */
const invalid = new ProtocolError("the value cannot be part of a state")

/** Inserts a key and its value into the sorted row that starts at `start`. */
const insert = (start: number, key: number, value: number): void => {
  let at = top
  push(0)
  push(0)
  const words = stack
  for (; at > start + 1 && words[at - 2]! >= key; at -= 2) {
    if (words[at - 2] === key) throw invalid
    words[at] = words[at - 2]!
    words[at + 1] = words[at - 1]!
  }
  words[at] = key
  words[at + 1] = value
}

/** Sorts `words[start]` … `words[end - 1]`, of which the first `done` are sorted. Drops repeats, and returns the end. */
const sortDistinct = (words: Int32Array, start: number, end: number, done = 0): number => {
  let last = start + done
  if (end - last > 32) words.subarray(last = start, end).sort()
  for (let k = last; k < end; k++) {
    const word = words[k]!
    let to = last++
    for (; to > start && words[to - 1]! > word; to--) words[to] = words[to - 1]!
    if (to > start && words[to - 1] === word) words.copyWithin(to, to + 1, last--)
    else words[to] = word
  }
  return last
}

const atomNumber = (value: unknown): number => {
  if (typeof value === "number" && (value | 0) === value && value >= lowestSmall && value < 1 << 28) {
    return ~((value - lowestSmall) << 1 | 1)
  }
  const known = atomNumbers.get(value)
  if (known !== undefined) return known
  if (value === undefined || typeof value === "function" || typeof value === "symbol" || Number.isNaN(value)) {
    throw invalid
  }
  const n = ~(atoms.length << 1)
  // Node compares the names of fields by their addresses, and other strings by their characters.
  const atom = typeof value === "string" ? Object.keys({ [value]: 0 })[0] : value
  atomNumbers.set(atom, n)
  atoms.push(atom)
  return n
}

/** The latest Set from which another was probably made, and its elements. The steps of a state share it. */
let origin: { readonly set: unknown; readonly number: number; readonly elements: ReadonlyArray<unknown> } | undefined

/** `old` is a numbered object. If the Set starts with the elements of that one, only the others need a lookup. */
const setNumber = (value: ReadonlySet<unknown>, old: object | undefined): number => {
  const elements = [...value]
  const start = top
  let shared = 0
  if (old instanceof Set) {
    if (origin?.set !== old) origin = { set: old, number: Stamp.of(old), elements: [...old] }
    const first = origin.elements
    if (first.length <= elements.length) {
      while (shared < first.length && elements[shared] === first[shared]) shared++
    }
    if (shared < first.length) shared = 0
    else if (shared === elements.length) return origin.number
  }
  if (shared === 0) push(set)
  else pushRow(origin!.number)
  for (let k = shared; k < elements.length; k++) push(number(elements[k], -1))
  top = sortDistinct(stack, start + 1, top, shared)
  return close(start)
}

/** A record with more fields is not compared with another, because each field is searched for. */
const mostFieldsCompared = 16

/** The number of a record that has the fields of the record `like`, or else -1. Unchanged fields need no lookup. */
const updateNumber = (value: Readonly<Record<string, unknown>>, like: number): number => {
  const first = rows.start(like)
  let missing = rows.start(like + 1) - first >> 1
  if (rows.items[first] !== record || missing > mostFieldsCompared) return -1
  const start = top
  pushRow(like)
  let isChanged = false
  for (const key in value) {
    let at = top - 2
    while (at > start && atoms[~stack[at]! >> 1] !== key) at -= 2
    if (at < start || !Object.prototype.hasOwnProperty.call(value, key)) {
      top = start
      return -1
    }
    missing--
    const field = value[key]
    const old = stack[at + 1]!
    const n = isValueOf(field, old) ? old : number(field, old)
    isChanged ||= n !== old
    stack[at + 1] = n
  }
  if (missing === 0 && isChanged) return close(start)
  top = start
  return missing === 0 ? like : -1
}

const number = (value: unknown, like: number, copy?: object): number => {
  if (typeof value !== "object" || value === null) return atomNumber(value)
  const known = Stamp.of(value)
  if (known >= 0) return known
  const start = top
  if (Array.isArray(value)) {
    push(array)
    const at = like >= 0 && rows.items[rows.start(like)] === array ? rows.start(like) + 1 : 0
    const shared = at === 0 ? 0 : rows.start(like + 1) - at
    for (let k = 0; k < value.length; k++) {
      const item: unknown = value[k]
      const old = k < shared ? rows.items[at + k]! : -1
      push(k < shared && isValueOf(item, old) ? old : number(item, old))
    }
  } else if (isRecord(value)) {
    const updated = like < 0 ? -1 : updateNumber(value, like)
    if (updated >= 0) return updated
    push(record)
    // Node reads the fields faster in this loop than by `Object.keys`.
    for (const key in value) {
      if (Object.prototype.hasOwnProperty.call(value, key)) insert(start, atomNumber(key), number(value[key], -1))
    }
  } else if (value.constructor === Set) {
    return setNumber(value as Set<unknown>, copy ?? (like < 0 ? undefined : composites[like]))
  } else if (value.constructor === Map) {
    push(map)
    for (const [key, at] of value as Map<unknown, unknown>) insert(start, number(key, -1), number(at, -1))
  } else throw invalid
  return close(start)
}

/**
 * The number of a value. Throws a ProtocolError for anything else, which calls the value `name`.
 * `like` is the number of a value from which this one was probably made: their shared parts then need no lookup.
 * `copy` is the numbered object from which it was made, if that is not the result of `valueOf`.
 */
export const numberOf = (value: unknown, like = -1, name = "", copy?: object): number => {
  const start = top
  try {
    return number(value, like, copy)
  } catch (error) {
    top = start
    // A value that contains itself overflows the call stack.
    const defect = error === invalid || error instanceof RangeError ? defectOf(value, name) : undefined
    throw defect === undefined ? error : new ProtocolError(defect)
  }
}

/** The number of the composite value `n` after each part, and each key, is replaced. Keys must stay distinct. */
export const withParts = (n: number, replace: (part: number) => number): number =>
  numberOfRow(rows.items, rows.start(n), rows.start(n + 1), replace)

/** As `withParts`, for the row `items[first]` … `items[end - 1]`. */
export const numberOfRow = (
  items: Int32Array,
  first: number,
  end: number,
  replace: (part: number) => number
): number => {
  const [start, kind] = [top, items[first]!]
  push(kind)
  try {
    for (let at = first + 1; at < end; at++) {
      if (kind === array || kind === set) push(replace(items[at]!))
      else insert(start, replace(items[at]!), replace(items[++at]!))
    }
    if (kind === set) top = sortDistinct(stack, start + 1, top)
    return close(start)
  } finally {
    top = start
  }
}

/** The one frozen object that equals this value, so that `===`, `includes` and any Set or Map compare by value. */
export const same = <T>(value: T): T => valueOf(numberOf(value)) as T

export const methods = methodsBy(same)
const [asSet, asMap] = [adding(methods.set), adding(methods.map)]
