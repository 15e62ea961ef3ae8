/**
 * Numbers for values: equal values have one number and one deeply frozen object. A value is a plain object, an array,
 * a Set, a Map, a string, a number, a bigint, a boolean or null.
 *
 * The table belongs to the process and keeps each distinct value once, because callers keep numbers and compare the
 * objects by identity. Repeating a run adds nothing to the table.
 */
import { prototypesBy } from "./collections.ts"
import { defectOf, isRecord } from "./defect.ts"
import { compare } from "./order.ts"
import { ProtocolError } from "./ProtocolError.ts"
import { Rows } from "./Rows.ts"

/** The first word of a row. The parts' numbers follow: of a record or Map, each key and then its value. */
const [array, record, set, map] = [0, 1, 2, 3]
const rows = new Rows()
/** Composite values have the numbers from 0 on. */
const composites: Array<object> = []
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

export const valueOf = (n: number): unknown =>
  n >= 0 ? composites[n] : (~n & 1) === 1 ? (~n >> 1) + lowestSmall : atoms[~n >> 1]

const push = (n: number): void => {
  if (top === stack.length) {
    const grown = new Int32Array(2 * top)
    grown.set(stack)
    stack = grown
  }
  stack[top++] = n
}

/** The object for the row on top of the stack. */
const build = (start: number): object => {
  const kind = stack[start]
  if (kind === array || kind === set) {
    const items: Array<unknown> = []
    for (let k = start + 1; k < top; k++) items.push(valueOf(stack[k]!))
    return kind === array ? items : Object.setPrototypeOf(new Set(items.sort(compare)), prototypes.set)
  }
  const pairs: Array<[unknown, unknown]> = []
  for (let k = start + 1; k < top; k += 2) pairs.push([valueOf(stack[k]!), valueOf(stack[k + 1]!)])
  pairs.sort((a, b) => compare(a[0], b[0]))
  return kind === record ? Object.fromEntries(pairs) : Object.setPrototypeOf(new Map(pairs), prototypes.map)
}

/** Numbers the row on top of the stack, and removes it. */
const close = (start: number): number => {
  const n = rows.add(stack, start, top)
  if (n === composites.length) composites.push(numbered(build(start), n))
  top = start
  return n
}

/** Thrown at the first part that is not a value; `defectOf` then finds the words. */
const invalid = new ProtocolError("the value cannot be part of a state")

/** Inserts an element (`width` 1), or a key and its value (2), into the sorted row that starts at `start`. */
const insert = (start: number, width: number, key: number, value: number): void => {
  let at = top
  while (at > start + 1 && stack[at - width]! > key) at -= width
  if (at > start + 1 && stack[at - width] === key) {
    if (width === 2) throw invalid
    return
  }
  for (let k = 0; k < width; k++) push(0)
  for (let k = top - 1; k >= at + width; k--) stack[k] = stack[k - width]!
  stack[at] = key
  if (width === 2) stack[at + 1] = value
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
  atomNumbers.set(value, n)
  atoms.push(value)
  return n
}

/** Pushes the fields of a record that has the same keys as the record `like`; false if the keys differ. */
const pushFieldsLike = (value: Readonly<Record<string, unknown>>, like: number): boolean => {
  const start = rows.start(like)
  const end = rows.start(like + 1)
  if (rows.items[start] !== record || 2 * Object.keys(value).length !== end - start - 1) return false
  for (let at = start + 1; at < end; at += 2) {
    const key = valueOf(rows.items[at]!) as string
    if (!Object.hasOwn(value, key)) return false
    const field = value[key]
    const old = rows.items[at + 1]!
    push(rows.items[at]!)
    push(field === valueOf(old) ? old : number(field, old))
  }
  return true
}

const number = (value: unknown, like: number): number => {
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
      push(k < shared && item === valueOf(old) ? old : number(item, old))
    }
  } else if (isRecord(value)) {
    push(record)
    if (like < 0 || !pushFieldsLike(value, like)) {
      top = start + 1
      for (const key of Object.keys(value)) insert(start, 2, atomNumber(key), number(value[key], -1))
    }
  } else if (value.constructor === Set) {
    push(set)
    for (const element of value as Set<unknown>) insert(start, 1, number(element, -1), 0)
  } else if (value.constructor === Map) {
    push(map)
    for (const [key, at] of value as Map<unknown, unknown>) insert(start, 2, number(key, -1), number(at, -1))
  } else throw invalid
  return close(start)
}

/**
 * The number of a value. Throws a ProtocolError for anything else, which calls the value `name`.
 * `like` is the number of a value from which this one was probably made: shared parts then need no lookup.
 */
export const numberOf = (value: unknown, like = -1, name = ""): number => {
  const start = top
  try {
    return number(value, like)
  } catch (error) {
    top = start
    // A value that contains itself overflows the call stack.
    const defect = error === invalid || error instanceof RangeError ? defectOf(value, name) : undefined
    throw defect === undefined ? error : new ProtocolError(defect)
  }
}

/** The one frozen object that equals this value, so that `===`, `includes` and any Set or Map compare by value. */
export const same = <T>(value: T): T => valueOf(numberOf(value)) as T

const prototypes = prototypesBy(same)

/** Per composite value: the last call of `hasRepeats` that has met it. */
let marks = new Float64Array(0)
let mark = 0

const isRepeat = (n: number): boolean => {
  if (marks[n] === mark) return true
  marks[n] = mark
  const { items } = rows
  for (let at = rows.start(n) + 1, end = rows.start(n + 1); at < end; at++) {
    if (items[at]! >= 0 && isRepeat(items[at]!)) return true
  }
  return false
}

/** Whether a composite value occurs twice in the values with these numbers. */
export const hasRepeats = (numbers: ReadonlyArray<number>): boolean => {
  if (marks.length < composites.length) marks = new Float64Array(2 * composites.length)
  mark++
  return numbers.some((n) => n >= 0 && isRepeat(n))
}
