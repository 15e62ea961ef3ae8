/**
 * Reads the storage of a stopped server, and changes no byte of it. Opening a storage repairs what a crash has left, so
 * a temporary copy is opened instead: the backup then has exactly what the server would have started with.
 */
import * as Effect from "effect/Effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { Storage, StorageError } from "../Storage.ts"
import type { Durable } from "../Storage.ts"
import { claimToRead } from "./Claim.ts"
import { diskFailure } from "./Disk.ts"
import { refuseDiverged } from "./divergenceFile.ts"
import { layerFile } from "./FileLog.ts"
import { fileMode } from "./filePermissions.ts"
import { layerSqlite } from "./Sqlite.ts"

export const isStorageFile = (name: string): boolean => /^(checkpoint|log-\d+|raft\.sqlite(-wal)?)$/.test(name)

/** `scratch`: the directory in which the copy is made. The result is `undefined` if nothing was ever saved. */
export const readStopped = Effect.fnUntraced(function*(directory: string, scratch: string) {
  yield* claimToRead(directory)
  yield* refuseDiverged(directory, "backup")
  const attempt = <A>(work: () => A): Effect.Effect<A, StorageError> =>
    Effect.try({ try: work, catch: (cause) => diskFailure(directory, "copy", cause) })
  const copy = yield* Effect.acquireRelease(
    attempt(() => fs.mkdtempSync(path.join(scratch, "copy-"))),
    (made) => Effect.sync(() => fs.rmSync(made, { recursive: true, force: true }))
  )
  const names = yield* attempt(() => fs.readdirSync(directory).filter(isStorageFile))
  for (const name of names) {
    yield* attempt(() => {
      fs.copyFileSync(path.join(directory, name), path.join(copy, name), fs.constants.COPYFILE_FICLONE)
      fs.chmodSync(path.join(copy, name), fileMode)
    })
  }
  const found: Durable | undefined = yield* Storage.use(({ load }) => load).pipe(
    Effect.provide(names.includes("raft.sqlite") ? layerSqlite(copy) : layerFile(copy)),
    Effect.mapError(({ file, kind, offset, reason }) => {
      const original = path.join(directory, path.relative(copy, file))
      return new StorageError({ kind, reason, file: original, ...offset === undefined ? {} : { offset } })
    })
  )
  return found
}, Effect.scoped)
