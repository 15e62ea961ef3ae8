/**
 * A snapshot records a value of the user, the snapshots of its parts, and its hash. The value stays as it is: neither
 * copied, frozen nor marked. A new value takes the snapshots of the parts that it shares with an old one, so a step
 * costs only what it changed. The order and the duplicates of a Set, and the order of keys, do not count in the hash.
 */
import { defectOf, isRecord } from "../values/defect.ts"
import { ProtocolError } from "../values/index.ts"
import { stampOf } from "../values/numbers.ts"
import { areEqual, hashOfWords, paired, setHash } from "./Hash.ts"
import type { Hash } from "./Hash.ts"
import { namedFieldIn, namedFieldOf } from "./namedFields.ts"

export const [atom, array, record, set, map] = [0, 1, 2, 3, 4]

type Parts = ReadonlyArray<Snapshot>

export class Snapshot implements Hash {
  a = 0
  b = 0
  c = 0
  /** Hashes that tell equal values apart: by the order and duplicates in Sets, and by the order of keys. */
  setOrder = 0
  keyOrder = 0
  /** The value is an atom or a result of `same`, and cannot change. */
  isFixed = false
  /** Whether a Set or Map in the value has a key that is not fixed, so that a lookup can miss an equal one. */
  hasLooseKeys = false
  /** What symmetry reduction has computed for the value. */
  signatures: ReadonlyArray<number> | undefined
  readonly value: unknown
  readonly kind: number
  /** The keys of a record or Map. For a Set, the distinct elements. */
  readonly keys: Parts
  readonly parts: Parts

  constructor(value: unknown, kind: number, keys: Parts, parts: Parts) {
    this.value = value
    this.kind = kind
    this.keys = keys
    this.parts = parts
  }
}

const none: Parts = []
/** The snapshot from which a value without a predecessor is made. */
export const nothing = new Snapshot(Symbol("nothing"), atom, none, none)
/** Thrown at the first part that is not a value; `defectOf` then finds the words. */
const invalid = new ProtocolError("the value cannot be part of a state")

const newAtom = (value: unknown): Snapshot => {
  if (defectOf(value) !== undefined) throw invalid
  const snapshot = new Snapshot(value, atom, none, none)
  if (typeof value === "number" && (value | 0) === value) setHash(snapshot, value, 0, atom)
  else Object.assign(snapshot, hashOfWords(`${typeof value} ${value as string}`.split("").map((c) => c.charCodeAt(0))))
  snapshot.isFixed = true
  return snapshot
}

const smallIntegers = Array.from({ length: 256 }, (_, k) => newAtom(k))
/** The snapshots of recent strings and other atoms, and by their numbers those of recent results of `same`. */
const cacheSize = 2 ** 14
const atoms = new Map<unknown, Snapshot>()
const shared = Array.from({ length: cacheSize }, () => nothing)
/** Bound before the guards replace the method. */
const knownAtom = atoms.get.bind(atoms)

const ofAtom = (value: unknown): Snapshot => {
  if (typeof value === "number") return Object.is(value & 255, value) ? smallIntegers[value]! : newAtom(value)
  let snapshot = knownAtom(value)
  if (snapshot !== undefined) return snapshot
  if (atoms.size === cacheSize) atoms.clear()
  atoms.set(value, snapshot = newAtom(value))
  return snapshot
}

const isLoose = ({ isFixed }: Snapshot): boolean => !isFixed

/** An audit replaces the global constructors. */
const { Map: NodeMap, Set: NodeSet } = globalThis

const isFirst = (part: Snapshot, k: number, parts: Parts): boolean =>
  parts.findIndex((other) => areEqual(part, other)) === k

/** Without the parts that equal an earlier one. A short list needs no table. */
const distinct = (parts: Parts): Parts => {
  if (parts.length < 32) return parts.every(isFirst) ? parts : parts.filter(isFirst)
  const words = new NodeSet<number>()
  return parts.filter((part, k) => words.size < words.add(part.a).size || isFirst(part, k, parts))
}

/** The hash of a sequence with one more word. */
const followedBy = (hash: number, word: number): number => Math.imul(hash ^ hash >>> 15, 0x85ebca6b) + word | 0

const ofSet = (value: object, parts: Parts): Snapshot => {
  let setOrder = 0
  let hasLooseKeys = false
  for (let k = 0; k < parts.length; k++) {
    setOrder = followedBy(setOrder, parts[k]!.a + parts[k]!.setOrder)
    hasLooseKeys ||= !parts[k]!.isFixed
  }
  const keys = hasLooseKeys ? distinct(parts) : parts
  let a = 0, b = 0, c = set, keyOrder = 0
  for (let k = 0; k < keys.length; k++) {
    const key = keys[k]!
    a = a + key.a | 0
    b = b + key.b | 0
    c = c + key.c | 0
    keyOrder = keyOrder + key.keyOrder | 0
  }
  const snapshot = new Snapshot(value, set, keys, parts)
  setHash(snapshot, a, b, c)
  snapshot.setOrder = setOrder
  snapshot.keyOrder = keyOrder
  snapshot.hasLooseKeys = hasLooseKeys
  return snapshot
}

/** The largest number of duplicates in one Set of these values. Three equal records count as two duplicates. */
export const duplicatesIn = (values: Parts): number =>
  values.reduce(
    (most, { hasLooseKeys, keys, kind, parts }) =>
      hasLooseKeys ? Math.max(most, kind === set ? parts.length - keys.length : 0, duplicatesIn(parts)) : most,
    0
  )

