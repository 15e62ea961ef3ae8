/** The data directories that `init` prepares and `serve` demands. */
import * as Effect from "effect/Effect"
import { randomBytes } from "node:crypto"
import { globSync, statSync } from "node:fs"
import * as path from "node:path"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import { identityFile } from "../../src/shell/identity/IdentityFile.ts"
import type { Owner } from "../../src/shell/identity/Owner.ts"
import { initialize, isInitialized, removeMark } from "../../src/shell/identity/initializedMark.ts"
import { namesIn, noCluster } from "../../src/shell/machineName.ts"
import { ownerOf } from "../../src/shell/startup/Identity.ts"
import { refuseMisplaced } from "../../src/shell/startup/misplacedData.ts"
import type { StorageError } from "../../src/shell/Storage.ts"
import { diskFailure } from "../../src/shell/storage/Disk.ts"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"
import { defaultClusterFile, defaultDataDirectory, writeClusterFile } from "./localCluster.ts"
import type { PortNumbers } from "./localCluster.ts"

/** Prepares a directory for a first start. Returns false, and changes nothing, if it has data. */
export const prepareDirectory = (directory: string): Effect.Effect<boolean, StorageError> =>
  Effect.try({ try: () => initialize(directory), catch: (cause) => diskFailure(directory, "write", cause) })

/** Fails, and writes nothing, unless the directory has data or was prepared. */
export const refuseUnprepared = Effect.fnUntraced(function*(
  directory: string,
  owner: Owner
): Effect.fn.Return<void, Ending | StorageError> {
  const isPrepared = yield* Effect.try({
    try: () => isInitialized(directory),
    catch: (cause) => diskFailure(directory, "open", cause)
  })
  if (isPrepared) return
  yield* refuseMisplaced(directory, owner)
  const absolute = path.resolve(directory)
  return yield* badInput(
    `${absolute} has no data, and is not initialized. If ${owner.id} has data, mount its volume or correct --data. `
      + `To start ${owner.id} empty, first run: lockstep init --data ${absolute}`
  )
})

const isSameDirectory = (one: string, other: string): boolean => {
  const [a, b] = [statSync(one, { bigint: true }), statSync(other, { bigint: true })]
  return a.dev === b.dev && a.ino === b.ino
}

/**
 * Once a server uses another directory, a `serve` without `--data` must not start it empty in the default one. That one
 * lies beside a `lockstep.json` of the same cluster, here or in the directory of `file`. A failure is ignored, because a
 * cluster file or a directory that this user cannot use starts no server either.
 */
export const unmarkDefaultDirectory = (file: string, owner: Owner, used: string): Effect.Effect<void> =>
  Effect.forEach(new Set([".", path.dirname(file)]), (project) =>
    Effect.ignore(Effect.gen(function*() {
      const directory = path.join(project, defaultDataDirectory, owner.id)
      if (yield* Effect.try(() => isSameDirectory(directory, used))) return
      const { cluster } = yield* readClusterFile(path.join(project, defaultClusterFile))
      if (cluster === owner.cluster) yield* Effect.try(() => removeMark(directory))
    })), { discard: true })

/** The cluster that the default directories belong to, or else a name that no other project's cluster has. */
const defaultClusterName: Effect.Effect<string, StorageError> = Effect.gen(function*() {
  for (const file of globSync(`${defaultDataDirectory}/*/{,groups/*/}${identityFile}`).sort()) {
    const { cluster } = namesIn((yield* ownerOf(path.dirname(file)))?.cluster ?? noCluster)
    if (cluster !== noCluster) return cluster
  }
  return `local-${randomBytes(4).toString("hex")}`
})

/** Writes a new cluster file for servers s1, s2, …, and prepares their default directories. */
export const createLocalCluster = Effect.fnUntraced(function*(
  file: string,
  servers: ReadonlyArray<PortNumbers>,
  name?: string
): Effect.fn.Return<void, Ending | StorageError> {
  // An existing file ends the command here, so a repeated `init` does not prepare a directory that has vanished.
  yield* writeClusterFile(file, name ?? (yield* defaultClusterName), servers)
  for (const n of servers.keys()) yield* prepareDirectory(path.join(defaultDataDirectory, `s${n + 1}`))
})
