/**
 * Other paths may give a state's collections another order, or duplicates. This file notes the variables in which a
 * replay has met that, and makes such variants of a state without knowing a path to them.
 */
import { isComposite, same } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { objectsIn } from "../values/objects.ts"
import type { PlainState } from "./Plain.ts"

type Change = (value: unknown) => unknown

/** A copy in which `change` has been applied to each field, item and value of a Map. Elements and keys stay. */
const mapped = (value: object, change: Change, arrange: <T>(parts: Array<T>) => Array<T>): object => {
  if (Array.isArray(value)) return value.map(change)
  if (value instanceof Set) return new Set(arrange([...value]))
  const entries = arrange(value instanceof Map ? [...value] : Object.entries(value))
  const changed = entries.map(([key, at]) => [key, change(at)] as const)
  return value instanceof Map ? new Map(changed) : Object.fromEntries(changed)
}

const isOwn = (value: unknown): value is object => isComposite(value) && !isNumbered(value)

const reversed: Change = (value) => isOwn(value) ? mapped(value, reversed, (parts) => parts.reverse()) : value

const doubled: Change = (value) =>
  !isOwn(value)
    ? value
    : value instanceof Set
    ? new Set([...value, ...structuredClone([...value])])
    : mapped(value, doubled, (parts) => parts)

const hasDuplicates = (value: unknown): boolean =>
  objectsIn(value).values().some((part) => part instanceof Set && same(part).size < part.size)

export class Variants<S extends object> {
  private readonly variables: ReadonlyArray<string>
  private readonly shapeOf: (value: unknown) => number
  /** The first shape of each value of a variable. */
  private readonly shapes = new Map<number, number>()
  private readonly varying = new Set<string>()
  private readonly duplicating = new Set<string>()

  constructor(variables: ReadonlyArray<string>, shapeOf: (value: unknown) => number) {
    this.variables = variables
    this.shapeOf = shapeOf
  }

  /** Notes what a step has made. */
  learn(from: PlainState<S>, to: PlainState<S>): void {
    this.variables.forEach((name, place) => {
      const value = to.object[name as keyof S]
      if (!isOwn(value) || value === from.object[name as keyof S] || this.duplicating.has(name)) return
      const [key, shape] = [to.row[place]! * this.variables.length + place, this.shapeOf(value)]
      if (!this.shapes.has(key)) this.shapes.set(key, shape)
      if (this.shapes.get(key) === shape) return
      this.varying.add(name)
      if (hasDuplicates(value)) this.duplicating.add(name)
    })
  }

  /** The state with reversed collections, and with each record of a Set twice. */
  of({ object, row }: PlainState<S>): ReadonlyArray<PlainState<S>> {
    const variant = (names: ReadonlySet<string>, change: Change): ReadonlyArray<PlainState<S>> => {
      const changes = Object.fromEntries([...names].map((name) => [name, change(object[name as keyof S])]))
      return names.size === 0 ? [] : [{ object: { ...object, ...changes }, row }]
    }
    return [...variant(this.varying, reversed), ...variant(this.duplicating, doubled)]
  }
}
