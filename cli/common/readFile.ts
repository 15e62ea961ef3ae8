/** Reads a text file. */
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { decodeFile, NotUtf8 } from "../../src/wire/utf8.ts"
import { badInput } from "./Ending.ts"

/**
 * The text of a file that a user has named; bad input, with the reason, when it can't be read. `mayBeTorn` leaves out a
 * last line without a line feed, which a crash may have cut off inside a character.
 */
export const readFile = (path: string, { mayBeTorn = false } = {}) =>
  Effect.try({
    try: () => {
      const bytes = readFileSync(path)
      return decodeFile(path, mayBeTorn ? bytes.subarray(0, bytes.lastIndexOf("\n") + 1) : bytes)
    },
    catch: (error) => badInput(error instanceof NotUtf8 ? error.message : `${path}: cannot be read: ${(error as Error).message}`)
  })
