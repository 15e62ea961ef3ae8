/**
 * Plans runs that make every call in every state. A run walks to the first place with an untried call, and continues
 * while another is near. The search for the next one is bounded by the cost of a new run, so it is never quadratic.
 */
import type { Coverage } from "./Coverage.ts"
import type { Chooser } from "./Runner.ts"

/** A set of states that the implementation may be in. It is one state unless a call has hidden outcomes. */
interface Place {
  readonly states: ReadonlyArray<number>
  /** The labels of the calls that are left, the next one last. */
  readonly untried: Array<number>
  /** The places to which calls have led, with the label. */
  readonly leads: Map<Place, number>
  /** The shortest known way from an initial state. */
  from: Move | undefined
  depth: number
}

interface Move {
  readonly place: Place
  readonly label: number
}

/** An implementation that chooses gets this many chances for each outcome of a call, and to return to a place. */
const chances = 30

export class Tour {
  readonly #coverage: Coverage
  readonly #places = new Map<string, Place>()
  /** How often a call with several outcomes was made, by place and label. */
  readonly #tries = new Map<Place, Map<number, number>>()

  constructor(coverage: Coverage) {
    this.#coverage = coverage
    for (const [state, { parent }] of coverage.graph) if (parent === undefined) this.#placeOf([state], undefined)
  }

  get size(): number {
    return this.#places.size
  }

  /** Each run has to be over before the next is taken. */
  *runs(): Generator<{ readonly init: number; readonly choose: Chooser }> {
    for (const target of this.#places.values()) {
      // An initial state without a call is still compared.
      if (target.depth === 0 && target.untried.length === 0) yield this.#runTo(target)
      for (let misses = 0; target.untried.length > 0 && misses < chances * (1 + target.depth);) {
        const run = this.#runTo(target)
        yield run
        misses = run.hasArrived() ? 0 : misses + 1
      }
    }
  }

  #runTo(target: Place): { readonly init: number; readonly choose: Chooser; readonly hasArrived: () => boolean } {
    /** The next move is the last. */
    let plan: Array<Move> = []
    for (let move = target.from; move !== undefined; move = move.place.from) plan.push(move)
    const init = (plan.at(-1)?.place ?? target).states[0]!
    let last: Move | undefined
    let [detours, hasArrived] = [0, false]
    const choose: Chooser = (states) => {
      const place = this.#placeOf(states, last)
      if (last !== undefined) this.#learn(last, place)
      hasArrived ||= place === target
      if (plan.length > 0 && plan.at(-1)!.place !== place) plan = []
      if (plan.length === 0 && place.untried.length > 0) {
        detours = 0
        last = { place, label: this.#take(place) }
      } else {
        if (plan.length === 0 && detours++ < chances) plan = routeFrom(place, 256 + 16 * place.depth)
        last = plan.pop()
      }
      return last?.label
    }
    return { init, choose, hasArrived: () => hasArrived }
  }

  #placeOf(states: ReadonlyArray<number>, from: Move | undefined): Place {
    return this.#places.getOrInsertComputed(states.join(), () => {
      const depth = from === undefined ? 0 : from.place.depth + 1
      return { states, untried: this.#coverage.callsAt(states), leads: new Map(), from, depth }
    })
  }

  #take(place: Place): number {
    const label = place.untried.pop()!
    const outcomes = Math.max(...place.states.map((state) => this.#coverage.outcomes(state, label)?.length ?? 0))
    if (outcomes > 1) {
      const tries = this.#tries.get(place) ?? new Map<number, number>()
      this.#tries.set(place, tries.set(label, (tries.get(label) ?? 0) + 1))
      if (tries.get(label)! < chances * outcomes) place.untried.unshift(label)
    }
    return label
  }

  #learn(move: Move, to: Place): void {
    const { label, place } = move
    if (to !== place) place.leads.set(to, label)
    if (place.depth + 1 < to.depth) Object.assign(to, { from: move, depth: place.depth + 1 })
    // A call is repeated only until all its outcomes were seen.
    if (this.#tries.get(place)?.has(label) && this.#coverage.untaken(place.states, label) === 0) {
      const at = place.untried.indexOf(label)
      if (at >= 0) place.untried.splice(at, 1)
    }
  }
}

/** The moves to the nearest place with an untried call, in reverse; none if `effort` edges are searched in vain. */
const routeFrom = (start: Place, effort: number): Array<Move> => {
  const reached = new Map<Place, Move | undefined>([[start, undefined]])
  let left = effort
  for (const place of reached.keys()) {
    for (const [next, label] of place.leads) {
      if (left-- === 0) return []
      if (reached.has(next)) continue
      reached.set(next, { place, label })
      if (next.untried.length === 0) continue
      const moves: Array<Move> = []
      for (let move = reached.get(next); move !== undefined; move = reached.get(move.place)) moves.push(move)
      return moves
    }
  }
  return []
}
