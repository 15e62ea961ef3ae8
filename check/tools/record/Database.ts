/** The recorder's interface to a database with transactions. `postgres.ts` implements it. */
import type { Step, Workload } from "./workloads.ts"

/** The session of one client. */
export interface Session {
  /**
   * Runs one transaction, and returns its steps with the results of the reads. As with a `TargetClient`, a rejection
   * is an unknown outcome, unless the error has `applied: false`.
   */
  readonly transact: (steps: ReadonlyArray<Step>) => Promise<ReadonlyArray<Step>>
  readonly isOpen: () => boolean
}

/** Opens a session. The signal closes it. */
export type Connect = (workload: Workload, signal: AbortSignal) => Promise<Session>

/** An error of the database or of the connection. Its message is one line, and contains no password. */
export class DatabaseError extends Error {
  /** The server's SQLSTATE; `undefined` if the server did not answer. */
  readonly state: string | undefined
  /** `false` if the transaction had no effect, and never will. */
  applied: false | undefined

  constructor(message: string, state?: string) {
    super(message)
    this.state = state
  }
}

/** Whether the error of a rejected operation rules out any effect. */
export const hadNoEffect = (error: unknown): boolean =>
  (error as { readonly applied?: unknown } | undefined)?.applied === false
