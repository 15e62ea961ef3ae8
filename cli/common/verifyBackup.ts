/** `lockstep restore --check`: whether the servers could load a backup, and whether it has every shard. */
import * as Effect from "effect/Effect"
import { grouped } from "../../check/tools/pages/text.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { aboutText, caveatsOf } from "./backupCommand.ts"
import { decodeBackup } from "./decodeBackup.ts"
import { Ending, violated } from "./Ending.ts"
import { progress } from "./progress.ts"
import { result } from "./results.ts"

/** `about`: the result of `checkBackup`, which has verified the checksums. */
export const verifyBackup = Effect.fnUntraced(function*(
  { file, json }: { readonly file: string; readonly json: boolean },
  about: BackupMetadata
) {
  const { fault, keys } = yield* Effect.mapError(
    decodeBackup(file, about),
    ({ ending, message }) => new Ending({ ending, message: `${file}: ${message}` })
  )
  progress("")
  const lines = [
    `${file}: cluster ${JSON.stringify(about.cluster)} ${aboutText(about)}, of ${about.date}`,
    fault === undefined ? `valid; keys: ${grouped(keys)}` : `not whole: ${fault}`,
    ...caveatsOf(about)
  ]
  yield* result(json, { backup: about, keys, whole: fault === undefined, reason: fault }, lines.join("\n"))
  if (fault !== undefined) return yield* violated
})
