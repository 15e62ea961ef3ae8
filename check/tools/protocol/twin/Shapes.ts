/** What Node distinguishes in equal values: which parts are one object, the order of insertion, duplicates, and -0. */
import { isComposite, numberOf } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { objectsIn, partsOf } from "../values/objects.ts"
import type { Plain, PlainState, PlainStep } from "./Plain.ts"

/** The first word of each part of a shape. */
const [atom, minusZero, numbered, repeated, opened, closed] = [0, 1, 2, 3, 4, 5]

export class Shapes<S extends object> {
  private readonly plain: Plain<S>
  /** Numbers from 1 for the objects that the user's code can also reach without a state. */
  private readonly constants = new WeakMap<object, number>()
  private constantCount = 0

  constructor(plain: Plain<S>) {
    this.plain = plain
    this.note(objectsIn([plain.init.map(({ object }) => object), plain.callers.map(({ fixed }) => fixed)]))
  }

  /** Takes the steps again. An object that both calls return, and that is no part of their state, is a constant. */
  learn(from: PlainState<S>, steps: ReadonlyArray<PlainStep<S>>): void {
    const objectsOf = (all: ReadonlyArray<PlainStep<S>>): Set<object> => objectsIn(all.map(({ object }) => object))
    const twice = objectsOf(steps).intersection(objectsOf(this.plain.steps(from)))
    this.note(twice.difference(objectsIn(from.object)))
  }

  /** A list of integers. Two equal states have the same list if they have the same shape. */
  of(state: object): ReadonlyArray<number> {
    const words: Array<number> = []
    const met = new Map<object, number>()
    const visit = (value: unknown): number => {
      if (!isComposite(value)) return words.push(Object.is(value, -0) ? minusZero : atom, numberOf(value))
      if (isNumbered(value)) return words.push(numbered, numberOf(value))
      if (met.has(value)) return words.push(repeated, met.get(value)!)
      met.set(value, met.size)
      words.push(opened, this.constants.get(value) ?? 0)
      if (!Array.isArray(value)) { for (const key of Object.keys(value)) words.push(numberOf(key)) }
      for (const part of partsOf(value)) visit(part)
      return words.push(closed)
    }
    for (const part of Object.values(state)) visit(part)
    return words
  }

  private note(objects: Iterable<object>): void {
    for (const object of objects) if (!this.constants.has(object)) this.constants.set(object, ++this.constantCount)
  }
}
