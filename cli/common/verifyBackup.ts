/** `lockstep restore --check`: whether the servers could load a backup, and whether it has every shard. */
import * as Effect from "effect/Effect"
import { mapMachine } from "../../src/kv/Machine.ts"
import { grouped } from "../../check/tools/pages/text.ts"
import { groupMachine } from "../../src/shards/Machine.ts"
import { storedPieces } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { groupsAmong, whyCutIsNotWhole } from "../../src/shell/backup/BackupCoordinator.ts"
import { cutIn } from "../../src/shell/backup/restore.ts"
import { aboutText, caveatsOf } from "./backupCommand.ts"
import { badInput, violated } from "./Ending.ts"
import { progress } from "./progress.ts"
import { result } from "./results.ts"

interface Contents {
  /** Without the keys of shards that are between two groups. */
  readonly keys: number
  readonly fault: string | undefined
}

/** Decodes each state, one at a time. Throws if a state cannot be decoded. */
const contentsOf = (file: string, about: BackupMetadata): Contents => {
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

/** `about`: the result of `checkBackup`, which has verified the checksums. */
export const verifyBackup = Effect.fnUntraced(function*(
  { file, json }: { readonly file: string; readonly json: boolean },
  about: BackupMetadata
) {
  const { fault, keys } = yield* Effect.try({
    try: () => contentsOf(file, about),
    catch: (cause) => badInput(`${file}: a state cannot be decoded: ${(cause as Error).message}`)
  })
  progress("")
  const lines = [
    `${file}: cluster ${JSON.stringify(about.cluster)} ${aboutText(about)}, of ${about.date}`,
    fault === undefined ? `valid; keys: ${grouped(keys)}` : `not whole: ${fault}`,
    ...caveatsOf(about)
  ]
  yield* result(json, { backup: about, keys, whole: fault === undefined, reason: fault }, lines.join("\n"))
  if (fault !== undefined) return yield* violated
})
