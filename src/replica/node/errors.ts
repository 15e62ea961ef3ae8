/** The errors of a node's calls. Each says whether the command may have taken effect. */
import * as Data from "effect/Data"

/** The command does not fit its Schema, would be altered by it, or is too large. It never reached the log. */
export class InvalidCommand extends Data.TaggedError("InvalidCommand")<{ readonly reason: string }> {
  readonly mayHaveTakenEffect = false
  override readonly message = `invalid command: ${this.reason}`
}

/**
 * The machine's `apply` threw on this command or returned something unusable, and the state stayed as it was. `cause` is
 * the thrown value, with its stack. It is absent if this server has not applied the command within a second of the reply.
 */
export class CommandFailed
  extends Data.TaggedError("CommandFailed")<{ readonly reason: string; readonly cause?: unknown }>
{
  readonly mayHaveTakenEffect = false
  override readonly message = `apply failed: ${this.reason}`
}

/** The group refused the call, or no leader took it within the timeout. The command will never take effect. */
export class Unavailable extends Data.TaggedError("Unavailable")<{ readonly reason: string }> {
  readonly mayHaveTakenEffect = false
  override readonly message = `not done: ${this.reason}`
}

/** The command took effect once, or will, or never does. `cause`: the node's `Stopped`, if that ended the call. */
export class OutcomeUnknown
  extends Data.TaggedError("OutcomeUnknown")<{ readonly reason: string; readonly cause?: unknown }>
{
  readonly mayHaveTakenEffect = true
  override readonly message = `outcome unknown: ${this.reason}`
}

/** The `cause` of a `Stopped` whose server was removed. */
export class Removal extends Error {
  constructor() {
    super("it was removed from the cluster")
  }
}

/** The node is closed, or `cause` has stopped its server. A retry at this node cannot succeed. */
export class Stopped extends Data.TaggedError("Stopped")<{ readonly reason: string; readonly cause?: unknown }> {
  readonly mayHaveTakenEffect = false
  override readonly message = this.reason
  /** Whether the server has stopped because it was removed from the cluster. It is false after a failure or `close`. */
  readonly wasRemoved: boolean = this.cause instanceof Removal
}

export type ReadError = Unavailable | Stopped

export type SubmitError = InvalidCommand | CommandFailed | OutcomeUnknown | ReadError
