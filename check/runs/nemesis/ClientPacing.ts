/**
 * The request pacing and the timeouts of clients during fault injection.
 *
 * Clients repeatedly start together and then rest, so operations on a key overlap while the log stays short enough to
 * validate. One process records all operations on one clock.
 *
 * Clients change keys every 3 s, which keeps the history decidable, and all keys are read at the end. In a long run, at
 * least 2% of the outcomes must be unknown.
 */
import * as Effect from "effect/Effect"
import type { Operation as Recorded } from "../../tools/linearizability/history/History.ts"
import type { Random } from "../../tools/support/Random.ts"

/** Milliseconds from one beginning to the next, for each step that an operation takes. */
const round = 120
/** Clients begin within so many milliseconds. */
const spread = 2
/** Milliseconds until a client gives up: less than an election takes now and then, so that outcomes stay unknown. */
export const patience = 200
/** On a busy machine it waits for so many times what an answer usually takes, up to so many milliseconds. */
const usualAnswers = 4
const mostPatience = 1_500
/** An answer's weight in what is usual. */
const weight = 0.05
/** Who has given up rests for so long: each unknown outcome doubles what the check has to think of, at worst. */
export const recovery = 300
/** Who asks before the torment begins has more patience. */
export const firstTimeoutMs = 120_000
/** At the end, when all is healed, nobody gives up: `FaultLoop.ts` says when it is too late. */
export const lastPatience = 3_600_000

export interface PaceOptions {
  readonly random: Random
  /** Microseconds of the run. */
  readonly now: () => number
  /** How many operations one after the other it takes; 1 unless told. */
  readonly steps?: number
}

export class Pace {
  readonly #now: () => number
  readonly #random: Random
  readonly #steps: number
  #latest = -1
  #isOver = false
  /** Milliseconds that an answer usually takes; the first one says it. */
  #usual: number | undefined

  constructor({ now, random, steps = 1 }: PaceOptions) {
    this.#now = now
    this.#random = random
    this.#steps = steps
  }

  /** Round after round, until `finish` is called: what was begun then goes on to its end, and nothing else begins. */
  keep(once: Effect.Effect<void>): Effect.Effect<void> {
    const interval = this.#steps * round
    // Where answers come sooner than that, so do questions: they are to meet.
    const within = () => Math.min(spread, (this.#usual ?? spread) / 2) * this.#random.fraction()
    const rest = Effect.suspend(() => Effect.sleep(interval - (this.#now() / 1000) % interval + within()))
    const turns: Effect.Effect<void> = Effect.andThen(
      rest,
      Effect.suspend(() => this.#isOver ? Effect.void : Effect.andThen(once, turns))
    )
    return turns
  }

  get isOver(): boolean {
    return this.#isOver
  }

  finish(): void {
    this.#isOver = true
  }

  /** One clock, on which no two moments are the same. */
  moment(): number {
    return this.#latest = Math.max(this.#latest + 1, Math.round(this.#now()))
  }

  get patience(): number {
    return Math.min(this.#steps * mostPatience, Math.max(this.#steps * patience, usualAnswers * (this.#usual ?? 0)))
  }

  /** Somebody was answered, after so many microseconds. */
  learn(time: number): void {
    const took = time / 1000
    this.#usual = this.#usual === undefined ? took : this.#usual + weight * (took - this.#usual)
  }

  /** Of a time: how many of these operations were called and answered in it, and how many waited at its end or gave up. */
  during(
    operations: ReadonlyArray<Recorded>,
    from: number,
    to: number
  ): { readonly answered: number; readonly inVain: number } {
    const called = operations.filter(({ call }) => call >= from - 1000 * this.patience && call <= to)
    return {
      answered: called.filter((x) => x.call >= from && x.return !== null && x.return <= to).length,
      inVain: called.filter((x) => x.return === null || x.return > to).length
    }
  }
}
