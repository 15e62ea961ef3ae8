// Goal: every JVM gets the common options. Method: search the sources for another command that names Java.
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"

const root = join(import.meta.dirname, "../../../..")

/** The program's name as a whole string, unless `findProgram` only looks it up. */
const program = /(?<!findProgram\(\[)["'`]java(?:\.exe)?["'`]/

const commentLines = /^\s*(?:\/\/|\/?\*).*/gm

test("only javaOptions.ts has a command that starts Java", () => {
  const starters = globSync("{check,cli}/**/*.{ts,mjs,js}", { cwd: root })
    .filter((file) => program.test(readFileSync(join(root, file), "utf8").replace(commentLines, "")))
  expect(starters).toEqual([join("check", "tools", "tlc", "javaOptions.ts")])
})
