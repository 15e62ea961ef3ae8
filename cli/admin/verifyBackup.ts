/** `lockstep restore --check`: whether the servers could load a backup, and whether it has every shard. */
import * as Effect from "effect/Effect"
import { grouped } from "../../check/tools/pages/text.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { caveatsOf, originText } from "./backupCommand.ts"
import { decodeBackup } from "./decodeBackup.ts"
import { Ending, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { result } from "../common/results.ts"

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
  const valid = keys === undefined
    ? "the checksums are valid; the state was not decoded, because only the machine's program can do that"
    : `valid; keys: ${grouped(keys)}`
  const lines = [
    `${file}: ${originText(about)}`,
    fault === undefined ? valid : `not whole: ${fault}`,
    ...caveatsOf(about)
  ]
  yield* result(json, {
    backup: about,
    ...keys === undefined ? { decoded: false } : { keys },
    whole: fault === undefined,
    reason: fault
  }, lines.join("\n"))
  if (fault !== undefined) return yield* violated
})
