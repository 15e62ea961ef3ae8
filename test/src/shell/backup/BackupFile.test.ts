// Goal: reading a backup accepts nothing after its end, and leaves no file open. Method: a small backup on disk.
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { appendFileSync, readdirSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { backupOf, checkBackup, storedPieces } from "../../../../src/shell/backup/BackupFile.ts"
import { pack } from "../../../../src/shell/Packed.ts"
import { frame, idIn } from "../../../../src/shell/storage/Frame.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const about = { cluster: "old", index: 7, term: 3, date: "2026-01-01T00:00:00.000Z" }

const written = async () => {
  const directory = temporaryDirectory()
  const file = join(directory, "backup")
  const bytes = Buffer.concat(await Effect.runPromise(Stream.runCollect(backupOf(() => ["a", "b"], about))))
  writeFileSync(file, bytes)
  return { file, bytes }
}

test("a valid frame after the last one is refused", async () => {
  const { bytes, file } = await written()
  const offset = statSync(file).size
  appendFileSync(file, frame(idIn(bytes), offset, pack({ backup: { ...about, index: 8 } }, [])))
  expect(await Effect.runPromise(Effect.flip(checkBackup(file)))).toMatchObject({ kind: "corrupt", offset })
})

test("a file that ends within a frame is reported as corrupt, not as unreadable", async () => {
  const { bytes, file } = await written()
  writeFileSync(file, bytes.subarray(0, -3))
  expect(await Effect.runPromise(Effect.flip(checkBackup(file)))).toMatchObject({ kind: "corrupt" })
})

test("checking and reading close the file, also when the reader stops early", async () => {
  const { file } = await written()
  const openFiles = (): number => readdirSync("/dev/fd").length
  const before = openFiles()
  // Other work of the process may open a few files meanwhile.
  for (let n = 0; n < 50; n++) {
    const [first] = storedPieces(file)()
    expect([Effect.runSync(checkBackup(file)), [...storedPieces(file)()], first]).toEqual([about, ["a", "b"], "a"])
  }
  expect(openFiles()).toBeLessThan(before + 50)
})
