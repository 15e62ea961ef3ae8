/** One run of one test file in a process of its own: what the process is given, and what it writes. */

export interface Job {
  readonly file: string
  /** Full names of the tests to run. Absent: all tests. */
  readonly tests?: ReadonlyArray<string> | undefined
  /** The source of a regular expression for the full names of tests to skip. */
  readonly skipped?: string | undefined
  /** The id of the active mutant. Absent: no mutant is active. */
  readonly mutant?: string | undefined
  readonly cpuLimitMs: number
  readonly wallLimitMs: number
}

export type Outcome =
  | { readonly type: "passed" }
  /** `test` is absent if the failure was outside of any test, for example in an import. */
  | { readonly type: "failed"; readonly test?: string | undefined; readonly message: string }
  | { readonly type: "timeout" }

/** The mutants whose code a test or a process executed, and the CPU time that it took. */
export interface Coverage {
  readonly reached: ReadonlyArray<string>
  readonly cpuMs: number
}

export interface FileCoverage {
  readonly tests: Readonly<Record<string, Coverage>>
  /** Mutants reached outside of any test: by imports and hooks. */
  readonly shared: ReadonlyArray<string>
}

/** The environment variable that names the job's directory. */
export const directoryVariable = "LOCKSTEP_MUTATION_JOB"

/** Files in the job's directory. `processes` is a directory with the `Coverage` of each process that a test started. */
export const jobFiles = { job: "job", outcome: "outcome", coverage: "coverage", processes: "processes" } as const

type Counters = Record<string, number>

/** The global object through which instrumented code reports its coverage. */
interface StrykerState {
  currentTestId?: string | undefined
  mutantCoverage?: { readonly static: Counters; readonly perTest: Record<string, Counters> }
}

export const strykerState = (): StrykerState => (globalThis as { __stryker__?: StrykerState }).__stryker__ ??= {}

export const cpuMs = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1000
}
