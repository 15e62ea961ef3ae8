/** Maps the outcome of a command to the exit code of the process. */
import * as Cause from "effect/Cause"
import * as Exit from "effect/Exit"
import * as Runtime from "effect/Runtime"
import { printableText } from "../../check/tools/pages/text.ts"
import { errorMessage } from "../../src/wire/errors.ts"
import { ourMistake } from "./exitCodes.ts"

/** Every failure ends as one line on stderr and a documented exit code; only our own mistakes show a stack. */
export const exitCodeOf = (exit: Exit.Exit<unknown, unknown>): number => {
  if (Exit.isSuccess(exit)) return 0
  const error = Cause.squash(exit.cause)
  if (typeof error === "object" && error !== null && "_tag" in error && error._tag === "ShowHelp") {
    return "errors" in error && Array.isArray(error.errors) && error.errors.length > 0 ? 2 : 0
  }
  const code = typeof error === "object" && error !== null && Runtime.errorExitCode in error
    ? Number(error[Runtime.errorExitCode])
    : undefined
  const message = errorMessage(error)
  if (code === undefined) console.error(Cause.pretty(exit.cause))
  else if (message !== "") console.error(printableText(message))
  return code ?? ourMistake
}
