/** `lockstep cas`: a key's new value, only if it has the one expected. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import { askAndTell, flags } from "../common/askingCommand.ts"
import { badInput } from "../common/Ending.ts"
import { fullFlags } from "../common/fullFlags.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to set"))
const values = Argument.String("value").pipe(
  Argument.withDescription("the expected value FROM and the new value TO; with --absent, only TO"),
  Argument.variadic({ min: 1, max: 2 })
)
const { absent } = fullFlags({
  absent: { type: "boolean", description: "expect the key to be absent, instead of equal to FROM" }
})

export const cas = Command.make("cas", { key, values, absent, ...flags }, ({ absent, key, values, ...given }) => {
  if (values.length !== (absent ? 1 : 2)) return badInput("cas: expected KEY FROM TO, or KEY TO --absent")
  return askAndTell({ op: "cas", key, from: absent ? null : values[0]!, to: values.at(-1)! }, given)
})
