/** The part of the state graph that a search or a walk has seen, as `leadsTo` needs it. */
import { Ints } from "../../explorer/Tables.ts"
import { areEqual } from "../twin/Hash.ts"
import { HashIndex } from "../twin/HashIndex.ts"
import type { State } from "../twin/index.ts"
import type { Call } from "../twin/State.ts"
import { ProtocolError } from "../values/index.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"

/** The steps that change the state. Those of node n are the edges `first[n]` … `end[n] - 1`. */
export interface Edges {
  readonly first: Ints
  readonly end: Ints
  readonly to: Ints
  readonly labels: Ints
}

/** What is known of a node and a property. An open node has steps that were not followed. */
export const [isOpen, isTrigger, isGoal] = [1, 2, 4]

export class Graph<S extends object> implements Edges {
  readonly checks: Checks<S>
  readonly nodes = new HashIndex()
  readonly first = new Ints()
  readonly end = new Ints()
  readonly to = new Ints()
  readonly labels = new Ints()
  /** Per label: the first such call. */
  readonly calls = new Map<number, Call>()
  /** Per property of `leadsTo`: the flags of each node. */
  readonly flags: ReadonlyArray<Ints>
  /** The initial states, which are the first nodes. */
  readonly starts: ReadonlyArray<State<S>>

  constructor(checks: Checks<S>, starts = checks.twin.starts) {
    this.checks = checks
    this.starts = starts
    this.flags = checks.leadsTo.map(() => new Ints())
    for (const start of starts) this.nodeOf(start)
  }

  /** Adds the steps of a state, unless the graph has them. Throws a `Violated` if a predicate throws. */
  add(from: State<S>, steps: ReadonlyArray<State<S>>): void {
    const node = this.nodeOf(from)
    if ((this.flags[0]!.items[node]! & isOpen) === 0) return
    this.flags.forEach((flags, property) => flags.items[node] = this.flagsOf(from, property))
    this.first.items[node] = this.to.length
    for (const step of steps) {
      if (areEqual(from, step)) continue
      const { label } = step
      if (!this.calls.has(label)) this.calls.set(label, step.call!)
      this.labels.push(label)
      this.to.push(this.nodeOf(step))
    }
    this.end.items[node] = this.to.length
  }

  /** Adds a state outside `within`. A predicate need not be defined there. */
  addOutside(state: State<S>): void {
    const node = this.nodeOf(state)
    this.flags.forEach((flags, property) => {
      try {
        flags.items[node] = isOpen | this.flagsOf(state, property)
      } catch (error) {
        if (!(error instanceof Violated || error instanceof ProtocolError)) throw error
      }
    })
  }

  /** Whether a predicate has another result in this state than in the equal one whose steps were added. */
  hasOtherFlags(state: State<S>): boolean {
    const node = this.nodes.indexOf(state)
    return this.flags.some(({ items }, k) => (items[node]! & isOpen) === 0 && items[node] !== this.flagsOf(state, k))
  }

  flagsOf(state: State<S>, property: number): number {
    const { checks } = this
    const [trigger, goal] = checks.leadsTo[property]!
    return (checks.test(goal, state) ? isGoal : 0) | (checks.test(trigger, state) ? isTrigger : 0)
  }

  private nodeOf(state: State<S>): number {
    const node = this.nodes.numberOf(state)
    if (node < this.first.length) return node
    this.first.push(0)
    this.end.push(0)
    for (const flags of this.flags) flags.push(isOpen)
    return node
  }
}
