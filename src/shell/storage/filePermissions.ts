/**
 * The permissions of the data directories, data files and backups that the program creates. Existing files and
 * directories keep their permissions.
 */
import * as fs from "node:fs"

export const directoryMode = 0o700
export const fileMode = 0o600

/**
 * Creates an empty file for a writer that cannot choose a mode, such as SQLite. An existing file is not even opened:
 * closing it would release this process's POSIX locks on the file.
 */
export const createIfAbsent = (file: string): void => {
  try {
    fs.closeSync(fs.openSync(file, "wx", fileMode))
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EEXIST") throw cause
  }
}
