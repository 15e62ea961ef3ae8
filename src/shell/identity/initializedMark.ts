/**
 * The empty file by which an operator says that a data directory is meant to be empty. Without it, a volume that is not
 * mounted would look like a new cluster. The file names no owner, because the cluster file may change before the first
 * start. A start does not remove its own mark, so a first start may fail at any point.
 * The functions throw if the file system fails.
 */
import * as fs from "node:fs"
import * as path from "node:path"
import { identityFile } from "./IdentityFile.ts"
import { makeFolder } from "../storage/Claim.ts"
import { createIfAbsent } from "../storage/filePermissions.ts"
import { isStorageFile } from "../storage/readStopped.ts"
import { restoreMark } from "../storage/restoreMark.ts"

export const initializedMark = "initialized"

const namesIn = (directory: string): ReadonlyArray<string> => {
  try {
    return fs.readdirSync(directory)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return []
    throw cause
  }
}

/** Whether a server or a restore has written this entry of a data directory. */
const isData = (name: string): boolean => isStorageFile(name) || [identityFile, "groups", restoreMark].includes(name)

/** Whether the directory has data or the mark. */
export const isInitialized = (directory: string): boolean =>
  namesIn(directory).some((name) => name === initializedMark || isData(name))

/** Creates the directory if necessary, and marks it. Returns false, and changes nothing, if it has data. */
export const initialize = (directory: string): boolean => {
  if (namesIn(directory).some(isData)) return false
  makeFolder(directory)
  createIfAbsent(path.join(directory, initializedMark))
  return true
}

/** Removes the mark, if there is one. */
export const removeMark = (directory: string): void => fs.rmSync(path.join(directory, initializedMark), { force: true })
