/** Asks the specification for the steps of one action, or of all, and remembers recent replies. */
import type { Budget } from "../finding/Budget.ts"
import type { Edge, Spec } from "../spec/index.ts"
import { extended } from "./Candidates.ts"
import type { Way } from "./Candidates.ts"

const statesPerRequest = 200
const maxRemembered = 100_000

export class Steps {
  readonly #spec: Spec
  readonly #budget: Budget
  readonly #properties: boolean
  /** By action and state. `undefined` stands for all actions. */
  readonly #known = new Map<string | undefined, Map<number, ReadonlyArray<Edge>>>()

  constructor(spec: Spec, budget: Budget, properties: boolean) {
    this.#spec = spec
    this.#budget = budget
    this.#properties = properties
  }

  async initial(): Promise<Array<Way>> {
    const edges = await this.#budget.wait(this.#spec.init({ properties: this.#properties }))
    return edges.map((edge) => extended(undefined, edge, "the initial state"))
  }

  /** Each path with each step that can follow it, in batches. A CONSTRAINT doesn't apply to a log. */
  async *after(ways: ReadonlyArray<Way>, action: string | undefined, place: string): AsyncGenerator<Array<Way>> {
    const known = this.#known.getOrInsertComputed(action, () => new Map())
    const options = { properties: this.#properties, ...action === undefined ? {} : { action } }
    for (let start = 0; start < ways.length; start += statesPerRequest) {
      if (known.size > maxRemembered) known.clear()
      const batch = ways.slice(start, start + statesPerRequest)
      const states = batch.map(({ state }) => state).filter((state) => !known.has(state))
      if (states.length > 0) {
        const replies = await this.#budget.wait(this.#spec.next(states, options))
        for (const [k, edges] of replies.entries()) known.set(states[k]!, edges)
      }
      yield batch.flatMap((way) => known.get(way.state)!.map((edge) => extended(way, edge, place)))
    }
  }
}
