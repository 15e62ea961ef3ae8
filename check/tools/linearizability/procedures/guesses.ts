// Guesses at the order of a history. Suppose that 20 rounds race an add with a remove, and only a last call lists the
// set. A search that orders each round wrongly learns that at the end, and has 2^20 orders to try. But a service usually
// treats all calls alike: it acts at once and replies later, or it acts just before its reply. Each guess tries one of
// these. A guess that fails proves nothing, so it can only find an order.
import { OPEN } from "../history/Procedure.ts"
import type { Found, Part } from "../history/Procedure.ts"
import { depthFirstSteps } from "./depth.ts"
import { NOT_ALLOWED } from "./machine.ts"
import type { Machine } from "./machine.ts"
import { MISSING, Pairs } from "./Pairs.ts"

export type Guess = (
  part: Part,
  kinds: Int32Array,
  machine: Machine,
  bytes: number
) => Generator<unknown, Int32Array | undefined>

/** In the long run, the search gets so many times the steps of a guess. So a guess's visited places take little memory. */
const SEARCH_SHARE = 16

/** Each operation takes effect at its call. One of unknown outcome takes effect there, or never. */
export const atCalls: Guess = function*({ returns }, kinds, machine, bytes) {
  const order: Array<number> = []
  /** The operations of unknown outcome that the order could leave out, each with what preceded it. */
  const choices: Array<{ readonly i: number; readonly state: number; readonly length: number }> = []
  const visited = new Pairs()
  for (let i = 0, state: number = machine.init; i < kinds.length; i++) {
    let after = machine.next(state, kinds[i]!)
    if (returns[i] === OPEN) {
      if (after === state) continue
      if (visited.get(state, i) !== MISSING) after = NOT_ALLOWED
      else {
        visited.set(state, i, after)
        choices.push({ i, state, length: order.length })
      }
    }
    if (after === NOT_ALLOWED) {
      const choice = choices.pop()
      if (choice === undefined || visited.bytes > bytes) return undefined
      i = choice.i
      state = choice.state
      order.length = choice.length
    } else {
      state = after
      order.push(i)
    }
    yield
  }
  return Int32Array.from(order)
}

/** Each operation takes effect at its return, unless an output needs it earlier. */
export const atReturns: Guess = function*(part, kinds, machine, bytes) {
  const found = yield* depthFirstSteps(part, kinds, machine, bytes, { prefersReturns: true })
  return found.verdict === "ok" ? found.order : undefined
}

/**
 * The depth-first search, with a turn for each guess whenever that search has got no further for a while. A turn is long
 * enough to place each operation once. The first wait is as long, and the later ones double up to `SEARCH_SHARE` turns.
 */
export function* depthFirstWithGuesses(
  part: Part,
  kinds: Int32Array,
  machine: Machine,
  bytes: number
): Generator<unknown, Found> {
  const search = depthFirstSteps(part, kinds, machine, bytes)
  const guesses = [atCalls, atReturns].map((guess) => guess(part, kinds, machine, bytes))
  const turn = kinds.length + 1
  for (let wait = 1;; wait = Math.min(2 * wait, SEARCH_SHARE)) {
    for (let stalled = 0; stalled < wait * turn;) {
      const { done, value } = search.next()
      if (done === true) return value
      stalled = value ? 0 : stalled + 1
      yield
    }
    for (const guess of guesses) {
      for (let step = 0; step < turn && machine.bytes <= bytes; step++) {
        const { done, value } = guess.next()
        if (done !== true) yield
        else if (value === undefined) break
        else return { verdict: "ok", order: value }
      }
    }
  }
}
