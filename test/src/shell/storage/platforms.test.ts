// Goal: storage is private to its owner, and uses what macOS and Windows need. Method: both kinds in real directories.
import * as Effect from "effect/Effect"
import fs from "node:fs"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { expect, onTestFinished, test, vi } from "vitest"
import { Storage } from "../../../../src/shell/Storage.ts"
import { realDisk } from "../../../../src/shell/storage/Disk.ts"
import { layerFile } from "../../../../src/shell/storage/FileLog.ts"
import { layerSqlite } from "../../../../src/shell/storage/Sqlite.ts"
import { openSqlite } from "../../../../src/shell/storage/SqliteStore.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { openToOthers } from "./fingerprints.ts"

const temporary = (): string => {
  const directory = temporaryDirectory()
  onTestFinished(() => void vi.restoreAllMocks())
  return directory
}

const record = { sequence: 1, currentTerm: 1, votedFor: null, log: { keep: 0, append: [] } }

const kinds = [["file", layerFile], ["sqlite", layerSqlite]] as const

test.each(kinds)("%s: new files and directories are private, and existing ones keep their modes", async (_, layer) => {
  const directory = join(temporary(), "data")
  const openWhileUsed = (sequence: number) =>
    Effect.runPromise(
      Storage.use(({ save }) => save({ ...record, sequence })).pipe(
        Effect.map(() => openToOthers(directory)),
        Effect.provide(layer(directory))
      )
    )
  expect(await openWhileUsed(1)).toEqual([])
  const existing = [".", ...fs.readdirSync(directory)]
  for (const name of existing) fs.chmodSync(join(directory, name), 0o750)
  expect(await openWhileUsed(2)).toEqual(expect.arrayContaining(existing))
})

test("SQLite flushes the drive's cache on macOS", () => {
  const exec = vi.spyOn(DatabaseSync.prototype, "exec")
  const store = openSqlite(temporary())
  const database = exec.mock.contexts[0] as DatabaseSync
  expect(database.prepare("PRAGMA fullfsync").get()).toEqual({ fullfsync: 1 })
  store.close()
})

test("a directory is not opened for an fsync on Windows", async () => {
  const missing = join(temporary(), "missing")
  const sync = Effect.scoped(Effect.flatMap(realDisk(missing), ({ syncFolder }) => Effect.isSuccess(syncFolder)))
  expect(await Effect.runPromise(sync)).toBe(false)
  vi.spyOn(process, "platform", "get").mockReturnValue("win32")
  expect(await Effect.runPromise(sync)).toBe(true)
})
