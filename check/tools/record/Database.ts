/** The recorder's interface to a database with transactions. `postgres.ts` implements it. */
import type { Step, Workload } from "./workloads.ts"

/** The session of one client. */
export interface Session {
  /**
   * Runs one transaction, and returns its steps with the results of the reads. As with a `TargetClient`, a rejection
   * is an unknown outcome, unless the error has `applied: false`.
   */
  readonly transact: (steps: ReadonlyArray<Step>) => Promise<ReadonlyArray<Step>>
  /** Reads, in one transaction, all values that were written to each key, from the oldest to the latest. */
  readonly written: (keys: ReadonlyArray<number>) => Promise<ReadonlyArray<ReadonlyArray<number>>>
  readonly isOpen: () => boolean
  readonly host: string
}

export interface Database {
  /** The number of hosts. */
  readonly hosts: number
  /** The time limit of each request. */
  readonly timeoutMs: number
  /** Opens a session, on the host with the index `client % hosts` if that is available. The signal closes it. */
  readonly connect: (workload: Workload, signal: AbortSignal, client?: number) => Promise<Session>
}

/** The SQLSTATE of a table that does not exist. */
export const undefinedTable = "42P01"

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

/** No host accepted the connection. The message names each host that was tried. */
export class ConnectError extends DatabaseError {}

/** Whether the error of a rejected operation rules out any effect. */
export const hadNoEffect = (error: unknown): boolean =>
  (error as { readonly applied?: unknown } | undefined)?.applied === false
