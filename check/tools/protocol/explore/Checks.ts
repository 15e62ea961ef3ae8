/** A protocol's properties, for a search and for a walk. A method throws a `Violated` where a property is false. */
import { areEqual } from "../twin/Hash.ts"
import { Thrown } from "../twin/index.ts"
import type { Observer, Protocol, State, Twin } from "../twin/index.ts"
import type { Kind } from "../twin/Observer.ts"
import { violations } from "./violations.ts"
import type { Violation } from "./violations.ts"

export class Violated extends Error {
  readonly violation: Violation

  constructor(violation: Violation) {
    super(violation.title)
    this.violation = violation
  }
}

export class Checks<S extends object> {
  readonly protocol: Protocol<S>
  readonly twin: Twin<S>
  /** The predicates of a state, and those of a step. */
  readonly ofStates: ReadonlyArray<Observer<S>>
  readonly ofSteps: ReadonlyArray<Observer<S>>
  readonly leadsTo: ReadonlyArray<readonly [trigger: Observer<S>, goal: Observer<S>]>
  /** Everything that a pass confirms. */
  readonly names: ReadonlyArray<string>
  private readonly invariants: ReadonlyArray<Observer<S>>
  private readonly allGoals: ReadonlyArray<Observer<S>>
  private goals: ReadonlyArray<Observer<S>>
  private readonly within: Observer<S> | undefined
  private readonly deadlock: boolean

  constructor(protocol: Protocol<S>, twin: Twin<S>, deadlock: boolean) {
    const observers = (key: "always" | "everyStep" | "sometimes", kind: Kind): ReadonlyArray<Observer<S>> =>
      Object.entries(protocol[key] ?? {}).map(([name, holds]) => twin.predicate(name, holds, kind))
    this.protocol = protocol
    this.twin = twin
    this.deadlock = deadlock
    this.invariants = observers("always", "invariant")
    this.ofSteps = observers("everyStep", "step")
    this.goals = this.allGoals = observers("sometimes", "state")
    this.within = protocol.within && twin.predicate("within", protocol.within)
    this.leadsTo = Object.entries(protocol.leadsTo ?? {})
      .map(([name, [trigger, goal]]) => [twin.predicate(name, trigger), twin.predicate(name, goal)])
    this.ofStates = [...this.invariants, ...this.goals, ...this.within === undefined ? [] : [this.within]]
    const properties = [...this.invariants, ...this.ofSteps, ...this.goals, ...this.leadsTo.map(([first]) => first)]
    this.names = [...properties.map(({ name }) => name), ...deadlock ? ["no deadlock"] : []]
  }

  /** The names in `sometimes` that no state has satisfied. */
  get unreached(): ReadonlyArray<string> {
    return this.goals.map(({ name }) => name)
  }

  set unreached(names) {
    this.goals = this.allGoals.filter(({ name }) => names.includes(name))
  }

  /** Checks the invariants, and reports each name in `sometimes` that is true for the first time. */
  state(state: State<S>, onReached: (name: string) => void): void {
    for (const invariant of this.invariants) {
      if (!this.test(invariant, state)) throw new Violated(violations.invariant(invariant.name))
    }
    for (const goal of this.goals) {
      if (!this.test(goal, state)) continue
      this.goals = this.goals.filter((other) => other !== goal)
      onReached(goal.name)
    }
  }

  isWithin(state: State<S>): boolean {
    if (this.within === undefined || this.test(this.within, state)) return true
    this.twin.sample.tryOpposite(state)
    return false
  }

  /** A step property is true of a step that changes no value. */
  step(from: State<S>, to: State<S>): void {
    for (const property of this.ofSteps) {
      if (!areEqual(from, to) && !this.test(property, from, to)) throw new Violated(violations.step(property.name))
    }
  }

  /** Checks a known state in another order. The result is its steps, unless it is outside `within`. */
  repeat(state: State<S>, onReached: (name: string) => void): ReadonlyArray<ReadonlyArray<State<S>>> | undefined {
    this.state(state, onReached)
    return this.within === undefined || this.test(this.within, state) ? this.steps(state, true) : undefined
  }

  /** The steps of each action. The other audits do not get a repeat. */
  steps(from: State<S>, isRepeat = false): ReadonlyArray<ReadonlyArray<State<S>>> {
    try {
      const steps = isRepeat ? this.twin.callers.map((caller) => caller.at(from)) : this.twin.expand(from)
      if (this.deadlock && steps.every((own) => own.every(({ isHidden }) => isHidden))) {
        throw new Violated(violations.deadlock())
      }
      return steps
    } catch (error) {
      throw error instanceof Thrown ? new Violated(violations.inAction(error)) : error
    }
  }

  test(observer: Observer<S>, from: State<S>, to?: State<S>): boolean {
    try {
      return observer.at(from, to) === 1
    } catch (error) {
      throw error instanceof Thrown ? new Violated(violations.inPredicate(observer.name, error)) : error
    }
  }
}
