/** One process for each folder. */
import * as Effect from "effect/Effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { DatabaseSync } from "node:sqlite"
import type * as Scope from "effect/Scope"
import { StorageError } from "../Storage.ts"
import { holdSocket, isSocketHeld } from "./directorySocket.ts"
import { diskFailure, syncsDirectories } from "./Disk.ts"
import { createIfAbsent, directoryMode } from "./filePermissions.ts"

/**
 * Makes the folder if need be and keeps everyone else out until the scope closes; fails with `locked`, or with `foreign`
 * when another layer keeps its files there.
 *
 * The lock is the operating system's, on a file that SQLite holds open: Node can't take one itself. A file with a process
 * id in it would outlive a crash, and ids are used again.
 */
export const claim = (folder: string, isOthers: (name: string) => boolean): Effect.Effect<void, StorageError, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.try({
      try: () => {
        makeFolder(folder)
        // Of a folder that can't be written to SQLite doesn't say so.
        fs.accessSync(folder, fs.constants.W_OK)
        const other = fs.readdirSync(folder).find(isOthers)
        if (other !== undefined) {
          throw new StorageError({ kind: "foreign", file: folder, reason: `the directory holds a different kind of storage: see ${other}` })
        }
        createIfAbsent(path.join(folder, "lock"))
        const lock = new DatabaseSync(path.join(folder, "lock"), { timeout: 0 })
        try {
          lock.exec("PRAGMA journal_mode=OFF; BEGIN EXCLUSIVE")
        } catch (cause) {
          lock.close()
          throw cause
        }
        return lock
      },
      catch: (cause) => failureIn(folder, cause)
    }),
    (lock) => Effect.sync(() => lock.close())
  ).pipe(Effect.andThen(refuseIf(holdSocket(folder), folder)))

/** Keeps servers out until the scope closes, and writes nothing. Fails with `locked` while a server runs there. */
export const claimToRead = (folder: string): Effect.Effect<void, StorageError, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.try({
      try: () => {
        if (!fs.readdirSync(folder).includes("lock")) return undefined
        const lock = new DatabaseSync(path.join(folder, "lock"), { timeout: 0, readOnly: true })
        try {
          lock.exec("BEGIN; SELECT count(*) FROM sqlite_schema")
        } catch (cause) {
          lock.close()
          throw cause
        }
        return lock
      },
      catch: (cause) => failureIn(folder, cause)
    }),
    (lock) => Effect.sync(() => lock?.close())
  ).pipe(Effect.andThen(refuseIf(isSocketHeld(folder), folder)))

const inUse = (folder: string): StorageError =>
  new StorageError({ kind: "locked", file: folder, reason: "another process uses this directory" })

const refuseIf = <R>(isInUse: Effect.Effect<boolean, never, R>, folder: string): Effect.Effect<void, StorageError, R> =>
  Effect.flatMap(isInUse, (found) => found ? Effect.fail(inUse(folder)) : Effect.void)

const failureIn = (folder: string, cause: unknown): StorageError => {
  if (cause instanceof StorageError) return cause
  const busy = (cause as { errcode?: number }).errcode === 5
  return busy ? inUse(folder) : diskFailure(folder, "open", cause)
}

/** A new folder is durable only when the folder that it is in has been synced. */
export const makeFolder = (folder: string): void => {
  const first = fs.mkdirSync(folder, { recursive: true, mode: directoryMode })
  if (first === undefined || !syncsDirectories()) return
  for (let made = path.resolve(folder); made.length >= path.resolve(first).length; made = path.dirname(made)) {
    const parent = fs.openSync(path.dirname(made), "r")
    try {
      fs.fsyncSync(parent)
    } finally {
      fs.closeSync(parent)
    }
  }
}
