/** The id of this build. In the package, `scripts/build.mjs` replaces this module with its value. */
import { createHash } from "node:crypto"
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"

const root = join(import.meta.dirname, "../..")

const sourcesIn = (directory: string): ReadonlyArray<string> =>
  readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`
    return entry.isDirectory() ? sourcesIn(path) : entry.isFile() && /^\w.*\.ts$/.test(entry.name) ? [path] : []
  })

const sources = ["src", "cli", "check", "entries"].filter((directory) => existsSync(join(root, directory))).flatMap(
  sourcesIn
)

/**
 * A digest of the sources, which needs no Git and covers local changes. A process computes it at its start, because a
 * checkout may be updated under a running server.
 */
export const build: string = ["package.json", ...sources.toSorted()]
  .reduce((hash, path) => hash.update(`\0${path}\0`).update(readFileSync(join(root, path))), createHash("sha256"))
  .digest("hex")
  .slice(0, 12)
