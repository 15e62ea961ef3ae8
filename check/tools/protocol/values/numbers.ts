/**
 * Numbers for values: equal values have one number and one deeply frozen object. A value is a plain object, an array,
 * a Set, a Map, a string, a number, a bigint, a boolean or null.
 *
 * The table belongs to the process and keeps each distinct value once, because callers keep numbers and compare the
 * objects by identity. Repeating a run adds nothing to the table.
 */
import { adding, methodsBy } from "./collections.ts"
import { defectOf, isRecord } from "./defect.ts"
import { compareNumbered } from "./order.ts"
import { ProtocolError } from "./ProtocolError.ts"
import { doubled, Rows } from "./Rows.ts"

/** An audit replaces the global constructors. */
const { Map, Set } = globalThis

/** The first word of a row. The parts' numbers follow: of a record or Map, each key and then its value. */
const [array, record, set, map] = [0, 1, 2, 3]
const rows = new Rows()
/** Composite values have the numbers from 0 on. Their objects are made when they are first needed. */
const composites: Array<object | undefined> = []
/** Atoms have negative numbers `~k`: `k` is odd for a small integer, and twice the index in `atoms` otherwise. */
const atoms: Array<unknown> = []
const atomNumbers = new Map<unknown, number>()
/** Bound before the guards of a twin replace the method. */
const knownAtom = atomNumbers.get.bind(atomNumbers)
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

/** The number of a result of `same`, or else -1. */
export const stampOf = (value: object): number => Stamp.of(value)

export const isNumbered = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Stamp.of(value) >= 0

export const valueOf = (n: number): unknown => {
  if (n < 0) return (~n & 1) === 1 ? (~n >> 1) + lowestSmall : atoms[~n >> 1]
  return composites[n] ?? build(n)
}

const push = (n: number): void => {
  if (top === stack.length) stack = doubled(stack)
  stack[top++] = n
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
  if (n === composites.length) composites.push(undefined)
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

/** Sorts `words[start]` … `words[end - 1]`. Drops repeats, and returns the end. */
const sortDistinct = (words: Int32Array, start: number, end: number): number => {
  let last = start
  if (end - last > 32) words.subarray(start, end).sort()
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
  const known = knownAtom(value)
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

const number = (value: unknown): number => {
  if (typeof value !== "object" || value === null) return atomNumber(value)
  const known = Stamp.of(value)
  if (known >= 0) return known
  const start = top
  if (Array.isArray(value)) {
    push(array)
    for (let k = 0; k < value.length; k++) push(number(value[k]))
  } else if (isRecord(value)) {
    push(record)
    // Node reads the fields faster in this loop than by `Object.keys`.
    for (const key in value) {
      if (Object.prototype.hasOwnProperty.call(value, key)) insert(start, atomNumber(key), number(value[key]))
    }
  } else if (value.constructor === Set) {
    push(set)
    for (const element of value as Set<unknown>) push(number(element))
    top = sortDistinct(stack, start + 1, top)
  } else if (value.constructor === Map) {
    push(map)
    for (const [key, at] of value as Map<unknown, unknown>) insert(start, number(key), number(at))
  } else throw invalid
  return close(start)
}

/** The number of a value. Throws a ProtocolError for anything else, which calls the value `name`. */
export const numberOf = (value: unknown, name = ""): number => {
  const start = top
  try {
    return number(value)
  } catch (error) {
    top = start
    // A value that contains itself overflows the call stack.
    const defect = error === invalid || error instanceof RangeError ? defectOf(value, name) : undefined
    throw defect === undefined ? error : new ProtocolError(defect)
  }
}

/** The one frozen object that equals this value, so that `===`, `includes` and any Set or Map compare by value. */
export const same = <T>(value: T): T => valueOf(numberOf(value)) as T

export const methods = methodsBy(same)
const [asSet, asMap] = [adding(methods.set), adding(methods.map)]
