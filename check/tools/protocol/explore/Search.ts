/** The breadth-first search. It keeps a hash of each state, and the step that first led to it. */
import { Stopped } from "../finding/Budget.ts"
import type { Counts, Step, Witness } from "../finding/index.ts"
import { areEqual } from "../twin/Hash.ts"
import type { Hash } from "../twin/Hash.ts"
import { HashIndex } from "../twin/HashIndex.ts"
import type { State } from "../twin/index.ts"
import { impure } from "../twin/UserFunction.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { FingerprintSet } from "./FingerprintSet.ts"
import { Frontier } from "./Frontier.ts"
import { Graph } from "./Graph.ts"
import type { SearchOptions } from "./method.ts"
import { nothingWithin } from "./violations.ts"

/** Decides which states count as one. Without it, those with equal values do. */
export interface Identity<S> {
  /** Whether equal values may count as different states. */
  readonly splits: boolean
  readonly of: (state: State<S>) => Hash
  /** Gets each new state, with its steps unless they are not followed. */
  readonly visit: (state: State<S>, steps: ReadonlyArray<ReadonlyArray<State<S>>> | undefined) => void
}

export class Search<S extends object> {
  readonly checks: Checks<S>
  readonly seen: HashIndex | FingerprintSet
  /** Kept only for liveness. */
  readonly graph: Graph<S> | undefined
  /** A shortest behaviour for each name in `sometimes` that a state has satisfied. */
  readonly witnesses: Array<Witness> = []
  /** The number of states outside `within`. */
  beyond = 0
  /** Whether the depth limit has kept a state from being explored. */
  isCutOff = false
  private readonly identity: Identity<S> | undefined
  private readonly maxDepth: number
  private readonly frontier: Frontier<S>
  private generated = 0
  /** The state that is being expanded, and the step that is being checked. */
  private from: State<S> | undefined
  private to: State<S> | undefined

  constructor(checks: Checks<S>, { fingerprints, maxDepth = Infinity }: SearchOptions, identity?: Identity<S>) {
    this.checks = checks
    this.identity = identity
    this.maxDepth = maxDepth
    this.seen = fingerprints ? new FingerprintSet() : new HashIndex()
    this.frontier = new Frontier(checks.twin)
    this.graph = checks.leadsTo.length > 0 ? new Graph(checks) : undefined
  }

  /** The number of distinct states within the bounds. */
  get states(): number {
    return this.seen.size - this.beyond
  }

  /** As TLC counts: `generated` is the number of initial states and steps. */
  get counts(): Counts {
    return { states: this.states, generated: this.generated }
  }

  get isComplete(): boolean {
    return this.frontier.isEmpty
  }

  /** Every state within so many steps has been checked. */
  get depth(): number {
    return this.frontier.depth
  }

  start(): void {
    const { init, starts } = this.checks.twin
    this.checking(() => init.forEach((start, k) => this.reach(start, k)))
    this.generated = starts.length
    if (this.states === 0) throw nothingWithin()
  }

  /** Expands up to `count` states, while there are at most `maxStates`. Throws a `Stopped`. */
  advance(count: number, maxStates: number): void {
    this.checking(() => {
      for (let k = 0; k < count && !this.isComplete && this.states <= maxStates; k++) this.expand()
    })
  }

  private expand(): void {
    const { checks, frontier, identity } = this
    const from = this.from = frontier.next()
    this.to = undefined
    if (frontier.isRemade && !identity?.splits && !this.seen.has(identity?.of(from) ?? from)) throw impure("an action")
    const steps = checks.steps(from)
    const splits = identity?.splits === true
    if (splits) identity.visit(from, steps)
    for (let action = 0; action < steps.length; action++) {
      const outcomes = steps[action]!
      for (let outcome = 0; outcome < outcomes.length; outcome++) {
        const to = outcomes[outcome]!
        if (splits || !to.isHidden) this.generated++
        if ((splits || !areEqual(from, to)) && this.reach(to, frontier.moveOf(action, outcomes, outcome)))
          checks.step(from, to)
      }
    }
    this.to = undefined
    this.graph?.add(from, steps.flat())
    checks.twin.refuseChanges(from)
    if (!splits) identity?.visit(from, this.isCutOff ? undefined : steps)
  }

  /** False if the state is beyond the depth limit. */
  private reach(state: State<S>, move: number): boolean {
    const { checks, frontier, identity, seen } = this
    const hash = identity === undefined ? state : identity.of(state)
    this.to = state
    if (seen.has(hash)) return true
    if (frontier.depth === this.maxDepth) {
      this.isCutOff = true
      return false
    }
    seen.add(hash)
    checks.state(state, this.addWitness)
    if (checks.isWithin(state)) frontier.add(state, move)
    else {
      this.beyond++
      this.graph?.addOutside(state)
      checks.twin.refuseChanges(state)
      identity?.visit(state, undefined)
    }
    return true
  }

  private readonly addWitness = (property: string): void => {
    this.witnesses.push({ property, behaviour: this.behaviour() })
  }

  private checking(work: () => void): void {
    this.checks.twin.guarded(() => {
      try {
        work()
      } catch (error) {
        if (!(error instanceof Violated)) throw error
        throw new Stopped({ verdict: "violated", ...error.violation, counts: this.counts, behaviour: this.behaviour() })
      }
    })
  }

  /** The path to the step that is being checked. Its earlier steps are taken again. */
  private behaviour(): ReadonlyArray<Step> {
    const { checks: { twin }, from, to } = this
    for (const state of [from, to]) if (state !== undefined) twin.refuseChanges(state)
    const path = this.frontier.pathToLatest()
    if (from !== undefined && !areEqual(from, path.at(-1)!)) throw impure("an action")
    return [...path, ...to === undefined ? [] : [to]].map(({ step }) => step)
  }
}
