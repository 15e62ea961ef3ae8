// The time limit of a check.

/** Thrown when the deadline has passed. */
export class OutOfTime extends Error {}

/** So much work lies between two looks at the clock. */
const OFTEN = 1 << 12

/** The time budget of a check. Long computations charge their work to it, and are stopped when it runs out. */
export class Deadline {
  /** By the clock of `performance`. */
  readonly #deadline: number
  #spent = 0

  constructor(deadline: number) {
    this.#deadline = deadline
  }

  /** One more step, of which there are millions. */
  spend() {
    if (++this.#spent % OFTEN === 0) this.look()
  }

  look() {
    if (performance.now() > this.#deadline) throw new OutOfTime()
  }
}
