/** Reads a text file. */
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { decodeText } from "../../src/wire/decodeText.ts"
import { badInput } from "./Ending.ts"

/** The text of a file that a user has named; bad input, with the reason, when it can't be read. */
export const readFile = (path: string) =>
  Effect.try({
    try: () => decodeText(readFileSync(path)),
    catch: (error) => badInput(`${path}: cannot be read: ${(error as Error).message}`)
  })
