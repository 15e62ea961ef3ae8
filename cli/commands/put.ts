/** `lockstep put`: a key's value, whatever it was. */
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { isTtl } from "../../src/client/withTtl.ts"
import { putOf } from "../common/asking.ts"
import { askAndTell, flags } from "../common/askingCommand.ts"
import { badInput } from "../common/Ending.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to set"))
const value = Argument.String("value").pipe(Argument.withDescription("new value"))
const lock = Flag.String("lock").pipe(
  Flag.withDescription(
    "name of a lock that you hold, with --token; the write is refused once the lock is released or has expired"
  ),
  Flag.optional
)
const token = Flag.Int("token").pipe(
  Flag.withDescription("fencing token of the lock, which lockstep lock passes in LOCKSTEP_TOKEN"),
  Flag.optional
)
const ttl = Flag.Finite("ttl").pipe(
  Flag.withDescription("seconds after which the key expires, unless it is written again (default: never)"),
  Flag.optional
)

export const put = Command.make("put", { key, value, ttl, lock, token, ...flags }, ({ key, lock, token, ttl, value, ...given }) => {
  if (Option.isSome(lock) !== Option.isSome(token)) return badInput("put: --lock and --token go together")
  if (Option.isSome(ttl) && !isTtl(1000 * ttl.value)) {
    return badInput(`--ttl ${ttl.value}: ${ttl.value > 0 ? "too long" : "expected more than 0"}`)
  }
  const guard = Option.getOrUndefined(Option.all({ lock, token }))
  return askAndTell(putOf(key, value, guard !== undefined, Option.isSome(ttl) ? 1000 * ttl.value : undefined), { ...given, guard })
})
