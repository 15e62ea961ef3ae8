/** Equal values are one object. This file makes copies in which they are not, to see whether a function notices. */
import { isComposite } from "./changes.ts"
import { adding, setHas } from "./collections.ts"
import { borrow, methods, numbered, numberOf, same, setField } from "./numbers.ts"

const original = <T>(copy: T): T => borrow(numberOf(copy)) as T

const asSet = adding({
  ...methods.set,
  has(this: ReadonlySet<unknown>, element: unknown): boolean {
    return typeof element === "object" ? original(this).has(element) : setHas.call(this, element)
  }
})

const asMap = adding({
  ...methods.map,
  has(this: ReadonlyMap<unknown, unknown>, key: unknown): boolean {
    return original(this).has(key)
  },
  get(this: ReadonlyMap<unknown, unknown>, key: unknown): unknown {
    const wanted = isComposite(key) ? same(key) : key
    for (const [other, at] of this) if (same(other) === wanted) return at
    return undefined
  }
})

/** Copies a part. Two parts of one value have different slots, or else different values. */
type Copy = (part: unknown, slot: number) => unknown

const withCopies = (value: object, copy: Copy): object => {
  if (Array.isArray(value)) return Array.from(value, copy)
  if (value instanceof Set) {
    const elements = new Set()
    for (const element of value) elements.add(copy(element, 0))
    return asSet(elements)
  }
  if (value instanceof Map) {
    return asMap(new Map([...value].map(([key, at], k) => [copy(key, 0), copy(at, k + 1)])))
  }
  const fields = {}
  let slot = 0
  for (const key of Object.keys(value)) setField(fields, key, copy((value as Record<string, unknown>)[key], slot++))
  return fields
}

/** A frozen copy of a result of `same`, in which each part is a new object. Its Sets and Maps look up by value. */
export const apart = (value: unknown): unknown =>
  isComposite(value) ? numbered(withCopies(value, apart), numberOf(value)) : value

/** So many copies of values are kept, and as many of their parts. */
const kept = 10_000

/** The results of `apart` for the values of one variable. */
export class Copies {
  /** The latest result of `of`. */
  latest: object | undefined
  private readonly wholes = new Map<number, object>()
  /** Per slot: the copies of the parts that have been there. */
  private parts: Array<Map<unknown, unknown>> = []
  private partCount = 0
  private readonly sharesParts: boolean

  /** With `sharesParts`, the copies of different values may have objects in common. Within one copy, none repeats. */
  constructor(sharesParts: boolean) {
    this.sharesParts = sharesParts
  }

  /** A copy of the composite value with this number. */
  of(n: number): object {
    const { wholes } = this
    let copy = wholes.get(n)
    if (copy === undefined) {
      if (wholes.size === kept) wholes.clear()
      wholes.set(n, copy = numbered(withCopies(borrow(n) as object, this.sharesParts ? this.partOf : apart), n))
    }
    return this.latest = copy
  }

  private readonly partOf: Copy = (part, slot) => {
    if (!isComposite(part)) return part
    const copies = this.parts[slot] ??= new Map()
    let copy = copies.get(part)
    if (copy !== undefined) return copy
    copies.set(part, copy = apart(part))
    if (++this.partCount % kept === 0) this.parts = []
    return copy
  }
}
