/** The disk of one life of a server: it takes its time, and ends with that life, in the middle of an operation if need be. */
import * as Effect from "effect/Effect"
import { StorageError } from "../../../../src/shell/Storage.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"

/** The same disk, for as long as `alive`. `latency`: lasts as long as a sync. */
export const diskOfLife = (disk: Disk, alive: () => boolean, latency: Effect.Effect<void>): Disk => {
  const whileAlive = <A>(operation: Effect.Effect<A, StorageError>): Effect.Effect<A, StorageError> =>
    Effect.suspend(() =>
      alive()
        ? operation
        : Effect.fail(new StorageError({ kind: "failed", file: disk.folder, reason: "the process has ended" }))
    )
  // A crash during the wait finds what was written and isn't synced.
  const slowly = (operation: Effect.Effect<void, StorageError>) =>
    whileAlive(Effect.suspend(() => Effect.andThen(latency, whileAlive(operation))))
  return {
    folder: disk.folder,
    names: whileAlive(disk.names),
    read: (name, offset, length) => whileAlive(disk.read(name, offset, length)),
    write: (name, offset, bytes) => whileAlive(disk.write(name, offset, bytes)),
    truncate: (name, length) => whileAlive(disk.truncate(name, length)),
    sync: (name) => slowly(disk.sync(name)),
    rename: (from, to) => whileAlive(disk.rename(from, to)),
    remove: (name) => whileAlive(disk.remove(name)),
    syncFolder: slowly(disk.syncFolder)
  }
}

/** One of several folders on the same disk. (Whoever syncs one has synced what files there are in all.) */
export const folderOf = (disk: Disk, folder: string): Disk => {
  const path = (name: string) => `${folder}/${name}`
  return {
    folder,
    names: Effect.map(disk.names, (names) => names.flatMap((name) => name.startsWith(path("")) ? [name.slice(folder.length + 1)] : [])),
    read: (name, offset, length) => disk.read(path(name), offset, length),
    write: (name, offset, bytes) => disk.write(path(name), offset, bytes),
    truncate: (name, length) => disk.truncate(path(name), length),
    sync: (name) => disk.sync(path(name)),
    rename: (from, to) => disk.rename(path(from), path(to)),
    remove: (name) => disk.remove(path(name)),
    syncFolder: disk.syncFolder
  }
}
