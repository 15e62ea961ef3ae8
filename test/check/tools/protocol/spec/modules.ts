// Writes the tests' modules into a temporary directory.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { temporaryDirectory } from "../../../../support/temporary.ts"

export const moduleWriter = () => {
  const directory = temporaryDirectory()
  /** The body begins in line 2. */
  const write = (name, body, config = "INIT Init NEXT Next") => {
    writeFileSync(join(directory, `${name}.tla`), `---- MODULE ${name} ----${body}\n====\n`)
    writeFileSync(join(directory, `${name}.cfg`), config)
    return join(directory, `${name}.tla`)
  }
  return { directory, write }
}
