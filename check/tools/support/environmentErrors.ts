/** Errors of the environment. They reveal nothing about the checked system, so the result is undecided. */
import * as Runtime from "effect/Runtime"

/** Whether the environment caused an error: memory or disk ran out, or a tool is missing or exited early. */
export const isTheMachines = (error: unknown): boolean =>
  typeof error === "object" && error !== null && (
    // (So commands end for want of a tool.)
    (Runtime.errorExitCode in error && error[Runtime.errorExitCode] === 4)
    || ("_tag" in error && error._tag === "PlatformError")
  )
