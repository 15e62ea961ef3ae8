/**
 * The breadth-first search, which checks everything but liveness. A node is a state in the order of discovery; under
 * symmetry it is the first state of its class.
 */
import { Ints } from "../../explorer/Tables.ts"
import { grouped } from "../../pages/text.ts"
import { Stopped } from "../finding/Budget.ts"
import { stepOf } from "../finding/index.ts"
import type { Counts, Step, Witness } from "../finding/index.ts"
import { nothingWithin, violations } from "../large/violations.ts"
import type { Violation } from "../large/violations.ts"
import { Thrown } from "../twin/index.ts"
import type { Check, Protocol, Twin } from "../twin/index.ts"
import { ProtocolError } from "../values/index.ts"
import type { Done, Lookahead } from "./Lookahead.ts"
import { Symmetry } from "./Symmetry.ts"

/** The steps that change the state. Those of node n are the edges `first[n]` … `first[n + 1] - 1`. */
export interface Edges {
  readonly first: Ints
  readonly to: Ints
  readonly labels: Ints
}

export class Search<S extends object> {
  readonly protocol: Protocol<S>
  readonly twin: Twin<S>
  /** Kept only for liveness. */
  readonly edges: Edges | undefined
  readonly symmetry: Symmetry<S> | undefined
  /** The predicates that are evaluated in each new state. A goal is not, once it is reached. */
  readonly ofStates: ReadonlyArray<Check>
  lookahead: Lookahead<S> | undefined
  /** Assumptions that the verdict rests on. */
  readonly notes: Array<string> = []
  /** The number of nodes outside `within`. */
  beyond = 0
  /** The number of steps to the node that is being expanded. Every state within so many steps has been checked. */
  depth = -1
  /** Whether the depth limit has kept a state from being explored. */
  isCutOff = false
  private readonly maxDepth: number
  /** The nodes at `depth` are `levelStart` … `levelEnd - 1`. */
  private levelStart = 0
  private levelEnd = 0
  private readonly deadlock: boolean
  private readonly invariants: ReadonlyArray<Check>
  private readonly stepProperties: ReadonlyArray<Check>
  private goals: ReadonlyArray<Check>
  /** For each goal that was reached, the first node in which it is true. */
  private readonly reachedAt = new Map<string, number>()
  private readonly within: Check | undefined
  /** Per node: the node from which it was first reached, or -1. */
  private readonly parents = new Ints()
  /** Per node, if there is a `within`: 1 if it is outside. */
  private readonly outside = new Ints()
  /** The node that is being expanded. */
  private from = -1
  private generated = 0

  constructor(protocol: Protocol<S>, twin: Twin<S>, deadlock: boolean, maxDepth = Infinity) {
    this.protocol = protocol
    this.twin = twin
    this.deadlock = deadlock
    this.maxDepth = maxDepth
    const kinds = { always: "invariant", everyStep: "step", sometimes: "state" } as const
    const checks = (key: keyof typeof kinds): ReadonlyArray<Check> =>
      Object.entries(protocol[key] ?? {}).map(([name, holds]) => twin.check(name, holds, kinds[key]))
    this.invariants = checks("always")
    this.stepProperties = checks("everyStep")
    this.goals = checks("sometimes")
    this.within = protocol.within && this.twin.check("within", protocol.within)
    this.ofStates = [...this.invariants, ...(this.within === undefined ? [] : [this.within])]
    const hasLiveness = Object.keys(protocol.leadsTo ?? {}).length > 0
    this.edges = hasLiveness ? { first: new Ints(), to: new Ints(), labels: new Ints() } : undefined
    if (protocol.symmetry === undefined) return
    if (hasLiveness) throw new ProtocolError("leadsTo cannot be checked under symmetry: remove one of the two")
    this.symmetry = new Symmetry(
      this.twin,
      protocol.symmetry,
      this.ofStates.toSpliced(this.invariants.length, 0, ...this.goals),
      this.stepProperties
    )
  }

  get nodes(): number {
    return this.parents.length
  }

  /** The number of distinct states within the bounds. */
  get states(): number {
    return this.nodes - this.beyond
  }

  /** As TLC counts: `generated` is the number of initial states and steps. */
  get counts(): Counts {
    return { states: this.states, generated: this.generated }
  }

  get isComplete(): boolean {
    return this.from + 1 === this.nodes
  }

  /** The names in `sometimes` that no state has satisfied. */
  get unreached(): ReadonlyArray<string> {
    return this.goals.map(({ name }) => name)
  }

  /** A shortest behaviour for each name in `sometimes` that a state has satisfied. */
  witnesses(): ReadonlyArray<Witness> {
    return Array.from(this.reachedAt, ([property, node]) => ({ property, behaviour: this.behaviourTo(node) }))
  }

  /** Whether the node may have steps that the search has not followed. */
  isOpen(node: number): boolean {
    return this.isOutside(node) || (this.isCutOff && node >= this.levelStart)
  }

  isOutside(node: number): boolean {
    return this.within !== undefined && this.outside.items[node] === 1
  }

  start(): void {
    for (const state of this.twin.init) this.reach(state)
    this.generated = this.twin.init.length
    if (this.states === 0) {
      this.twin.confirm([], true)
      throw nothingWithin()
    }
    this.edges?.first.push(0)
  }

