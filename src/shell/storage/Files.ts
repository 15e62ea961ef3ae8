/** The file system, as a server of the store uses it. A simulation replaces it, and runs the same start-up. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as fs from "node:fs"
import * as path from "node:path"
import type { StorageError } from "../Storage.ts"
import { claim } from "./Claim.ts"
import { diskFailure, realDisk, syncsDirectories } from "./Disk.ts"
import type { Disk } from "./Disk.ts"
import { fileMode } from "./filePermissions.ts"

/** Returns a text that distinguishes a file from its copies, even from a copy with the same name. */
export type FileName = (name: string) => Effect.Effect<string, StorageError>

/** An open directory. */
export interface Directory {
  readonly disk: Disk
  readonly fileName: FileName
}

/** The synchronous functions throw if they fail. */
export interface FileSystem {
  readonly exists: (path: string) => boolean
  readonly list: (folder: string) => ReadonlyArray<string>
  readonly rename: (from: string, to: string) => void
  /** Writes a whole file, and makes it durable. */
  readonly writeDurably: (file: string, text: string) => void
  /** Creates the directory if necessary, and locks it until the scope closes (`Claim.ts`). */
  readonly claim: typeof claim
  readonly open: (folder: string) => Effect.Effect<Directory, never, Scope.Scope>
}

/** The `FileName` of a real directory: the inode number, which may be reused, and the birth time, which is not. */
export const fileNameIn = (folder: string): FileName => (name) =>
  Effect.try({
    try: () => {
      const { birthtimeNs, ino } = fs.statSync(path.join(folder, name), { bigint: true })
      return `${ino} ${birthtimeNs}`
    },
    catch: (cause) => diskFailure(path.join(folder, name), "read", cause)
  })

const writeDurably = (file: string, text: string): void => {
  fs.writeFileSync(file, text, { mode: fileMode, flush: true })
  if (!syncsDirectories()) return
  const handle = fs.openSync(path.dirname(file), "r")
  try {
    fs.fsyncSync(handle)
  } finally {
    fs.closeSync(handle)
  }
}

export const Files = Context.Reference<FileSystem>("lockstep/shell/Files", {
  defaultValue: () => ({
    exists: (file) => fs.existsSync(file),
    list: (folder) => fs.readdirSync(folder),
    rename: (from, to) => fs.renameSync(from, to),
    writeDurably,
    claim,
    open: (folder) => Effect.map(realDisk(folder), (disk) => ({ disk, fileName: fileNameIn(folder) }))
  })
})

export const openDirectory = (folder: string): Effect.Effect<Directory, never, Scope.Scope> =>
  Files.use(({ open }) => open(folder))
