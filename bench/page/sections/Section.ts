/** One table of docs/reference/benchmarks.md, and how it is measured. */
import type { Pace } from "../../cluster/Pace.ts"
import type { Tool } from "../../cluster/tools.ts"

/** One row of a comparison. A ratio above 1 favours Lockstep. */
export interface Case {
  readonly name: string
  readonly ratio: number
  /** The peer gave no verdict, so the true ratio is higher. */
  readonly isLowerBound?: boolean
  /** Lockstep gave no verdict, so the true ratio is lower. */
  readonly isUpperBound?: boolean
}

export interface Table {
  readonly head: ReadonlyArray<string>
  readonly rows: ReadonlyArray<ReadonlyArray<string>>
  /** The README has the lowest and the highest of these. */
  readonly cases?: ReadonlyArray<Case>
  /** The versions of libraries that the section has used, such as `Porcupine 1.3.1`. */
  readonly versions?: ReadonlyArray<string>
}

/** Sections with the same `what` share a row of the README. */
export interface Headline {
  readonly what: string
  readonly peer: string
  /** The quantity that the ratios compare. */
  readonly by: string
}

export const durableWrites: Headline = { what: "Writing durably to a cluster", peer: "etcd", by: "writes a second" }

export interface Section {
  /** The name in `--only` and in the page's marker. */
  readonly name: string
  /** The row of the README, if the section has one. */
  readonly headline?: Headline
  readonly tools: ReadonlyArray<Tool>
  /** The expected duration on two slow cores. */
  readonly seconds: number
  /** With `quick`, the sizes are tiny and the figures mean nothing. */
  readonly measure: (quick: boolean) => Promise<Table>
}

export const paceOf = (quick: boolean, rounds = 5): Pace =>
  quick ? { rounds: 1, seconds: 0.5, leadIn: 0, warmUp: 0.05 } : { rounds, seconds: 1, leadIn: 0.25, warmUp: 1 }
