/** The states that the system may be in, each with one path that explains the log so far. */
import { stepOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import type { Edge } from "../spec/index.ts"
import { valueOf } from "../values/index.ts"

export interface Way {
  readonly state: number
  /** -1 for an initial state. */
  readonly label: number
  readonly before: Way | undefined
  /** The first property that the path violates: at which of its steps, and at which line of the log. */
  readonly violation: Violation | undefined
}

export interface Violation {
  readonly property: string
  readonly at: Way
  readonly place: string
}

/** The path `before` with one more step. */
export const extended = (before: Way | undefined, { label, to, violates }: Edge, place: string): Way => {
  const way = { state: to, label: before === undefined ? -1 : label, before, violation: before?.violation }
  return way.violation !== undefined || violates === undefined
    ? way
    : { ...way, violation: { property: violates, at: way, place } }
}

export const behaviourOf = (last: Way): Array<Step> => {
  const steps: Array<Step> = []
  for (let way: Way | undefined = last; way !== undefined; way = way.before) {
    steps.push(stepOf(way.label, valueOf(way.state) as object))
  }
  return steps.reverse()
}

/** A state is kept twice if some paths to it violate a property and others don't: the verdict depends on both. */
export class Candidates {
  readonly ways: Array<Way> = []
  readonly #keys = new Set<number>()

  constructor(ways: Iterable<Way> = []) {
    for (const way of ways) this.add(way)
  }

  has(way: Way): boolean {
    return this.#keys.has(keyOf(way))
  }

  add(way: Way): void {
    if (this.has(way)) return
    this.#keys.add(keyOf(way))
    this.ways.push(way)
  }
}

const keyOf = ({ state, violation }: Way): number => 2 * state + (violation === undefined ? 0 : 1)
