/** `lockstep follow`: validates a log against a module. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { badInput } from "../common/Ending.ts"
import { checkFiles, findingFlags, moduleFile, moduleFlags, moduleOf, noProperties } from "../protocols/flags.ts"

const log = Argument.String("log").pipe(
  Argument.withDescription("a file with one JSON object a line, each with any of action, args and state; - is stdin")
)

const unlogged = Flag.String("unlogged").pipe(
  Flag.withDescription("an action that may happen without a line in the log; repeat the flag for several"),
  Flag.atLeast(0)
)

const maxUnlogged = Flag.Int("max-unlogged").pipe(
  Flag.withDescription("maximum number of unlogged steps before each line (default 20)"),
  Flag.optional
)

const ignore = Flag.String("ignore").pipe(
  Flag.withDescription("a field of the lines to skip, such as a timestamp; repeat the flag for several"),
  Flag.atLeast(0)
)

const parameters = { module: moduleFile, log, unlogged, maxUnlogged, ignore, noProperties }

export const follow = Command.make("follow", { ...parameters, ...moduleFlags, ...findingFlags }, (flags) => {
  const most = Option.getOrUndefined(flags.maxUnlogged)
  if (most !== undefined && most < 1) return Effect.fail(badInput(`--max-unlogged ${most}: expected at least 1`))
  const options = { unlogged: flags.unlogged, maxUnlogged: most, ignore: flags.ignore, properties: !flags.noProperties }
  return checkFiles({ tool: "follow", spec: moduleOf(flags.module, flags), file: flags.log, options }, flags)
})
