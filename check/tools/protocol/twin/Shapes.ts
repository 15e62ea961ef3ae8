/** What Node distinguishes in equal values: which parts are one object, the order of insertion, duplicates, and -0. */
import { isComposite } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { objectsIn, partsOf } from "../values/objects.ts"
import { hashOfWords } from "./Hash.ts"
import type { Hash } from "./Hash.ts"
import { snapshotOf } from "./Snapshot.ts"
import type { State } from "./State.ts"
import type { Twin } from "./Twin.ts"

/** The first word of each part of a shape. */
const [fixed, minusZero, repeated, opened, closed] = [0, 1, 2, 3, 4]

export class Shapes<S extends object> {
  /** The number of parts in all shapes so far. */
  work = 0
  private readonly twin: Twin<S>
  /** Numbers from 1 for the objects that the user's code can also reach without a state. */
  private readonly constants = new WeakMap<object, number>()
  private constantCount = 0
  private readonly lessons = new Map<number, number>()
  private readonly lessonsPerLabel: number

  /** `learn` looks for constants in so many steps with each label. */
  constructor(twin: Twin<S>, lessonsPerLabel = 3) {
    this.twin = twin
    this.lessonsPerLabel = lessonsPerLabel
    this.note(objectsIn(twin.init.map(({ object }) => object)).union(twin.lookups.constants))
  }

  /** Takes the steps again. An object that both calls return, and that is no part of their state, is a constant. */
  learn(from: State<S>, steps: ReadonlyArray<State<S>>): void {
    const { lessons } = this
    if (steps.every(({ label }) => (lessons.get(label) ?? 0) >= this.lessonsPerLabel)) return
    for (const { label } of steps) lessons.set(label, (lessons.get(label) ?? 0) + 1)
    const objectsOf = (all: ReadonlyArray<State<S>>): Set<object> => objectsIn(all.map(({ object }) => object))
    this.note(objectsOf(steps).intersection(objectsOf(this.twin.peek(from))).difference(objectsIn(from.object)))
  }

  /** A hash that is equal for equal states of the same shape. */
  of(state: State<S>): Hash {
    const words = [state.a, state.b, state.c]
    const met = new Map<object, number>()
    const visit = (value: unknown): number => {
      this.work++
      if (!isComposite(value) || isNumbered(value)) {
        const { a, b, c } = snapshotOf(value)
        return words.push(Object.is(value, -0) ? minusZero : fixed, a, b, c)
      }
      if (met.has(value)) return words.push(repeated, met.get(value)!)
      met.set(value, met.size)
      words.push(opened, this.constants.get(value) ?? 0)
      if (!Array.isArray(value)) Object.keys(value).forEach(visit)
      for (const part of partsOf(value)) visit(part)
      return words.push(closed)
    }
    for (const { value } of state.parts) visit(value)
    return hashOfWords(words)
  }

  private note(objects: Iterable<object>): void {
    for (const object of objects) if (!this.constants.has(object)) this.constants.set(object, ++this.constantCount)
  }
}
