/** The output of a command's result, as text or JSON. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Flag from "effect/cli/Flag"
import { printableText } from "../../check/tools/pages/text.ts"

export const json = Flag.Boolean("json").pipe(
  Flag.withDescription("print one JSON document on stdout; progress stays on stderr"),
  Flag.withDefault(false)
)

/** Writes a command's result, as JSON or as text. */
export const result = (asJson: boolean, value: unknown, text: string): Effect.Effect<void> =>
  Console.log(asJson ? printableText(JSON.stringify(value, null, 2)) : text)
