/** What the driver needs of an implementation, in this process or in another. */
import type { Reply, Request } from "./protocol.ts"

export interface Adapter {
  /** Answers one request. The driver validates the reply, and sends no request before it has the previous reply. */
  ask(request: Request): Reply | Promise<Reply>
  close(): void | Promise<void>
  /** The end of what the adapter's process has written to stderr. */
  stderr?(): string
  /** Ends the adapter's process after a failure, so that its stderr is complete. The next `reset` starts another. */
  stop?(): Promise<void>
}

export interface ProcessOptions {
  /** The time for a reply, by default 10 s. The first reply has ten times as long, for a command that compiles. */
  readonly timeoutMs?: number | undefined
  /** Ends the process; `ask` then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined
  readonly cwd?: string | undefined
  readonly env?: Readonly<Record<string, string | undefined>> | undefined
  readonly onStderr?: ((text: string) => void) | undefined
}

/** `missing`: the command could not be started. `nonsense`: a reply is not of the protocol. */
export type Failure = "missing" | "died" | "hung" | "flooded" | "nonsense"

/** The adapter has failed, so the run says nothing about the implementation's safety. */
export class AdapterError extends Error {
  override readonly name = "AdapterError"
  readonly failure: Failure
  /** The requests of the run so far, from its `reset`. The adapter failed at the last one. */
  requests: ReadonlyArray<Request> = []
  /** The end of the adapter's stderr. */
  stderr = ""

  constructor(failure: Failure, message: string) {
    super(message)
    this.failure = failure
  }
}
