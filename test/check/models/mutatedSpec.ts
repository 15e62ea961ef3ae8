import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { specDirectory } from "../../../check/models/table/load.ts"

/** A copy of the specification in a new subdirectory of `parent`, with a change in one module. */
export const mutatedSpec = (parent: string, change: (text: string) => string, module = "World"): string => {
  const library = mkdtempSync(join(parent, "spec-"))
  cpSync(fileURLToPath(specDirectory), library, { recursive: true })
  const file = join(library, `${module}.tla`)
  writeFileSync(file, change(readFileSync(file, "utf8")))
  return library
}

/** Changes the labels of edges, but no state and no count. */
export const swapTwoActions = (text: string): string =>
  text.replace(/^(Timeout|Restart)(?=Action\(i\) ==)/gm, (name) => name === "Timeout" ? "Restart" : "Timeout")
