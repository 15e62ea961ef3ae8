/** `lockstep put`: a key's value, whatever it was. */
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { putUnder } from "../common/asking.ts"
import { askAndTell, flags } from "../common/askingCommand.ts"
import { badInput } from "../common/Ending.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to set"))
const value = Argument.String("value").pipe(Argument.withDescription("new value"))
const lock = Flag.String("lock").pipe(
  Flag.withDescription(
    "name of a lock that you hold, with --token; the write is refused once another client has taken the lock"
  ),
  Flag.optional
)
const token = Flag.Int("token").pipe(
  Flag.withDescription("fencing token of the lock, which lockstep lock passes in LOCKSTEP_TOKEN"),
  Flag.optional
)

export const put = Command.make("put", { key, value, lock, token, ...flags }, ({ key, lock, token, value, ...given }) => {
  if (Option.isNone(lock) && Option.isNone(token)) return askAndTell({ op: "put", key, value }, given)
  if (Option.isNone(lock) || Option.isNone(token)) return badInput("put: --lock and --token go together")
  return askAndTell(putUnder(lock.value, token.value, key, value), given)
})