  /** Expands up to `count` nodes, while there are at most `maxStates` states. Throws a `Stopped`. */
  advance(count: number, maxStates: number): void {
    for (let k = 0; k < count && !this.isComplete && this.states <= maxStates; k++) this.expand()
  }

  private expand(): void {
    const node = ++this.from
    if (node === this.levelEnd) {
      this.depth++
      this.levelStart = node
      this.levelEnd = this.nodes
    }
    let done: Done = "nothing"
    if (!this.isOutside(node)) {
      const before = this.generated
      try {
        done = this.lookahead?.expand(node, this.take) ?? done
        if (done === "nothing") this.twin.next(this.stateOf(node), this.take)
      } catch (error) {
        if (!(error instanceof Thrown)) throw error
        throw this.violation(violations.inAction(error), this.behaviourTo(node))
      }
      if (this.deadlock && this.generated === before) {
        throw this.violation(violations.deadlock(), this.behaviourTo(node))
      }
    }
    if (done === "audit") this.symmetry!.dropSteps()
    else this.symmetry?.audit(node, !this.isOpen(node))
    this.edges?.first.push(this.edges.to.length)
  }

  private readonly take = (label: number, to: number): void => {
    this.generated++
    this.symmetry?.noteStep(label, to)
    const from = this.stateOf(this.from)
    if (to === from || !this.reach(to)) return
    for (let k = 0; k < this.stepProperties.length; k++) this.checkStep(this.stepProperties[k]!, label, from, to)
    this.edges?.to.push(to)
    this.edges?.labels.push(label)
  }

  private checkStep({ holds, name }: Check, label: number, from: number, to: number): void {
    let thrown: Thrown | undefined
    try {
      if (holds(from, to)) return
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      thrown = error
    }
    const behaviour = [...this.behaviourTo(this.from, [to]), stepOf(label, this.twin.state(to))]
    throw this.violation(thrown === undefined ? violations.step(name) : violations.inPredicate(name, thrown), behaviour)
  }

  /** False if the state is beyond the depth limit. */
  private reach(state: number): boolean {
    const node = this.symmetry === undefined ? state : this.symmetry.nodeOf(state)
    if (node < this.parents.length) return true
    if (this.depth === this.maxDepth) this.isCutOff = true
    else this.discover(node)
    return !this.isCutOff
  }

  private discover(node: number): void {
    this.parents.push(this.from)
    for (const check of this.invariants) {
      if (this.test(check, node)) continue
      throw this.violation(violations.invariant(check.name), this.behaviourTo(node))
    }
    for (const goal of this.goals) {
      if (!this.test(goal, node)) continue
      this.goals = this.goals.filter((other) => other !== goal)
      this.reachedAt.set(goal.name, node)
    }
    if (this.within === undefined) return
    const outside = Number(!this.test(this.within, node))
    this.outside.push(outside)
    this.beyond += outside
  }

  /** Evaluates a predicate. An exception in it is a violation. */
  test(check: Check, node: number): boolean {
    const state = this.stateOf(node)
    try {
      return this.lookahead?.truthOf(check, state) ?? check.holds(state)
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      throw this.violation(violations.inPredicate(check.name, error), this.behaviourTo(node))
    }
  }

  stateOf(node: number): number {
    return this.symmetry === undefined ? node : this.symmetry.stateOf(node)
  }

  private violation(violation: Violation, behaviour: ReadonlyArray<Step>): Stopped {
    return new Stopped({ verdict: "violated", ...violation, counts: this.counts, behaviour })
  }

  /**
   * A shortest behaviour that ends in the node. Labels are not stored: each step is taken again. The behaviour is
   * confirmed on plain objects, together with the states that follow it in a counterexample.
   */
  behaviourTo(node: number, following: ReadonlyArray<number> = []): ReadonlyArray<Step> {
    const behaviour: Array<Step> = []
    const path: Array<number> = []
    for (let at = node; at >= 0; at = this.parents.items[at]!) {
      const parent = this.parents.items[at]!
      const state = this.stateOf(at)
      let label = -1
      const find = (step: number, to: number): void => {
        if (label < 0 && to === state) label = step
      }
      try {
        if (parent >= 0) this.twin.peek(this.stateOf(parent), find)
      } catch (error) {
        // A later action of the last parent may throw. The search ended before it came to that action.
        if (label < 0) throw error
      }
      if (parent >= 0 && label < 0) throw new ProtocolError("an action is not pure: a step could not be taken again")
      behaviour.push(stepOf(label, this.twin.state(state)))
      path.push(state)
    }
    this.twin.confirm([...path.reverse(), ...following])
    return behaviour.reverse()
  }

  /** For a search that has not ended: the variables with the most values, since one of them may lack a bound. */
  growth(): ReadonlyArray<string> {
    const { states } = this.twin
    const stride = Math.ceil(this.nodes / 100_000)
    const sizes = states.variables.map((name, place) => {
      const values = new Set<number>()
      for (let node = 0; node < this.nodes; node += stride) values.add(states.part(this.stateOf(node), place))
      return { name, size: values.size }
    })
    sizes.sort((a, b) => b.size - a.size)
    const largest = sizes.slice(0, 3).map(({ name, size }) => `${name} ${grouped(size)}`)
    return [
      `no violation so far; distinct values${stride > 1 ? " in a sample" : ""}: ${largest.join(", ")}`,
      "if a variable grows without end, bound it with `within`"
    ]
  }
}
