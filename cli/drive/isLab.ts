import { statSync } from "node:fs"
import { goFiles } from "../../check/tools/driver/lab/Lab.ts"
import { findProgram } from "../../check/tools/support/findProgram.ts"
import { isStarter } from "./isStarter.ts"

/** Whether the words are read as a lab. A program on the PATH wins over a directory of its name, such as `go`. */
export const isLab = (words: ReadonlyArray<string>): boolean => {
  const path = words[0]!
  try {
    if (isStarter(words) || !statSync(findProgram([path]) ?? path).isDirectory()) return false
    return words.length === 1 || goFiles(path).length > 0
  } catch {
    // Starting the path as a command reports the reason.
    return false
  }
}
