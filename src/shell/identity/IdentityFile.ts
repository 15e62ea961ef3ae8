/**
 * The file `identity` of a data directory: the directory's owner, and what the server and its peers know about the
 * disk. The file is replaced atomically, so a crash leaves either the old or the new content.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as fs from "node:fs"
import * as path from "node:path"
import { StorageError } from "../Storage.ts"
import { type Disk, diskFailure, replaceFile } from "../storage/Disk.ts"
import { Blank } from "./DiskIdentity.ts"
import type { Folder } from "./DiskIdentity.ts"

export const identityFile = "identity"

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

const Stored = Schema.Struct({
  /** Absent for processes of several groups, whose folders each have an owner. */
  cluster: Schema.optionalKey(Schema.String),
  id: Schema.optionalKey(Schema.String),
  group: Schema.optionalKey(Schema.String),
  /** Of groups that share the keys out; absent: their shards go by whole keys. */
  hashTags: Schema.optionalKey(Schema.Literal(true)),
  /** Whose data the folders of groups still have: that of the disk which this one replaces from now on. */
  earlier: Schema.optionalKey(Schema.String),
  /** Absent if only earlier programs have used the folder. */
  disk: Schema.optionalKey(Schema.Struct({
    starts: Count,
    marks: Schema.String,
    standing: Schema.Literals(["new", "counts", "moved"]),
    stopped: Schema.Boolean,
    /** Which file this is: a copy is another one. */
    file: Schema.String,
    book: Schema.Record(Schema.String, Schema.Struct({ used: Schema.Boolean, starts: Count, mark: Schema.String }))
  }))
})

/** Whose folder it is, as far as the file says so. */
export type Owned = Omit<typeof Stored.Type, "disk">

/** What was found there. */
export interface Found {
  readonly owner: Owned
  /** Absent if only earlier programs have used the folder. */
  readonly folder?: Folder
}

/** What tells a file from its copies: copying makes another one, also by the same name. */
export type FileName = (name: string) => Effect.Effect<string, StorageError>

/** That of a real folder. The number of a removed file may be given to another one, its time of birth isn't. */
export const fileNameIn = (folder: string): FileName => (name) =>
  Effect.try({
    try: () => {
      const { birthtimeNs, ino } = fs.statSync(path.join(folder, name), { bigint: true })
      return `${ino} ${birthtimeNs}`
    },
    catch: (cause) => diskFailure(path.join(folder, name), "read", cause)
  })

/** Undefined: there is none. Fails with `corrupt` if it is none of ours. */
export const readIdentity = Effect.fnUntraced(function*(disk: Disk, fileName: FileName): Effect.fn.Return<Found | undefined, StorageError> {
  if (!(yield* disk.names).includes(identityFile)) return undefined
  const text = (yield* disk.read(identityFile)).toString()
  const stored = yield* Effect.try({
    try: () => Schema.decodeUnknownSync(Stored)(JSON.parse(text)),
    catch: () => new StorageError({ kind: "corrupt", file: path.join(disk.folder, identityFile), reason: "doesn't say whose data this is" })
  })
  const { disk: found, ...owner } = stored
  if (found === undefined) return { owner }
  const { file, ...folder } = found
  return { owner, folder: { ...Blank, ...folder, copied: file !== (yield* fileName(identityFile)) } }
})

/** Durable when it returns. */
export const writeIdentity = Effect.fnUntraced(function*(disk: Disk, fileName: FileName, owner: Owned, folder?: Folder) {
  const unfinished = `${identityFile}.new`
  // It must be there to have a name of its own. A crash may have left one.
  yield* disk.truncate(unfinished, 0)
  const { copied: _, ...rest } = folder ?? Blank
  const stored: typeof Stored.Type = folder === undefined ? owner : { ...owner, disk: { ...rest, file: yield* fileName(unfinished) } }
  yield* replaceFile(disk, identityFile, Buffer.from(`${JSON.stringify(stored)}\n`))
})
