/** The limits of watches (docs/reference/limits.md). */
import { heapShare } from "../heapShare.ts"

export interface WatchLimits {
  /** The watches of one server. */
  readonly watches: number
  readonly prefixBytes: number
  /** How long a watcher's connection may stay full, and how long its first view may wait for transactions. */
  readonly lagMs: number
  /** The memory that all slow watchers of a server may keep, by estimate. */
  readonly lagBytes: number
  /** How long a replica keeps its watches without a successful probe. An ordinary election is shorter. */
  readonly patienceMs: number
}

export const watchLimits = (): WatchLimits => ({
  watches: 50_000,
  prefixBytes: 1024,
  lagMs: 30_000,
  lagBytes: Math.floor(heapShare(1) / 16),
  patienceMs: 3000
})
