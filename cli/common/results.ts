/** The output of a command's result, as text or JSON. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import { printableText } from "../../check/tools/pages/text.ts"
import { reportFlags } from "./FlagTable.ts"
import { fullFlags } from "./fullFlags.ts"

export const { json } = fullFlags(reportFlags)

/** Writes a command's result, as JSON or as text. */
export const result = (asJson: boolean, value: unknown, text: string): Effect.Effect<void> =>
  Console.log(asJson ? printableText(JSON.stringify(value, null, 2)) : text)
