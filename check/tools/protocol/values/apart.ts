/** Equal values are one object. This file makes copies in which they are not, to see whether a function notices. */
import { isComposite } from "./changes.ts"
import { adding } from "./collections.ts"
import { methods, numbered, numberOf, same, setField } from "./numbers.ts"

const asSet = adding({
  ...methods.set,
  has(this: ReadonlySet<unknown>, element: unknown): boolean {
    return same(this).has(element)
  }
})

const asMap = adding({
  ...methods.map,
  has(this: ReadonlyMap<unknown, unknown>, key: unknown): boolean {
    return same(this).has(key)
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
  private readonly wholes = new Map<unknown, unknown>()
  /** Per slot: the copies of the parts that have been there. */
  private parts: Array<Map<unknown, unknown>> = []
  private partCount = 0
  private readonly sharesParts: boolean

  /** With `sharesParts`, the copies of different values may have objects in common. Within one copy, none repeats. */
  constructor(sharesParts: boolean) {
    this.sharesParts = sharesParts
  }

  of(value: object): unknown {
    const { wholes } = this
    let copy = wholes.get(value)
    if (copy !== undefined) return copy
    if (wholes.size === kept) wholes.clear()
    wholes.set(value, copy = numbered(withCopies(value, this.sharesParts ? this.partOf : apart), numberOf(value)))
    return copy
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
