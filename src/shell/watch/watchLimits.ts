/** The limits of watches (docs/reference/limits.md). */

export interface WatchLimits {
  /** The watches of one server. */
  readonly watches: number
  readonly prefixBytes: number
  /** How long a watcher's connection may stay full, and how long its first view may wait for transactions. */
  readonly lagMs: number
  /** How long a replica keeps its watches without a successful probe. An ordinary election is shorter. */
  readonly patienceMs: number
}

export const watchLimits = (): WatchLimits => ({
  watches: 50_000,
  prefixBytes: 1024,
  lagMs: 30_000,
  patienceMs: 3000
})
