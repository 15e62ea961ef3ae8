/** Errors that say nothing about what is checked: then it is undecided, neither right nor wrong. */
import * as Runtime from "effect/Runtime"

/** Whether an error is the machine's: no memory or disk left, a tool that isn't there or ended too early. */
export const isTheMachines = (error: unknown): boolean =>
  typeof error === "object" && error !== null && (
    // (So commands end for want of a tool.)
    (Runtime.errorExitCode in error && error[Runtime.errorExitCode] === 4)
    || ("_tag" in error && error._tag === "PlatformError")
  )
