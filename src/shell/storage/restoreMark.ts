/**
 * The empty file that marks a data directory until a restore has finished. Without it, a directory that has no data yet
 * would look like that of a new cluster, and its server would serve an empty store.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as path from "node:path"
import { StorageError } from "../Storage.ts"
import type { Disk } from "./Disk.ts"
import { Files } from "./Files.ts"

export const restoreMark = "unfinished-restore"

/** The mark is durable when the effect completes. */
export const addRestoreMark = (disk: Disk): Effect.Effect<void, StorageError> =>
  Effect.all([disk.write(restoreMark, 0, new Uint8Array()), disk.sync(restoreMark), disk.syncFolder], { discard: true })

/** The removal is durable when the effect completes. */
export const removeRestoreMark = (disk: Disk): Effect.Effect<void, StorageError> =>
  Effect.andThen(disk.remove(restoreMark), disk.syncFolder)

/** Fails with `foreign` if the directory has the mark. */
export const refuseMarked = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<void, StorageError> {
  if (!(yield* Files).exists(path.join(folder, restoreMark))) return
  const reason = "a restore into this directory has not finished. If it is no longer running, first stop any service "
    + `that restarts the servers. Then empty each directory that has the file ${restoreMark}, and run lockstep restore again, with --id if other directories are finished`
  return yield* new StorageError({ kind: "foreign", file: folder, reason })
})

/** Locks a directory for a server (`Claim.ts`). The mark is checked under the lock, so no restore can add it later. */
export const claimUnmarked = (
  folder: string,
  isOthers: (name: string) => boolean
): Effect.Effect<void, StorageError, Scope.Scope> =>
  Files.use(({ claim }) => Effect.andThen(claim(folder, isOthers), refuseMarked(folder)))
