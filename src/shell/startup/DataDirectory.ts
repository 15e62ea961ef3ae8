/**
 * The layout of a server's data directory. The default group stores its files at the top, as in a process with one
 * group. Every other group has a subdirectory `groups/NAME` with the same layout.
 */
import * as Layer from "effect/Layer"
import * as path from "node:path"
import type { ClusterFile } from "../ClusterFile.ts"
import { OnDivergence } from "../digests/DivergenceError.ts"
import type { Owner } from "../identity/Owner.ts"
import type { Storage, StorageError } from "../Storage.ts"
import { divergenceRecorder, refuseDiverged } from "../storage/divergenceFile.ts"
import { layerFile } from "../storage/FileLog.ts"
import { layerSqlite } from "../storage/Sqlite.ts"
import { defaultGroup } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { identify } from "./Identity.ts"

export interface DataOptions extends Owner {
  /** The server's data directory, which is created if necessary. */
  readonly folder: string
  readonly storage: ClusterFile["storage"]
}

/** The directory of one group's storage. */
export const folderOf = (folder: string, group: GroupId): string =>
  group === defaultGroup ? folder : path.join(folder, "groups", group)

/**
 * The storage of one group. The layer fails, and changes nothing, if the data belongs to another owner, or if its state
 * has differed from a majority's.
 */
export const layerData = (
  { cluster, folder, group = defaultGroup, hashTags, id, storage }: DataOptions
): Layer.Layer<Storage, StorageError> => {
  const groupDirectory = folderOf(folder, group)
  return Layer.effectDiscard(
    identify(
      groupDirectory,
      group === defaultGroup
        ? { cluster, id }
        : { cluster, id, group, ...hashTags === true ? { hashTags } : {} }
    )
  ).pipe(
    Layer.provideMerge(storage === "file" ? layerFile(groupDirectory) : layerSqlite(groupDirectory)),
    Layer.provide(Layer.effectDiscard(refuseDiverged(groupDirectory, "start"))),
    Layer.merge(Layer.effect(OnDivergence, divergenceRecorder(groupDirectory)))
  )
}
