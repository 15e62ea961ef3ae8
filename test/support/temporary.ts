import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

const directories: Array<string> = []

/** Creates an empty directory. It is removed after the test file's last hook or, in a script, when the process exits. */
export const temporaryDirectory = (prefix: string = "lockstep-test-", parent: string = tmpdir()): string => {
  const directory = mkdtempSync(join(parent, prefix))
  directories.push(directory)
  return directory
}

export const removeTemporaryDirectories = (): void => {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
}

process.once("exit", removeTemporaryDirectories)
