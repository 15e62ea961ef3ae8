/**
 * The results of a pure function of the state, by the variables that it read. It is a decision tree: a node names the
 * variable that the function reads next, and has a branch for each value seen there. A step property reads two states:
 * the variables of the second, `after`, are numbered on from those of the first.
 */
import { absent, PairMap } from "../../explorer/Tables.ts"
import { spread } from "../values/Rows.ts"
import type { States } from "./States.ts"
import type { Reads } from "./Watched.ts"

export class Memo {
  private readonly states: States<object>
  /** Per node: the variable that it asks for. */
  private readonly asks: Array<number> = []
  /** From a node and a value to a node (≥ 0), or to a result r, stored as -2 - r. */
  private readonly branches = new PairMap()
  private root = absent

  constructor(states: States<object>) {
    this.states = states
  }

  /** The result in this state, which is ≥ 0, or -1 if it is not known. */
  get(state: number, after: number): number {
    let node = this.root
    while (node >= 0) node = this.branches.get(node, this.key(state, after, this.asks[node]!))
    return -2 - node
  }

  /** Records a result that `get` did not know. False if earlier calls on the same values read other variables. */
  set(state: number, after: number, { count, places }: Reads, result: number): boolean {
    const entry = (depth: number): number => depth < count ? this.asks.push(places[depth]!) - 1 : -2 - result
    if (this.root === absent) this.root = entry(0)
    let node = this.root
    for (let depth = 0; node >= 0; depth++) {
      if (depth === count || this.asks[node] !== places[depth]) return false
      const value = this.key(state, after, places[depth]!)
      let next = this.branches.get(node, value)
      if (next === absent) this.branches.set(node, value, next = entry(depth + 1))
      node = next
    }
    return true
  }

  private key(state: number, after: number, place: number): number {
    const { states } = this
    return spread(place < states.width ? states.part(state, place) : states.part(after, place - states.width))
  }
}
