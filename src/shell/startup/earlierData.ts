/**
 * A replaced disk begins empty. Its earlier log may come from another history, such as that before a restore, and Raft
 * would take entries with the same index and term for the leader's. `GroupData.ts` does the same for a server's groups.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as path from "node:path"
import { Blank, Renew } from "../identity/DiskIdentity.ts"
import { readIdentity, writeIdentity } from "../identity/IdentityFile.ts"
import type { StorageError } from "../Storage.ts"
import { diskFailure } from "../storage/Disk.ts"
import { Files } from "../storage/Files.ts"
import { ownerOf } from "./Identity.ts"

/** The files of both storage engines, and those that a user's machine keeps about its log. */
const dataFile = /^(checkpoint|log-\d|raft\.sqlite|outcomes-\d|migrations)/

/**
 * Moves the data of an unsharded server's earlier disk into `data-of-ID`, before the storage opens. The file `identity`
 * names that disk until the move is durable, so the next start finishes an interrupted one.
 */
export const setAsideEarlierData = Effect.fnUntraced(
  function*(folder: string): Effect.fn.Return<void, StorageError, Scope.Scope> {
    if ((yield* ownerOf(folder))?.earlier === undefined) return
    const { claim, list, open, rename } = yield* Files
    yield* claim(folder, () => false)
    const { disk, fileName } = yield* open(folder)
    const { folder: state = Blank, owner: { earlier, ...owner } } = (yield* readIdentity(disk, fileName))!
    // Another process has finished the move before this one had the lock.
    if (earlier === undefined) return
    const target = path.join(folder, `data-of-${earlier}`)
    yield* claim(target, () => false)
    yield* Effect.try({
      try: () => {
        for (const name of list(folder).filter((name) => dataFile.test(name)))
          rename(path.join(folder, name), path.join(target, name))
      },
      catch: (cause) => diskFailure(folder, "rename", cause)
    })
    // This write fsyncs the target, and lets `admin backup --data` read the earlier log.
    const aside = yield* open(target)
    yield* writeIdentity(aside.disk, aside.fileName, { ...owner, id: earlier }, state)
    yield* disk.syncFolder
    const { beganAlone: _, origin: __, ...withoutLog } = owner
    // The server has recorded the end of the earlier log once more, when it stopped to take its new id.
    yield* writeIdentity(disk, fileName, withoutLog, Renew(state))
  },
  Effect.scoped
)
