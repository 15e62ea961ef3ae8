/** Which kind of search the options of `explore` ask for. A command reads this without loading the search. */
import type { Method } from "../finding/index.ts"

export interface SearchOptions {
  /**
   * The largest number of steps from an initial state (default: 100 for walks, otherwise none).
   *
   * The search checks the states within that many steps, and the steps and cycles among them. If a deeper state
   * exists, the verdict is at best `undecided`, and a `sometimes` that was not reached is only a note.
   */
  readonly maxDepth?: number | undefined
  /** Keeps hashes of 64 bits instead of 96, in a denser table (default false). */
  readonly fingerprints?: boolean | undefined
  /**
   * Takes so many random walks instead of visiting every state. Without a violation, the verdict is "undecided".
   *
   * Walks start in a random initial state, and each walk favours some actions. A walk ends at `maxDepth`, outside
   * `within`, or where no step changes the state. Walks ignore `symmetry`, refuse `audit` and `fingerprints`, and
   * count steps for `maxStates`. They check every property: `leadsTo` is violated by a fair cycle among a walk's
   * states, or by a state without a fair step, and an unreached `sometimes` is a note. A counterexample is shrunk by
   * omitting steps, for at most 200,000 further steps, and need not be a shortest one. A witness is not shrunk. A
   * `seed` is from 0 to 4294967295.
   */
  readonly walks?: number | undefined
  /** The seed of the walks (default 1). */
  readonly seed?: number | undefined
}

export const methodOf = ({ fingerprints, maxDepth, seed = 1, walks }: SearchOptions): Method =>
  walks === undefined
    ? { kind: fingerprints ? "fingerprints" : "exhaustive", ...maxDepth === undefined ? {} : { maxDepth } }
    : { kind: "walks", maxDepth: maxDepth ?? 100, seed }
