/** `lockstep cover`: tests an implementation along every edge of a module's state graph. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { badInput } from "../common/Ending.ts"
import { checkFiles, findingFlags, moduleFile, moduleFlags, moduleOf } from "../protocols/flags.ts"

const driver = Argument.String("driver").pipe(
  Argument.withDescription("a .ts or .js file whose default export starts, calls and observes your implementation")
)

const callTimeout = Flag.Finite("call-timeout").pipe(
  Flag.withDescription("seconds after which a call of the driver counts as hanging (default 10)"),
  Flag.optional
)

const parameters = { module: moduleFile, driver, callTimeout, ...moduleFlags, ...findingFlags }

export const cover = Command.make("cover", parameters, (flags) => {
  const seconds = Option.getOrUndefined(flags.callTimeout)
  if (seconds !== undefined && seconds <= 0)
    return Effect.fail(badInput(`--call-timeout ${seconds}: expected more than 0`))
  const options = { callTimeoutMs: seconds && 1000 * seconds }
  return checkFiles({ tool: "cover", spec: moduleOf(flags.module, flags), file: flags.driver, options }, flags)
})
