/** A server's file system on one simulated disk, whose file names are whole paths. A directory exists while it has a file. */
import * as Effect from "effect/Effect"
import { folderOf as groupFolderOf } from "../../../../src/shell/startup/DataDirectory.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import type { FileSystem } from "../../../../src/shell/storage/Files.ts"
import type { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { folderOf } from "../replicas/SimulatedDisk.ts"

export const dataFolder = "data"

/** The server joins paths with the separator of the real system. */
const portable = (path: string): string => path.replaceAll("\\", "/")

export const folderOfLog = (log: string): string => portable(groupFolderOf(dataFolder, log))

/** `disk` is `stored` with the delays and faults of a running server. */
export const filesOn = (stored: ForgetfulDisk, disk: Disk = stored): FileSystem => {
  const below = (folder: string): ReadonlyArray<string> =>
    stored.files.flatMap((name) => name.startsWith(`${portable(folder)}/`) ? [name.slice(folder.length + 1)] : [])
  const list = (folder: string): ReadonlyArray<string> => [...new Set(below(folder).map((name) => name.split("/")[0]!))]
  return {
    exists: (path) => stored.files.includes(portable(path)) || below(path).length > 0,
    list,
    rename: (from, to) => {
      for (const rest of stored.files.includes(portable(from)) ? [""] : below(from).map((name) => `/${name}`)) {
        stored.put(portable(to) + rest, stored.get(portable(from) + rest))
        stored.lose(portable(from) + rest)
      }
    },
    writeDurably: (file, text) => stored.put(portable(file), Buffer.from(text)),
    // A machine runs one process at a time.
    claim: () => Effect.void,
    open: (folder) =>
      Effect.succeed({
        disk: { ...folderOf(disk, portable(folder)), names: Effect.map(disk.names, () => list(folder)) },
        // No run copies a directory.
        fileName: () => Effect.succeed("original")
      })
  }
}
