// Guesses at the order of a history. Suppose that 20 rounds race an add with a remove, and only a last call lists the
// set. A search that orders each round wrongly learns that at the end, and has 2^20 orders to try. But a service usually
// treats all calls alike: it acts at once and replies later, or it acts just before its reply. Each guess tries one of
// these. A guess that fails proves nothing, so it can only find an order.
import { OPEN } from "../history/Procedure.ts"
import type { Found, Part } from "../history/Procedure.ts"
import { Depth, depthFirstSteps } from "./depth.ts"
import { NOT_ALLOWED } from "./machine.ts"
import type { Machine } from "./machine.ts"
import { MISSING, Pairs } from "./Pairs.ts"
import { spend } from "./work.ts"

export type Guess = (
  part: Part,
  kinds: Int32Array,
  machine: Machine,
  bytes: number
) => Generator<unknown, Int32Array | undefined>

/** The search takes so many steps in vain for each step of a guess: at first, and once a guess has had `EARLY_STEPS`. */
const EARLY_SHARE = 2
const LATE_SHARE = 32
const EARLY_STEPS = 2 ** 12
/** The race gets control after so many steps. */
const PAUSE = 16

/** Each operation takes effect at its call. One of unknown outcome takes effect there, or never. */
export const atCalls: Guess = function*({ returns }, kinds, machine, bytes) {
  const order: Array<number> = []
  /** The operations of unknown outcome that the order could leave out, each with what preceded it. */
  const choices: Array<{ readonly i: number; readonly state: number; readonly length: number }> = []
  const visited = new Pairs()
  for (let i = 0, state: number = machine.init; i < kinds.length; i++) {
    spend(1)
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
 * enough to place each operation once. A guess takes few steps, so its visited places need no share of the memory.
 */
export function* depthFirstWithGuesses(
  part: Part,
  kinds: Int32Array,
  machine: Machine,
  bytes: number
): Generator<unknown, Found> {
  const search = new Depth(part, kinds, machine, bytes)
  const early = atCalls(part, kinds, machine, bytes)
  const late = atReturns(part, kinds, machine, bytes)
  const turn = kinds.length + 1
  for (let steps = 1, guessed = 0;; guessed += turn) {
    const wait = turn * (guessed < EARLY_STEPS ? EARLY_SHARE : LATE_SHARE)
    for (search.stalled = 0; search.stalled < wait; steps++) {
      const found = search.advance()
      if (found !== undefined) return found
      if (steps % PAUSE === 0) yield
    }
    // Without such an update, the second guess would only repeat the search's own path.
    for (const guess of search.hasDroppedUpdate() ? [early, late] : [early]) {
      for (let step = 0; step < turn && machine.bytes <= bytes; step++) {
        const { done, value } = guess.next()
        if (done === true && value !== undefined) return { verdict: "ok", order: value }
        if (done === true) break
        if (step % PAUSE === 0) yield
      }
    }
  }
}
