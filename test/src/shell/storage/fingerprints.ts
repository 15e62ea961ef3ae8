/** Snapshots of a directory tree, for tests that nothing in it changes. */
import { createHash } from "node:crypto"
import { readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"

const namesIn = (directory: string): ReadonlyArray<string> =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })

/** The hash of each file, by its relative path. */
export const fingerprints = (directory: string): Record<string, string> =>
  Object.fromEntries(
    namesIn(directory).map((name) => {
      const file = join(directory, name)
      return [
        name,
        statSync(file).isFile() ? createHash("sha256").update(readFileSync(file)).digest("hex") : "directory"
      ]
    })
  )

/** The files and directories, this one included, that the group or others can access. */
export const openToOthers = (directory: string): ReadonlyArray<string> =>
  [".", ...namesIn(directory)].filter((name) => (statSync(join(directory, name)).mode & 0o077) !== 0)
