// Writes the tests' modules into a temporary directory.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll } from "vitest"

export const moduleWriter = () => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-oracle-test-"))
  afterAll(() => rmSync(directory, { recursive: true }))
  /** The body begins in line 2. */
  const write = (name, body, config = "INIT Init NEXT Next") => {
    writeFileSync(join(directory, `${name}.tla`), `---- MODULE ${name} ----${body}\n====\n`)
    writeFileSync(join(directory, `${name}.cfg`), config)
    return join(directory, `${name}.tla`)
  }
  return { directory, write }
}
