/** TLC corrupts the accented letters of a state that it reads back from disk (tlaplus issue 1076). */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { readerClasses } from "./readerClass.ts"

/** Writes a correct reader into `classes`, and returns the options with which Java prefers it to the pinned jar's. */
export const accentOptions = (classes: string): ReadonlyArray<string> => {
  mkdirSync(join(classes, "util"), { recursive: true })
  for (const [name, bytes] of Object.entries(readerClasses)) {
    writeFileSync(join(classes, "util", `${name}.class`), bytes, "base64")
  }
  return [`-Xbootclasspath/a:${classes}`]
}
