/**
 * The random runs of `lockstep explore` after an edit of Raft. They combine features that no small model combines, such
 * as snapshots and elections.
 */
import { isMissedCoverage } from "../../check/runs/fuzz/batch.ts"
import { fuzz } from "../../check/runs/fuzz/Fuzz.ts"
import { isUndecided } from "../../check/runs/fuzz/Run.ts"

export interface RandomFailure {
  readonly property: string
  /** One sentence, without its full stop. */
  readonly summary: string
  /** The command that shows the run. */
  readonly command: string
}

export const randomRuns = 200

/**
 * The first failure in the first runs of `lockstep fuzz`. Too little coverage is none, and neither is an undecided run.
 */
export const randomFailure = async (
  signal: AbortSignal,
  run: typeof fuzz = fuzz
): Promise<RandomFailure | undefined> => {
  // Rules that throw before a run has begun are left to the search, which names the cause.
  const { failure } = await run({ servers: 3, runs: randomRuns, seed: 1, shrink: false, signal })
    .catch(() => ({ failure: undefined }))
  if (failure === undefined || isMissedCoverage(failure) || isUndecided(failure)) return undefined
  const { detail, property } = failure
  const summary = `A random run ${property === "Exception" ? `throws ${detail}` : `violates ${property}`}`
  return { property, summary, command: `lockstep fuzz --runs ${randomRuns}` }
}
