/** Decodes a backup with the state machines that the restored servers will use. */
import { mapMachine } from "../../kv/Machine.ts"
import { groupMachine } from "../../shards/Machine.ts"
import { groupsAmong, whyCutIsNotWhole } from "./BackupCoordinator.ts"
import { storedPieces } from "./BackupFile.ts"
import type { BackupMetadata } from "./BackupFile.ts"
import { cutIn } from "./restore.ts"

export interface BackupContents {
  /** The number of keys, without those of shards that are migrating. Absent for a user's machine. */
  readonly keys?: number
  /** Why the backup does not have each shard exactly once. */
  readonly fault: string | undefined
}

/** Decodes one state at a time, and throws if one cannot be decoded. `about`: the result of `checkBackup`. */
export const backupContents = (file: string, about: BackupMetadata): BackupContents => {
  // Only the machine's own program can decode its state.
  if (about.machine !== undefined) return { fault: undefined }
  if (about.groups === undefined) {
    return { keys: mapMachine.fromPieces([...storedPieces(file)()]).data.size, fault: undefined }
  }
  const cut = cutIn(file, about)
  let keys = 0
  for (const group of groupsAmong(cut.keys())) {
    const { fromPieces, gauges } = groupMachine(group, about.shards!)
    keys += gauges.keys.read(fromPieces([...storedPieces(file, `${group}`)()]))
  }
  return { keys, fault: whyCutIsNotWhole(cut) }
}
