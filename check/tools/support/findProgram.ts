// Finds executables on the PATH.
import { accessSync, constants } from "node:fs"
import { join } from "node:path"

const isExecutable = (file: string): boolean => {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/**
 * The file of the first of these programs that is on the PATH, or `undefined`; a path stands for itself.
 * On Windows, `java` means `java.exe`, and a directory of the PATH may be in quotes.
 */
export const findProgram = (
  names: ReadonlyArray<string>,
  path: string = process.env["PATH"] ?? "",
  platform: NodeJS.Platform = process.platform
): string | undefined => {
  const isWindows = platform === "win32"
  const directories = isWindows ? path.replaceAll('"', "").split(";") : path.split(":")
  return names
    .map((name) => isWindows && !/\.exe$/i.test(name) ? `${name}.exe` : name)
    .flatMap((name) => /[/\\]/.test(name) ? [name] : directories.map((directory) => join(directory, name)))
    .find(isExecutable)
}
