/** A user's state machine, as `defineMachine` returns it. */
import type * as Schema from "effect/Schema"

/** What `apply` may know beside the state and the command. It is the same on every server. */
export interface ApplyContext {
  /** The index of the command's log entry. */
  readonly index: number
  /**
   * Log time in milliseconds. It starts at 0, never falls, and stands still while no server runs.
   *
   * A restart may lose the time since the latest command.
   */
  readonly time: number
  /** The group's version at this entry. It is below the machine's until all members run the machine's. */
  readonly version: number
}

/** The types of the states along a chain of `previous`, newest first. */
export type States = ReadonlyArray<any>

/** `_Earlier` only types the option `previous` of a read: machines that differ in it are assignable to each other. */
export interface StateMachine<State, Command, Result, _Earlier extends States = States> {
  /** A data directory and a group belong to one name: 1 to 63 letters, digits, dots, hyphens or underscores. */
  readonly name: string
  /** A whole number from 1. A server stops if its group has moved to a higher one. */
  readonly version: number
  readonly state: Schema.Codec<State, unknown>
  readonly command: Schema.Codec<Command, unknown>
  /** Without this Schema, a result must be JSON or `undefined`. */
  readonly result?: Schema.Codec<Result, unknown>
  /** The state of a new group. The first leader's counts, and a later change has no effect on that group. */
  readonly initial: State
  /** Returns the next state and the result. It must be deterministic and synchronous, and change nothing in place. */
  readonly apply: (state: State, command: Command, context: ApplyContext) => readonly [State, Result]
  /** The machine of the version in production, unchanged. It applies all entries from before the upgrade. */
  readonly previous?: AnyMachine
  /** Converts a state of `previous`; by default, the state stays as it is. The rules for `apply` hold here too. */
  readonly migrate?: (oldState: any) => State
  /**
   * The lowest version whose data the machine reads as its own, without a migration. The default is the oldest version
   * along `previous`. A server refuses older data, whether from its disk, a backup or a leader.
   */
  readonly oldestVersion?: number
}

export type AnyMachine = StateMachine<any, any, any>
