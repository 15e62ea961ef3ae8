/** A protocol's safety properties on plain objects. A method throws a `Violated` where a property is false. */
import { Thrown } from "../twin/index.ts"
import type { PlainState, PlainStep, Protocol } from "../twin/index.ts"
import type { Observer } from "../twin/Plain.ts"
import { truthOf } from "../twin/Twin.ts"
import { Hashed } from "./Hashed.ts"
import { violations } from "./violations.ts"
import type { Violation } from "./violations.ts"

export class Violated extends Error {
  readonly violation: Violation

  constructor(violation: Violation) {
    super(violation.title)
    this.violation = violation
  }
}

export const observerOf = <S>(name: string, holds: (state: S, after: S) => boolean): Observer<S> => ({
  name,
  evaluate: (state, after) => Number(truthOf(holds(state, after)))
})

export class Checks<S extends object> {
  readonly plain: Hashed<S>
  /** The predicates of a state, and those of a step. */
  readonly ofStates: ReadonlyArray<Observer<S>>
  readonly ofSteps: ReadonlyArray<Observer<S>>
  private readonly invariants: ReadonlyArray<Observer<S>>
  private goals: ReadonlyArray<Observer<S>>
  private readonly within: Observer<S> | undefined
  private readonly deadlock: boolean

  constructor(protocol: Protocol<S>, deadlock: boolean) {
    this.plain = new Hashed(protocol)
    const observers = (key: "always" | "everyStep" | "sometimes"): ReadonlyArray<Observer<S>> =>
      Object.entries(protocol[key] ?? {}).map(([name, holds]) => observerOf<S>(name, holds))
    this.invariants = observers("always").map((observer) => ({ ...observer, isInvariant: true }))
    this.ofSteps = observers("everyStep")
    this.goals = observers("sometimes")
    this.within = protocol.within && observerOf("within", protocol.within)
    this.ofStates = [...this.invariants, ...this.goals, ...this.within === undefined ? [] : [this.within]]
    this.deadlock = deadlock
  }

  /** The names in `sometimes` that no state has satisfied. */
  get unreached(): ReadonlyArray<string> {
    return this.goals.map(({ name }) => name)
  }

  /** Checks the invariants, and reports each name in `sometimes` that is true for the first time. */
  state({ object }: PlainState<S>, onReached: (name: string) => void): void {
    for (const invariant of this.invariants) {
      if (!this.test(invariant, object)) throw new Violated(violations.invariant(invariant.name))
    }
    for (const goal of this.goals) {
      if (!this.test(goal, object)) continue
      this.goals = this.goals.filter((other) => other !== goal)
      onReached(goal.name)
    }
  }

  isWithin({ object }: PlainState<S>): boolean {
    return this.within === undefined || this.test(this.within, object)
  }

  step(from: PlainState<S>, to: PlainState<S>): void {
    for (const property of this.ofSteps) {
      if (!this.test(property, from.object, to.object)) throw new Violated(violations.step(property.name))
    }
  }

  /** The steps of each action. */
  steps(from: PlainState<S>): ReadonlyArray<ReadonlyArray<PlainStep<S>>> {
    const steps = this.plain.callers.map((_, action) => this.stepsOf(action, from))
    if (this.deadlock && steps.every(({ length }) => length === 0)) throw new Violated(violations.deadlock())
    return steps
  }

  stepsOf(action: number, from: PlainState<S>): ReadonlyArray<PlainStep<S>> {
    try {
      return this.plain.stepsOf(action, from).filter(({ isHidden }) => !isHidden)
    } catch (error) {
      throw error instanceof Thrown ? new Violated(violations.inAction(error)) : error
    }
  }

  test(observer: Observer<S>, ...objects: ReadonlyArray<S>): boolean {
    try {
      return this.plain.result(observer, ...objects) === 1
    } catch (error) {
      throw error instanceof Thrown ? new Violated(violations.inPredicate(observer.name, error)) : error
    }
  }
}
