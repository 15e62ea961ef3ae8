/** Starts a main class on TLC through Mend.java, and without TLC's execution statistics. */
import { createHash } from "node:crypto"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { usualJar } from "./cache.ts"
import { mendClass, patcherClass } from "./mendClass.ts"
import { withoutStatistics } from "./withoutStatistics.ts"

/**
 * Writes the classes into `classes`, a directory of the class path, and returns Java's arguments for `main`. `entry` is
 * the class that applies the patches.
 */
export const mended = (
  jar: string,
  classes: string,
  main: string,
  entry: readonly [name: string, file: Uint8Array] = ["Mend", mendClass]
): ReadonlyArray<string> => {
  const home = withoutStatistics(classes)
  const bytes = existsSync(jar) ? readFileSync(jar) : undefined
  // An early TLC lacks the package of the patches. Java reports a missing jar.
  if (!bytes?.includes("tlc2/value/impl/Value.class")) return [home, main]
  const isPinned = createHash("sha256").update(bytes).digest("hex") === usualJar
  const directory = join(classes, "tlc2", "value", "impl")
  mkdirSync(directory, { recursive: true })
  for (const [name, file] of new Map([["Patcher", patcherClass], ["Mend", mendClass], entry])) {
    writeFileSync(join(directory, `${name}.class`), file)
  }
  return [home, `-Dmend.pinned=${isPinned}`, `tlc2.value.impl.${entry[0]}`, main]
}
