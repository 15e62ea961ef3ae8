/** Which kind of search the options of `explore` ask for. A command reads this without loading the search. */
import type { Method } from "../finding/index.ts"

export interface SearchOptions {
  /** The largest number of steps from an initial state (default: 100 for walks, otherwise none). */
  readonly maxDepth?: number | undefined
  /** Keeps hashes of 64 bits instead of 96, in a denser table (default false). */
  readonly fingerprints?: boolean | undefined
  /** Takes so many random walks instead of visiting every state. Without a violation, the verdict is "undecided". */
  readonly walks?: number | undefined
  /** The seed of the walks (default 1). */
  readonly seed?: number | undefined
}

export const methodOf = ({ fingerprints, maxDepth, seed = 1, walks }: SearchOptions): Method =>
  walks === undefined
    ? { kind: fingerprints ? "fingerprints" : "exhaustive", ...maxDepth === undefined ? {} : { maxDepth } }
    : { kind: "walks", maxDepth: maxDepth ?? 100, seed }
