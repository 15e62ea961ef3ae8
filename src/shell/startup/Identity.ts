/** Whose data a folder has. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as fs from "node:fs"
import * as path from "node:path"
import type { ServerId } from "../../raft/Server.ts"
import { fileNameIn, readIdentity } from "../identity/IdentityFile.ts"
import type { Owned } from "../identity/IdentityFile.ts"
import { checkOwner, own, presentIdOn } from "../identity/Owner.ts"
import type { Owner } from "../identity/Owner.ts"
import { refuseOutdated } from "../identity/RecordedEnd.ts"
import { StorageError } from "../Storage.ts"
import type { Storage } from "../Storage.ts"
import { realDisk } from "../storage/Disk.ts"

/** Who the folder's owner is by now. */
export const presentId = (folder: string, id: ServerId): Effect.Effect<ServerId, StorageError> =>
  Effect.suspend(() =>
    fs.existsSync(folder) ? Effect.scoped(Effect.flatMap(realDisk(folder), (disk) => presentIdOn(disk, fileNameIn(folder), id))) : Effect.succeed(id))

/** The owner that the directory records, if any. */
export const ownerOf = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<Owned | undefined, StorageError, Scope.Scope> {
  return fs.existsSync(folder) ? (yield* readIdentity(yield* realDisk(folder), fileNameIn(folder)))?.owner : undefined
}, Effect.scoped)

/** Fails with `foreign` if the directory has another owner. Unlike opening its storage, this check writes nothing. */
export const refuseForeign = Effect.fnUntraced(function*(folder: string, expected: Owner) {
  if ((yield* ownerOf(folder))?.cluster !== undefined) yield* checkOwner(yield* realDisk(folder), fileNameIn(folder), expected)
}, Effect.scoped)

/** Makes a new folder the owner's; fails with `foreign` if it is somebody else's, or has data and no owner. */
export const identify = (folder: string, expected: Owner): Effect.Effect<void, StorageError, Storage> =>
  Effect.scoped(Effect.flatMap(realDisk(folder), (disk) => own(disk, fileNameIn(folder), expected)))

/** Fails with `corrupt` if the directory's log has lost its end. */
export const refuseShortened = (folder: string): Effect.Effect<void, StorageError, Storage> =>
  Effect.scoped(Effect.flatMap(realDisk(folder), (disk) => refuseOutdated(disk, fileNameIn(folder))))

/**
 * Fails if the server's folder has data of before its cluster file had groups, or the other way round: it would start without any of it.
 * Changes nothing.
 */
export const isFor = Effect.fnUntraced(function*(folder: string, groups: "one" | "several"): Effect.fn.Return<void, StorageError> {
  if (!fs.existsSync(folder)) return
  const found = yield* Effect.scoped(Effect.flatMap(realDisk(folder), (disk) => readIdentity(disk, fileNameIn(folder))))
  // A process of several groups has an owner for each in their folders, and in its own only its disk.
  const isOfOne = found?.owner.cluster !== undefined
  const isOfSeveral = fs.existsSync(path.join(folder, "groups")) || (found?.folder !== undefined && !isOfOne)
  if (groups === "one" ? isOfSeveral && !isOfOne : isOfOne && !isOfSeveral) {
    return yield* new StorageError({
      kind: "foreign",
      file: folder,
      reason: groups === "one"
        ? "the directory holds the data of a sharded cluster, but the cluster file has no groups"
        : "the directory holds the data of an unsharded cluster, but the cluster file has groups"
    })
  }
})
