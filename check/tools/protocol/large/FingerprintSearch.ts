/** The breadth-first search that keeps a fingerprint of each state, and no values. */
import { Stopped } from "../finding/Budget.ts"
import type { Counts, Witness } from "../finding/index.ts"
import { impure } from "../twin/guards.ts"
import type { PlainStep } from "../twin/index.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { hash, hashRow } from "./fingerprint.ts"
import { FingerprintSet } from "./FingerprintSet.ts"
import { Frontier } from "./Frontier.ts"
import { areEqual } from "./Hashed.ts"
import { PathAudit, statesPerSample } from "./PathAudit.ts"
import { nothingWithin } from "./violations.ts"

export class FingerprintSearch<S extends object> {
  readonly seen = new FingerprintSet()
  /** The number of states outside `within`. */
  beyond = 0
  /** Whether the depth limit has kept a state from being explored. */
  isCutOff = false
  private readonly checks: Checks<S>
  private readonly maxDepth: number
  private readonly frontier: Frontier<S>
  private readonly audit: PathAudit<S>
  private readonly reached: Array<Witness> = []
  private generated = 0
  /** The step that is being checked. */
  private step: PlainStep<S> | undefined

  constructor(checks: Checks<S>, maxDepth = Infinity) {
    this.checks = checks
    this.maxDepth = maxDepth
    this.frontier = new Frontier(checks)
    this.audit = new PathAudit(checks)
  }

  get states(): number {
    return this.seen.size - this.beyond
  }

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

  get unreached(): ReadonlyArray<string> {
    return this.checks.unreached
  }

  witnesses(): ReadonlyArray<Witness> {
    return this.reached
  }

  start(): void {
    const { starts } = this.checks.plain
    this.checking(() => starts.forEach((start, k) => this.reach(start, 0, k)))
    this.generated = starts.length
    if (this.states === 0) throw nothingWithin()
  }

  /** Expands up to `count` states, while there are at most `maxStates`. Throws a `Stopped`. */
  advance(count: number, maxStates: number): void {
    this.checking(() => {
      for (let k = 0; k < count && !this.isComplete && this.states <= maxStates; k++) this.expand()
    })
  }

  private checking(work: () => void): void {
    this.checks.plain.guarded(() => {
      try {
        work()
      } catch (error) {
        if (!(error instanceof Violated)) throw error
        throw new Stopped({ verdict: "violated", ...error.violation, counts: this.counts, behaviour: this.behaviour() })
      }
    })
  }

  private behaviour(): Witness["behaviour"] {
    const { plain } = this.checks
    const path = [...this.frontier.pathToLatest(), ...this.step === undefined ? [] : [this.step]]
    for (const state of path) plain.refuseChanges(state)
    return plain.behaviourOf(path)
  }

  private expand(): void {
    const { checks } = this
    this.step = undefined
    const from = this.frontier.next()
    hashRow(from.row)
    if (!this.seen.has(hash[0]!, hash[1]!)) throw impure("an action")
    checks.steps(from).forEach((steps, action) =>
      steps.forEach((to, outcome) => {
        this.generated++
        if (this.reach(to, action, outcome) && !areEqual(from, to)) checks.step(from, to)
      })
    )
    checks.plain.refuseChanges(from)
  }

  /** False if the state is beyond the depth limit. */
  private reach(state: PlainStep<S>, action: number, outcome: number): boolean {
    const { checks, frontier, seen } = this
    this.step = state
    hashRow(state.row)
    const [high, low] = [hash[0]!, hash[1]!]
    const isNew = !seen.has(high, low)
    if (isNew && frontier.depth === this.maxDepth) {
      this.isCutOff = true
      return false
    }
    if (isNew) {
      seen.add(high, low)
      checks.state(state, (property) => this.reached.push({ property, behaviour: this.behaviour() }))
      if (checks.isWithin(state)) frontier.add(state, action, outcome)
      else this.beyond++
    }
    if (low % statesPerSample === 0) this.audit.visit(state, isNew)
    return true
  }
}
