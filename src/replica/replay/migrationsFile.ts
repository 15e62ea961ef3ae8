/**
 * The file `migrations` of a data directory: the versions that this server has run with a `previous`, as a JSON array.
 * Without the file, a deleted `previous` would look like one that never existed. Earlier releases ignore the file.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { StorageError } from "../../shell/Storage.ts"
import { realDisk, replaceFile } from "../../shell/storage/Disk.ts"

const name = "migrations"

const decode = Schema.decodeEffect(Schema.fromJsonString(Schema.Array(Schema.Int)))

export const readMigrations = Effect.fnUntraced(function*(directory: string) {
  const disk = yield* realDisk(directory)
  if (!(yield* disk.names).includes(name)) return []
  return yield* Effect.mapError(
    decode(String(yield* disk.read(name))),
    () => new StorageError({ kind: "corrupt", file: `${directory}/${name}`, reason: "expected an array of versions" })
  )
}, Effect.scoped)

export const addMigrations = Effect.fnUntraced(function*(directory: string, versions: ReadonlyArray<number>) {
  const known = yield* readMigrations(directory)
  const all = [...new Set([...known, ...versions])]
  if (all.length === known.length) return
  const disk = yield* realDisk(directory)
  // A crash may have left a longer draft.
  yield* disk.truncate(`${name}.new`, 0)
  yield* replaceFile(disk, name, Buffer.from(`${JSON.stringify(all)}\n`))
}, Effect.scoped)
