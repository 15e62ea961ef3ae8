/** Values to small integers: two values get the same integer exactly when their canonical JSON is the same. */
import { IntLists } from "./Tables.ts"

/**
 * The JSON text of a plain value with the keys of every object sorted; a field that is `undefined` counts as absent.
 * Throws a TypeError for what JSON would silently lose (a Map, a class instance, NaN, a bigint, a function), since two
 * different values would then pass for one.
 */
export const canonical = (value: unknown): string => JSON.stringify(ordered(value))

/** The same value, its objects' keys in order. */
const ordered = (value: unknown): unknown =>
  !isObject(value)
    ? value
    : Array.isArray(value)
    ? value.map(ordered)
    : Object.fromEntries(keysOf(value).map((key) => [key, ordered(value[key])]))

/** Whether it has parts. Throws for what isn't plain: neither an object nor a string, number, boolean or null. */
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => {
  if (typeof value === "object") return value !== null
  if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) return false
  throw new TypeError(`${typeof value === "number" ? value : `a value of type ${typeof value}`} is not plain JSON`)
}

const refuseInstance = (value: object): void => {
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) throw new TypeError(`a ${value.constructor.name} is not plain JSON`)
}

/** Keys of the fields that are there, sorted. */
const keysOf = (value: Readonly<Record<string, unknown>>): ReadonlyArray<string> => {
  refuseInstance(value)
  return Object.keys(value).filter((key) => value[key] !== undefined).sort()
}

/** Whose parts a list has: an array's items, or an object's keys and fields. */
const array = 0
const object = 1

/** What objects with the same keys, in the same order, have in common. */
interface Shape {
  readonly keys: ReadonlyArray<string>
  /** Sorted, each with its number as a part. */
  readonly sorted: ReadonlyArray<readonly [key: string, part: number]>
}

/** Of eight fields. */
const largeList = 16

/** Shapes remembered of each number of keys: an object that is a table may have any keys. */
const mostShapes = 16

/**
 * Numbers values 0, 1, 2, … in the order of their first appearance. Equal parts of them are kept once, as one object. So a
 * value that was made from another, as the next state of something large mostly is, costs only what is new in it.
 * A change in place would change every value that shares the part, under its old number: `freezes` prevents that.
 */
export class Interner<T> {
  readonly values: Array<T> = []
  /** By the number of the part that is the whole value. */
  private readonly numbers = new Map<number, number>()
  /** Numbers of parts: from 0 on those of objects, below 0 of anything else. */
  private readonly parts = new Map<unknown, number>()
  /** The same of large objects that were asked for: a model that remembers what it has made is asked about it again. */
  private readonly large = new WeakMap<object, number>()
  private readonly objects: Array<object> = []
  private readonly atoms: Array<unknown> = []
  private readonly lists = new IntLists()
  /** What `find` didn't find last: `add` is mostly told the same. */
  private missed: { readonly value: T; readonly part: number } | undefined
  /** By how many keys they have. */
  private readonly shapes: Array<Array<Shape>> = []

  private readonly freezes: boolean

  constructor(freezes = false) {
    this.freezes = freezes
  }

  /** Rough size of what is kept, in bytes: the lists, about as much again for the objects, and the entries of the maps. */
  get bytes(): number {
    return 2 * this.lists.bytes + 96 * this.parts.size
  }

  /** The value's number, or -1 when it has none yet. Throws as `canonical` does. */
  find(value: T): number {
    const part = this.part(value)
    const number = this.numbers.get(part)
    if (number !== undefined) return number
    this.missed = { value, part }
    return -1
  }

  /** Numbers a value that `find` didn't find. */
  add(value: T): number {
    const part = this.missed?.value === value ? this.missed.part : this.part(value)
    this.numbers.set(part, this.values.length)
    return this.values.push(this.kept(part) as T) - 1
  }

  private kept(part: number): unknown {
    return part < 0 ? this.atoms[~part] : this.objects[part]
  }

  private part(value: unknown): number {
    const known = this.parts.get(value) ?? this.large.get(value as object)
    if (known !== undefined) return known
    if (!isObject(value)) {
      // (-0 is 0, as in JSON.)
      const part = ~(this.atoms.push(value === 0 ? 0 : value) - 1)
      this.parts.set(value, part)
      return part
    }
    const list = Array.isArray(value) ? this.items(value) : this.fields(value)
    // (The empty list is number 0.)
    const part = this.lists.id(list) - 1
    if (list.length > largeList) this.large.set(this.freezes ? this.frozen(value) : value, part)
    if (part === this.objects.length) {
      const copy = this.made(list)
      if (this.freezes) Object.freeze(copy)
      this.objects.push(copy)
      this.parts.set(copy, part)
    }
    return part
  }

  /** Freezes a value that is recognized by its identity from now on. Parts that are known are frozen already. */
  private frozen<V>(value: V): V {
    if (!isObject(value) || this.parts.has(value) || this.large.has(value)) return value
    for (const part of Object.values(value)) if (part !== undefined) this.frozen(part)
    return Object.freeze(value)
  }

  private items(value: ReadonlyArray<unknown>): ReadonlyArray<number> {
    const list = [array]
    for (const item of value) list.push(this.part(item))
    return list
  }

  private fields(value: Readonly<Record<string, unknown>>): ReadonlyArray<number> {
    const list = [object]
    for (const [key, part] of this.shapeOf(value).sorted) {
      const field = value[key]
      if (field !== undefined) list.push(part, this.part(field))
    }
    return list
  }

  private shapeOf(value: Readonly<Record<string, unknown>>): Shape {
    refuseInstance(value)
    const keys = Object.keys(value)
    const alike = this.shapes[keys.length] ??= []
    const known = alike.find((shape) => shape.keys.every((key, k) => key === keys[k]))
    if (known !== undefined) return known
    const shape = { keys, sorted: keys.toSorted().map((key) => [key, this.part(key)] as const) }
    if (alike.length < mostShapes) alike.push(shape)
    return shape
  }

  /** Of parts that are kept. */
  private made([kind, ...parts]: ReadonlyArray<number>): object {
    const values = parts.map((part) => this.kept(part))
    if (kind === array) return values
    return Object.fromEntries(Array.from({ length: values.length / 2 }, (_, k) => [values[2 * k], values[2 * k + 1]]))
  }
}
