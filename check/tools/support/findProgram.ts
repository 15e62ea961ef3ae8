// Finds executables on the PATH.
import { accessSync, constants } from "node:fs"
import { delimiter, join } from "node:path"

/** The file of the first of these programs that is on the PATH, or `undefined`; a path stands for itself. */
export const findProgram = (names: ReadonlyArray<string>, path = process.env["PATH"] ?? ""): string | undefined =>
  names.flatMap((name) => /[/\\]/.test(name) ? [name] : path.split(delimiter).map((folder) => join(folder, name))).find(
    (file) => {
      try {
        accessSync(file, constants.X_OK)
        return true
      } catch {
        return false
      }
    }
  )
