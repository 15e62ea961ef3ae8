/** One piece of work that `just bench-compare` measures on both checkouts. */

export interface Measurement {
  /** One figure for each of the job's rows. */
  readonly figures: ReadonlyArray<number>
  /** What both checkouts must agree on, such as the number of states. */
  readonly result?: string
  /** The names of the cases that got a verdict. The report lists those that only the other checkout decides. */
  readonly decided?: ReadonlyArray<string>
}

export interface Job {
  /** The titles of the rows, each with its unit. */
  readonly rows: ReadonlyArray<string>
  /** Whether 0 is a valid figure, as for a count of successes. */
  readonly allowsZero?: boolean
  /** `directory` is empty, and is removed afterwards. Throws `Missing` if a tool or a feature is absent. */
  readonly measure: (checkout: string, directory: string) => Promise<Measurement>
}

export interface Options {
  readonly quick: boolean
  /** The seed of the generated histories. */
  readonly seed: number
  /** Directories of histories. */
  readonly histories: ReadonlyArray<string>
}