/** The key of a part of an array, record or Map. */
export const keyAt = ({ keys, kind }: Snapshot, k: number): Snapshot => kind === array ? ofAtom(k) : keys[k]!

/** The snapshot of an array, record or Map. */
const ofPairs = (value: unknown, kind: number, keys: Parts, parts: Parts): Snapshot => {
  const snapshot = new Snapshot(value, kind, keys, parts)
  let a = 0, b = 0, c = kind, setOrder = 0, keyOrder = 0
  for (let k = 0; k < parts.length; k++) {
    const key = keyAt(snapshot, k)
    const part = parts[k]!
    a = a + paired(key.a, part.a) | 0
    b = b + paired(key.b, part.b) | 0
    c = c + paired(key.c, part.c) | 0
    setOrder = setOrder + Math.imul(key.a | 1, key.setOrder + part.setOrder) | 0
    keyOrder = followedBy(keyOrder ^ key.a, key.keyOrder + part.keyOrder)
    if (part.hasLooseKeys || !key.isFixed) snapshot.hasLooseKeys = true
  }
  setHash(snapshot, a, b, c)
  snapshot.setOrder = setOrder
  snapshot.keyOrder = keyOrder
  return snapshot
}

/** Replaces each item by its snapshot. An item is looked for at its old position and at the next, as after a removal. */
const ofItems = (items: Array<unknown>, old: Parts): Parts => {
  for (let k = 0, at = 0; k < items.length; k++, at++) {
    const item = items[k]
    if (at < old.length && old[at]!.value === item) items[k] = old[at]
    else if (at + 1 < old.length && old[at + 1]!.value === item) items[k] = old[++at]
    else items[k] = ofValue(item, at < old.length ? old[at]! : nothing)
  }
  return items as Array<Snapshot>
}

/** The snapshot of another object with equal keys and parts. It has the hashes of the original. */
export const ofCopy = (value: object, original: Snapshot, keys = original.keys, parts = original.parts): Snapshot => {
  const snapshot = new Snapshot(value, original.kind, keys, parts)
  snapshot.a = original.a
  snapshot.b = original.b
  snapshot.c = original.c
  snapshot.setOrder = original.setOrder
  snapshot.keyOrder = original.keyOrder
  snapshot.hasLooseKeys = original.hasLooseKeys
  return snapshot
}

const ofRecord = (value: Readonly<Record<string, unknown>>, like: Snapshot): Snapshot => {
  const { keys, parts: old } = like
  let parts: Array<Snapshot> | undefined
  let count = 0
  let hasOldKeys = like.kind === record
  // Node reads the fields faster in this loop than by `Object.keys`.
  for (const key in value) {
    if (!Object.prototype.hasOwnProperty.call(value, key)) continue
    const field = value[key]
    const before = count < old.length ? old[count]! : nothing
    if (before.value !== field) (parts ??= old.slice())[count] = ofValue(field, before)
    hasOldKeys &&= count < keys.length && keys[count]!.value === key
    count++
  }
  if (hasOldKeys && count === keys.length) return parts ? ofPairs(value, record, keys, parts) : ofCopy(value, like)
  return ofPairs(value, record, Object.keys(value).map(ofAtom), (parts ?? old).slice(0, count))
}

const ofMap = (value: ReadonlyMap<unknown, unknown>, like: Snapshot): Snapshot => {
  const keys = ofItems([...value.keys()], like.keys)
  if (keys.some(isLoose) && distinct(keys).length < keys.length) throw invalid
  return ofPairs(value, map, keys, ofItems([...value.values()], like.parts))
}

const ofComposite = (value: object, like: Snapshot): Snapshot => {
  const isArray = Array.isArray(value)
  const { constructor } = value
  if ((isArray || constructor === NodeSet || constructor === NodeMap) && namedFieldOf(value) !== undefined)
    throw invalid
  if (isArray) return ofPairs(value, array, none, ofItems([...value], like.parts))
  if (constructor === NodeSet) {
    const items = [...value as Set<unknown>]
    const { kind, parts } = like
    const isCopy = kind === set && items.length === parts.length && parts.every((part, k) => part.value === items[k])
    return isCopy ? ofCopy(value, like) : ofSet(value, ofItems(items, parts))
  }
  if (constructor === NodeMap) return ofMap(value as Map<unknown, unknown>, like)
  if (isRecord(value)) return ofRecord(value, like)
  throw invalid
}

const ofValue = (value: unknown, like: Snapshot): Snapshot => {
  if (typeof value !== "object" || value === null) return ofAtom(value)
  if (value === like.value) return like
  const number = stampOf(value)
  if (number < 0) return ofComposite(value, like)
  const slot = number & cacheSize - 1
  if (shared[slot]!.value !== value) (shared[slot] = ofComposite(value, nothing)).isFixed = true
  return shared[slot]!
}

/** `like` is the value from which this one was probably made. Throws a ProtocolError that calls the value `name`. */
export const snapshotOf = (value: unknown, like = nothing, name = ""): Snapshot => {
  try {
    return ofValue(value, like)
  } catch (error) {
    // A value that contains itself overflows the call stack.
    const defect = error === invalid || error instanceof RangeError
      ? defectOf(value, name) ?? namedFieldIn(value, name)
      : undefined
    throw defect === undefined ? error : new ProtocolError(defect)
  }
}
