/** Decodes a backup in the command's own process, and ends with one line if the decoder or the memory fails. */
import * as Effect from "effect/Effect"
import { statSync } from "node:fs"
import { getHeapStatistics } from "node:v8"
import { Worker } from "node:worker_threads"
import { backupContents } from "../../src/shell/backup/backupContents.ts"
import type { BackupContents } from "../../src/shell/backup/backupContents.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { badInput, Ending } from "../common/Ending.ts"

const entry = new URL(
  import.meta.url.endsWith(".ts") ? "./decodeBackupWorker.ts" : "./decodeBackupWorker.js",
  import.meta.url
)

/** A generous bound on the bytes of heap that one byte of a backup needs. */
const heapPerByte = 100

export const undecodable = (cause: unknown): string => `a state cannot be decoded: ${(cause as Error).message}`

/** A full heap ends only the thread. */
const inThread = (file: string, about: BackupMetadata): Effect.Effect<BackupContents, unknown> =>
  Effect.callback((resume) => {
    const worker = new Worker(entry, { workerData: [file, about] })
    worker.once("message", (contents: BackupContents) => resume(Effect.succeed(contents)))
    worker.once("error", (error) => resume(Effect.fail(error)))
    return Effect.promise(() => worker.terminate())
  })

const endingOf = (cause: unknown): Ending =>
  (cause as NodeJS.ErrnoException).code === "ERR_WORKER_OUT_OF_MEMORY"
    ? new Ending({
      ending: "undecided",
      message: "the heap is too small to decode the backup (NODE_OPTIONS=--max-old-space-size=MB raises its limit)"
    })
    : badInput(undecodable(cause))

/** `about`: the result of `checkBackup`. The message of a failure does not name the file. */
export const decodeBackup = (file: string, about: BackupMetadata): Effect.Effect<BackupContents, Ending> =>
  Effect.suspend(() => {
    const fits = heapPerByte * statSync(file).size < getHeapStatistics().heap_size_limit
    return fits
      ? Effect.try({ try: () => backupContents(file, about), catch: (cause) => cause })
      : inThread(file, about)
  }).pipe(Effect.mapError(endingOf))
