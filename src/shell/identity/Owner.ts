/**
 * The ownership check of a data directory. A server that opened another server's log would vote in that server's name.
 */
import * as Effect from "effect/Effect"
import * as path from "node:path"
import type { ServerId } from "../../raft/Server.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { Storage, StorageError } from "../Storage.ts"
import type { Disk } from "../storage/Disk.ts"
import type { FileName } from "../storage/Files.ts"
import type { GroupId } from "../Transport.ts"
import { identityFile, readIdentity, writeIdentity } from "./IdentityFile.ts"
import { machineText, namesIn, noCluster } from "../machineName.ts"

export interface Owner {
  /** For a user's machine, the result of `qualifiedName`. */
  readonly cluster: string
  readonly id: ServerId
  /** If absent, the default group. */
  readonly group?: GroupId
  /** Hash tags determine the shards of the stored keys, which would not be found under another rule. */
  readonly hashTags?: true
}

const nameOf = ({ cluster, group, hashTags, id }: Owner): string =>
  cluster === noCluster
    ? "a server without a cluster file"
    : `${group === undefined ? "" : `group ${JSON.stringify(group)} of `}${id} of cluster ${JSON.stringify(cluster)}${
      hashTags === true ? " with hash tags" : ""
    }`

/** The current id of the disk's owner. A server whose disk was replaced has a new id and the same server name. */
export const presentIdOn = (
  disk: Disk,
  fileName: FileName,
  serverName: ServerId
): Effect.Effect<ServerId, StorageError> =>
  Effect.map(readIdentity(disk, fileName), (found) => {
    const known = found?.owner.id
    return known !== undefined && serverNameOf(known) === serverName ? known : serverName
  })

/** Returns whether the disk has an owner. Fails with `foreign` if the owner is another server. Changes nothing. */
export const checkOwner = Effect.fnUntraced(function*(
  disk: Disk,
  fileName: FileName,
  expected: Owner
): Effect.fn.Return<boolean, StorageError> {
  const found = yield* readIdentity(disk, fileName)
  if (found === undefined) return false
  const { cluster, id, ...rest } = found.owner
  if (cluster === undefined || id === undefined) {
    const file = path.join(disk.folder, identityFile)
    return yield* new StorageError({ kind: "corrupt", file, reason: "the file names no owner" })
  }
  const [theirs, ours] = [namesIn(cluster), namesIn(expected.cluster)]
  const [owner, wanted] = theirs.machine === ours.machine
    ? [nameOf({ ...rest, ...theirs, id }), nameOf({ ...expected, ...ours })]
    : [machineText(theirs.machine), machineText(ours.machine)]
  if (owner === wanted) return true
  const reason = `the directory holds the data of ${owner}, not of ${wanted}`
  return yield* new StorageError({ kind: "foreign", file: disk.folder, reason })
})

/**
 * Records the owner on a new disk. Fails with `foreign` if the disk has another owner, or has data but no owner. The
 * caller already has exclusive access (`claim`), so no other process writes between the check and the write.
 */
export const own = Effect.fnUntraced(
  function*(disk: Disk, fileName: FileName, expected: Owner): Effect.fn.Return<void, StorageError, Storage> {
    const foreign = (reason: string) => new StorageError({ kind: "foreign", file: disk.folder, reason })
    if (yield* checkOwner(disk, fileName, expected)) return
    const storage = yield* Storage
    if ((yield* storage.load) !== undefined) return yield* foreign("the directory has data, but no identity file")
    yield* writeIdentity(disk, fileName, expected)
  }
)
