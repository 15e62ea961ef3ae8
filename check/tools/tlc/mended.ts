/** Starts a main class on TLC through Mend.java, and without TLC's execution statistics. */
import { createHash } from "node:crypto"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { usualJar } from "./cache.ts"
import { mendClass } from "./mendClass.ts"
import { withoutStatistics } from "./withoutStatistics.ts"

/** Writes the class into `classes`, a directory of the class path, and returns Java's arguments for `main`. */
export const mended = (jar: string, classes: string, main: string): ReadonlyArray<string> => {
  const home = withoutStatistics(classes)
  const bytes = existsSync(jar) ? readFileSync(jar) : undefined
  // An early TLC lacks the package of the patches. Java reports a missing jar.
  if (!bytes?.includes("tlc2/value/impl/Value.class")) return [home, main]
  const isPinned = createHash("sha256").update(bytes).digest("hex") === usualJar
  const directory = join(classes, "tlc2", "value", "impl")
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, "Mend.class"), mendClass)
  return [home, `-Dmend.pinned=${isPinned}`, "tlc2.value.impl.Mend", main]
}
