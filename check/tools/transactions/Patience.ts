/** Thrown where time ran out. */
export class OutOfTime extends Error {}

/** So much work lies between two looks at the clock. */
const OFTEN = 1 << 12

/** How long a check may take. Whoever works for long spends it, and is stopped when it is over. */
export class Patience {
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
