// Suppose that `take` may return any seat, and its reply is lost. Several next states are then possible, and the model's
// state is the set of them. So the searches still see one next state for each step, and need not know of choices.
import { alternatives, stateText } from "../history/describe.ts"
import { haveSameOrder } from "../history/keyOrder.ts"
import type { Model } from "../history/Model.ts"
import type { Comparison } from "../history/programs.ts"
import { isSet, MEMBERS, membersOf } from "../history/programs.ts"
import { States } from "../procedures/States.ts"
import { mustFit, spend } from "../procedures/work.ts"

/** Adding a state to a set costs a unit of work for so many bytes of it. */
const BYTES_PER_WORK = 8
/** So many members of a set are described. */
const DESCRIBED = 2

/** Collects the possible next states of one step. */
export class NextStates<State> {
  readonly #name: string
  readonly #comparison: Comparison<State>
  #first: State | undefined
  #states: States<State> | undefined

  /** Members merge by the comparison of the search, so `KeyOrderWatch` sees those merges too. */
  constructor(name: string, comparison: Comparison<State>) {
    this.#name = name
    this.#comparison = comparison
  }

  /** A reply usually leaves one state, which needs no hash. */
  add(state: State): void {
    if (this.#first === undefined) return void (this.#first = state)
    const states = this.#states ??= this.#begin(this.#first)
    spend(states.sizes[states.number(state)]! / BYTES_PER_WORK | 0)
    mustFit(states.bytes)
  }

  /** The only state, or the sorted set. It is `undefined` if no state was added. */
  joined(): State | undefined {
    const states = this.#states
    if (states === undefined || states.all.length === 1) return this.#first
    const sorted = states.all.map((state) => ({ state, key: states.sortKey(state) }))
      .sort((a, b) => a.key < b.key ? -1 : a.key > b.key ? 1 : 0)
    return { [MEMBERS]: sorted.map(({ state }) => state) } as State
  }

  #begin(first: State): States<State> {
    const { equal, hash } = this.#comparison
    // Without either method, no watch tests whether the model sees the order of keys.
    const comparison = hash === undefined ? { equal: equal ?? haveSameOrder } : { hash, ...equal && { equal } }
    const states = new States<State>({ name: this.#name, ...comparison })
    states.number(first)
    return states
  }
}

type StateMethods<State> = Pick<Model<State>, "equal" | "hash" | "describeState">

const takesSets = new WeakSet<object>()

/** Replacements for those of a model's methods that take no sets yet. A user's own method gets only the members. */
export const methodsForSets = <State>(model: StateMethods<State>): StateMethods<State> => {
  const { describeState = stateText, equal, hash } = model
  const isNew = <Method extends object>(method: Method | undefined): method is Method =>
    method !== undefined && !takesSets.has(method)
  const methods: StateMethods<State> = {
    ...isNew(hash) && {
      hash: (state) => isSet(state) ? membersOf(state).map((each) => hash(each)).join() : hash(state)
    },
    ...isNew(equal) && {
      equal: (a, b) => {
        if (!isSet(a) && !isSet(b)) return equal(a, b)
        const [first, second] = [membersOf(a), membersOf(b)]
        return first.length === second.length && first.every((each, i) => equal(each, second[i]!))
      }
    },
    ...isNew(describeState) && {
      describeState: (state, nameOf) => alternatives(membersOf(state), DESCRIBED, (each) => describeState(each, nameOf))
    }
  }
  for (const method of Object.values(methods)) takesSets.add(method)
  return methods
}
