/** Decodes a backup, and ends with one line if the decoder or the memory fails. */
import * as Effect from "effect/Effect"
import { fork } from "node:child_process"
import { statSync } from "node:fs"
import { getHeapStatistics } from "node:v8"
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

/** The reply of decodeBackupWorker.ts. */
export type Decoded = { readonly contents: BackupContents } | { readonly error: unknown }

const heapIsFull = "the heap is too small to decode the backup (NODE_OPTIONS=--max-old-space-size=MB raises its limit)"

/** A full heap ends only the child. In a worker thread, it sometimes aborts the whole process. */
const inChild = (file: string, about: BackupMetadata): Effect.Effect<BackupContents, Ending> =>
  Effect.callback((resume) => {
    const undecided = (message: string): void => resume(Effect.fail(new Ending({ ending: "undecided", message })))
    const child = fork(entry, { serialization: "advanced", stdio: ["ignore", "ignore", "pipe", "ipc"] })
    let stderr = ""
    child.stderr?.on("data", (text) => stderr += text)
    child.once("spawn", () => child.send([file, about]))
    child.once(
      "message",
      (reply: Decoded) =>
        resume("contents" in reply ? Effect.succeed(reply.contents) : Effect.fail(badInput(undecodable(reply.error))))
    )
    child.on("error", ({ message }) => undecided(`the decoder cannot run: ${message}`))
    child.once(
      "close",
      (code, signal) =>
        undecided(stderr.includes("out of memory") ? heapIsFull : `the decoder ended with ${signal ?? code}`)
    )
    return Effect.sync(() => void child.kill())
  })

/** `about`: the result of `checkBackup`. The message of a failure does not name the file. */
export const decodeBackup = (file: string, about: BackupMetadata): Effect.Effect<BackupContents, Ending> =>
  Effect.suspend(() => {
    const fits = heapPerByte * statSync(file).size < getHeapStatistics().heap_size_limit
    return fits
      ? Effect.try({ try: () => backupContents(file, about), catch: (cause) => badInput(undecodable(cause)) })
      : inChild(file, about)
  })
