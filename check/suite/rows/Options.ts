/** The options and the progress callback of `lockstep check`. */

export interface SuiteOptions {
  /** Hours instead of minutes. */
  readonly deep: boolean
  /** TLC runs on every model that is not deep, even if its result is pinned. */
  readonly requireTlc: boolean
  /** Of the random executions. */
  readonly seed: number
  readonly signal: AbortSignal
  /** Called with what is being done now. */
  readonly onProgress: (line: string) => void
}

export type Scale = Pick<SuiteOptions, "deep" | "requireTlc">

/** The size of a check: by default, with `--require-tlc`, and with `--deep`. */
export const scaled = <A>({ deep, requireTlc }: Scale, minutes: A, ci: A, hours: A): A =>
  deep ? hours : requireTlc ? ci : minutes
