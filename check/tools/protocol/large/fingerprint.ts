/**
 * A hash of 64 bits that is equal for equal values. Unlike `numberOf`, it keeps no value. The order and the duplicates
 * of a Set, and the order of keys, do not count.
 */
import { defectOf, isRecord } from "../values/defect.ts"
import { ProtocolError } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { doubled } from "../values/Rows.ts"

/** The two halves of the latest hash. */
export const hash = new Int32Array(2)

const [integer, atom, array, record, set, map] = [1, 2, 3, 4, 5, 6]
const invalid = new ProtocolError("the value cannot be part of a state")

/** The hashes of recent atoms and results of `same`, which cannot change. */
const cacheSize = 10_000
const cachePlaces = new Map<unknown, number>()
/** Bound before the guards replace `Map.prototype.get` with a slower method. */
const placeInCache = cachePlaces.get.bind(cachePlaces)
const cache = new Int32Array(2 * cacheSize)

/** The hashes of the elements and keys of the collections that are being hashed, innermost last. */
let stack: Int32Array = new Int32Array(256)
let top = 0

const avalanche = (word: number): number => {
  const first = Math.imul(word ^ word >>> 16, 0x7feb352d)
  const second = Math.imul(first ^ first >>> 15, 0x846ca68b)
  return second ^ second >>> 16
}

/** Sets `hash` to a permutation of 64 bits: three rounds of a Feistel network. */
const scramble = (high: number, low: number): void => {
  const first = low ^ avalanche(high + 0x3c6ef372 | 0)
  const second = hash[0] = high ^ avalanche(first + 0x1b873593 | 0)
  hash[1] = first ^ avalanche(second + 0x5be0cd19 | 0)
}

const hashAtom = (value: unknown): void => {
  if (value === undefined || typeof value === "function" || typeof value === "symbol" || Number.isNaN(value)) {
    throw invalid
  }
  const text = `${typeof value} ${value as string}`
  scramble(text.length, atom)
  for (let k = 0; k < text.length; k++) scramble(hash[0]! ^ text.charCodeAt(k), hash[1]!)
}

const hashPair = (keyHigh: number, keyLow: number, value: unknown): void => {
  hashValue(value)
  // The key's halves change places, so that a pair differs from its reverse.
  scramble(hash[0]! + Math.imul(keyLow, 0x9e3779b1) | 0, hash[1]! + keyHigh | 0)
}

/** Pushes the latest hash, unless the stack has it from `start` on. */
const isNew = (start: number): boolean => {
  const [high, low] = [hash[0]!, hash[1]!]
  for (let at = start; at < top; at += 2) if (stack[at] === high && stack[at + 1] === low) return false
  if (top === stack.length) stack = doubled(stack)
  stack[top++] = high
  stack[top++] = low
  return true
}

/** Hashes the sum of the hashes of the elements, or of the pairs of a key and its value. */
const hashComposite = (value: object): void => {
  const start = top
  let high = 0
  let low = 0
  let kind: number
  if (Array.isArray(value)) {
    kind = array
    for (let k = 0; k < value.length; k++) {
      scramble(k, integer)
      hashPair(hash[0]!, hash[1]!, value[k])
      high = high + hash[0]! | 0
      low = low + hash[1]! | 0
    }
  } else if (isRecord(value)) {
    kind = record
    for (const key of Object.keys(value)) {
      hashValue(key)
      hashPair(hash[0]!, hash[1]!, value[key])
      high = high + hash[0]! | 0
      low = low + hash[1]! | 0
    }
  } else if (value.constructor === Set) {
    kind = set
    for (const element of value as Set<unknown>) {
      hashValue(element)
      if (!isNew(start)) continue
      high = high + hash[0]! | 0
      low = low + hash[1]! | 0
    }
  } else if (value.constructor === Map) {
    kind = map
    for (const [key, at] of value as Map<unknown, unknown>) {
      hashValue(key)
      if (!isNew(start)) throw invalid
      hashPair(hash[0]!, hash[1]!, at)
      high = high + hash[0]! | 0
      low = low + hash[1]! | 0
    }
  } else throw invalid
  top = start
  scramble(high, low + kind | 0)
}

const hashValue = (value: unknown): void => {
  if (typeof value === "number" && (value | 0) === value) return scramble(value, integer)
  const isObject = typeof value === "object" && value !== null
  if (isObject && !isNumbered(value)) return hashComposite(value)
  const known = placeInCache(value)
  if (known !== undefined) {
    hash[0] = cache[known]!
    hash[1] = cache[known + 1]!
    return
  }
  if (isObject) hashComposite(value)
  else hashAtom(value)
  if (cachePlaces.size === cacheSize) cachePlaces.clear()
  const place = 2 * cachePlaces.size
  cache.set(hash, place)
  cachePlaces.set(value, place)
}

/** Sets `hash` to that of a variable's value. Throws a ProtocolError if a state cannot hold it. */
export const hashVariable = (value: unknown, name: string): void => {
  top = 0
  try {
    hashValue(value)
  } catch (error) {
    // A value that contains itself overflows the call stack.
    const defect = error === invalid || error instanceof RangeError ? defectOf(value, name) : undefined
    throw defect === undefined ? error : new ProtocolError(defect)
  }
}

/** Sets `hash` to the fingerprint of a state, from the hashes of its variables. */
export const hashRow = (row: Int32Array): void => {
  scramble(0, 0)
  for (let at = 0; at < row.length; at += 2) scramble(hash[0]! ^ row[at]!, hash[1]! ^ row[at + 1]!)
}
