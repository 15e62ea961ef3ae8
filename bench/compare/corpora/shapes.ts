/** The shapes of handwritten tests. */
import type { Random } from "../../../check/tools/support/Random.ts"
import type { Op } from "./services.ts"

export interface Call {
  readonly op: Op
  readonly id: number
  /** As a multiple of the mean latency. The default is random. */
  readonly latency?: number
  readonly timesOut?: boolean
}

/** One `Promise.all` of workers, each of which makes its calls in sequence. */
export type Round = ReadonlyArray<ReadonlyArray<Call>>

/** A test of roughly `n` calls. */
export type Shape = (n: number, random: Random) => ReadonlyArray<Round>

const times = <A>(length: number, make: (i: number) => A): Array<A> => Array.from({ length }, (_, i) => make(i))
const give = (id: number): Call => ({ op: "give", id })
const take = (id: number): Call => ({ op: "take", id })
const look = (id: number): Call => ({ op: "look", id })
const atOnce = (calls: ReadonlyArray<Call>): Round => calls.map((call) => [call])

export const oneRead: Round = [[{ op: "read", id: 0 }]]

const update = (random: Random, ids: number): Call => (random.percent(55) ? give : take)(random.below(Math.ceil(ids)))
const any = (random: Random, ids: number): Call =>
  random.percent(35) ? look(random.below(Math.ceil(ids))) : update(random, ids)
const withRetry = (random: Random, call: Call): ReadonlyArray<Call> =>
  random.percent(4) ? [{ ...call, timesOut: true }, call] : [call]

const pairs: Shape = (n) => times(n / 2, (id) => atOnce([give(id), take(id)]))

export const shapes: Readonly<Record<string, Shape>> = {
  pairs,
  "pairs-reversed": (n) => times(n / 2, (id) => atOnce([take(id), give(id)])),
  "fill-then-pairs": (n, random) => [[times(n / 2, give)], ...pairs(n, random)],
  "pairs-watched": (n) => times(n / 2, (id) => atOnce([give(id), take(id), look(id)])),
  "pairs-retry": (n, random) => times(n / 2, (id) => [withRetry(random, take(id)), withRetry(random, give(id))]),
  rounds: (n, random) => times(n / 5, () => atOnce(times(5, () => update(random, n / 4)))),
  "rounds-read": (n, random) => times(n / 6, () => [atOnce(times(6, () => update(random, 10))), oneRead]).flat(),
  "burst-give": (n) => [atOnce(times(n / 2, give))],
  burst: (n, random) => [atOnce(times(n / 2, () => any(random, n / 8)))],
  "workers-write": (n, random) => [times(8, () => times(n / 8, () => update(random, n / 4)))],
  "workers-mixed": (n, random) => [times(8, () => times(n / 8, () => any(random, 10)))],
  "produce-consume": (n) => [give, take].map((op) => times(4, (worker) => times(n / 8, (i) => op(4 * i + worker)))),
  "one-slow": (n, random) => [
    [[{ ...give(0), latency: n / 4 }], ...times(3, () => times(n / 3, () => any(random, n / 4)))]
  ],
  retries: (n, random) => [times(4, () => times(n / 4, () => withRetry(random, any(random, n / 4))).flat())]
}

/** These tests read often, so that a wrong reply can be refuted. */
export const failingShapes: Readonly<Record<string, Shape>> = {
  workers: (n, random) => [times(4, () => times(n / 4, () => any(random, 4)))],
  bursts: (n, random) => times(3, () => atOnce(times(n / 3, () => any(random, 4))))
}
