/** Starts a main class on the pinned TLC through Mend.java. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { mendClass } from "./mendClass.ts"

/** Writes the class into `classes`, a directory of the class path, and returns Java's arguments for `main`. */
export const mended = (classes: string, main: string): ReadonlyArray<string> => {
  const directory = join(classes, "tlc2", "value", "impl")
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, "Mend.class"), mendClass)
  return ["tlc2.value.impl.Mend", main]
}
