/** `lockstep cas`: a key's new value, only if it has the one expected. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { operationIn } from "../common/asking.ts"
import { askAndTell, flags } from "../common/askingCommand.ts"
import { badInput } from "../common/Ending.ts"

const key = Argument.String("key").pipe(Argument.withDescription("key to set"))
const values = Argument.String("value").pipe(
  Argument.withDescription("the expected value FROM and the new value TO; with --absent, only TO"),
  Argument.variadic({ min: 1, max: 2 })
)
const absent = Flag.Boolean("absent").pipe(
  Flag.withDescription("expect the key to be absent, instead of equal to FROM"),
  Flag.withDefault(false)
)

export const cas = Command.make("cas", { key, values, absent, ...flags }, ({ absent, key, values, ...given }) => {
  const operation = operationIn("cas", [key, ...values], absent)
  return operation === undefined ? badInput("cas: expected KEY FROM TO, or KEY TO --absent") : askAndTell(operation, given)
})
