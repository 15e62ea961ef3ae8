/** The limits of `Watch` for tools with nested loops: at a limit, the undecided finding is thrown up to `within`. */
import type { Counts, Finding } from "./Finding.ts"
import { Watch } from "./Limits.ts"
import type { Limits } from "./Limits.ts"

/** Ends a check with this finding. */
export class Stopped extends Error {
  readonly finding: Finding

  constructor(finding: Finding) {
    super(finding.title)
    this.finding = finding
  }
}

export class Budget {
  readonly watch: Watch
  readonly #counts: Counts

  /** `counts` may change while the check runs. */
  constructor(limits: Limits, counts: Counts) {
    this.watch = new Watch(limits)
    this.#counts = counts
  }

  /** Yields to the event loop if that is due. `states` is what `maxStates` limits. */
  async pause(states?: number): Promise<void> {
    const stopped = this.watch.isDue(states) && await this.watch.check({ ...this.#counts })
    if (stopped) throw new Stopped(stopped)
  }

  /** Waits for work that may never end. */
  async wait<T>(work: PromiseLike<T>): Promise<T> {
    const result = await this.watch.race(work, () => ({ ...this.#counts }))
    if ("stopped" in result) throw new Stopped(result.stopped)
    return result.value
  }
}

/** The finding of a check, or the one with which it was stopped. */
export const within = (check: Promise<Finding>): Promise<Finding> =>
  check.catch((error: unknown) => {
    if (error instanceof Stopped) return error.finding
    throw error
  })
