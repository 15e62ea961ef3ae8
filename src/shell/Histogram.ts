/** A histogram of durations for the hot path: an observation is a few comparisons and two additions. */

/** The upper bounds of the buckets, in seconds. A last bucket has no bound. */
export const bucketBounds: ReadonlyArray<number> = [
  0.0001,
  0.00025,
  0.0005,
  0.001,
  0.0025,
  0.005,
  0.01,
  0.025,
  0.05,
  0.1,
  0.25,
  0.5,
  1,
  2.5,
  5,
  10
]

export interface Durations {
  /** Observations in each bucket; not cumulative. */
  readonly counts: ReadonlyArray<number>
  /** The sum of all observations, in seconds. */
  readonly sum: number
}

/** The start of a duration. This is the process's clock, not Effect's, so a simulation cannot notice a measurement. */
export const startTime = (): number => performance.now()

export class Histogram {
  readonly #counts: Array<number> = Array.from({ length: bucketBounds.length + 1 }, () => 0)
  #sum = 0

  observe(seconds: number): void {
    let bucket = 0
    while (bucket < bucketBounds.length && seconds > bucketBounds[bucket]!) bucket++
    this.#counts[bucket]!++
    this.#sum += seconds
  }

  /** Observes the time since `start`, a result of `startTime`. */
  observeSince(start: number): void {
    this.observe((startTime() - start) / 1000)
  }

  read(): Durations {
    return { counts: [...this.#counts], sum: this.#sum }
  }
}
