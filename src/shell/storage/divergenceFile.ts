/**
 * The file that keeps a server with a wrong state from serving it again. Only its existence counts, and only a person
 * deletes it. Earlier releases ignore the file.
 */
import * as Effect from "effect/Effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { keepTheData } from "../digests/DivergenceError.ts"
import { StorageError } from "../Storage.ts"
import { syncsDirectories } from "./Disk.ts"
import { fileMode } from "./filePermissions.ts"

const fileIn = (folder: string): string => path.join(folder, "diverged")

/** The write is synchronous, because the process may end right after it. */
export const recordDivergence = (folder: string, finding: string): void => {
  fs.writeFileSync(fileIn(folder), `${finding}\n`, { mode: fileMode, flush: true })
  if (!syncsDirectories()) return
  const handle = fs.openSync(folder, "r")
  try {
    fs.fsyncSync(handle)
  } finally {
    fs.closeSync(handle)
  }
}

/** Fails if the directory has a finding, even one that a crash or a full disk has cut short. */
export const refuseDiverged = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<void, StorageError> {
  const file = fileIn(folder)
  if (!fs.existsSync(file)) return
  const finding = yield* Effect.orElseSucceed(Effect.try(() => fs.readFileSync(file, "utf8")), () => "")
  const at = / at index \d+/.exec(finding)?.[0] ?? ""
  const reason = `this server's state differed from that of a majority${at}: ${keepTheData}. `
    + "Remove the cause, and delete this file to try again"
  return yield* new StorageError({ kind: "corrupt", file, reason })
})
