/**
 * Ends a stopping server that waits for its disk. A pending fsync cannot be cancelled, and `process.exit` waits for it
 * too, so the process ends by a signal. That is as safe as a crash.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"

export interface ExitDeadline {
  /** Ends the process after this time, unless an earlier deadline is set. */
  readonly set: (milliseconds: number) => void
  readonly clear: () => void
}

const kill = (): void => {
  process.stderr.write("the server exits without closing its storage, because the disk does not respond\n", () => {
    process.removeAllListeners("SIGTERM").kill(process.pid, "SIGTERM")
  })
}

export const exitDeadline: Effect.Effect<ExitDeadline, never, Scope.Scope> = Effect.acquireRelease(
  Effect.sync((): ExitDeadline => {
    const timers: Array<NodeJS.Timeout> = []
    return {
      set: (milliseconds) => void timers.push(setTimeout(kill, milliseconds)),
      clear: () => timers.splice(0).forEach(clearTimeout)
    }
  }),
  ({ clear }) => Effect.sync(clear)
)
