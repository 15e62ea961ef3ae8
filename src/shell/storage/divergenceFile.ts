/**
 * The file that keeps a server with a wrong state from serving it again. Only its existence counts, and only a person
 * deletes it. Earlier releases ignore the file.
 */
import * as Effect from "effect/Effect"
import * as path from "node:path"
import { keepTheData } from "../digests/DivergenceError.ts"
import { StorageError } from "../Storage.ts"
import { Files, openDirectory } from "./Files.ts"

const name = "diverged"

/** Returns the function that records a finding. Its write is synchronous, because the process may end right after it. */
export const divergenceRecorder = (folder: string): Effect.Effect<(finding: { readonly message: string }) => void> =>
  Files.useSync(({ writeDurably }) => ({ message }) => writeDurably(path.join(folder, name), `${message}\n`))

/** Fails if the directory has a finding, even one that a crash or a full disk has cut short. */
export const refuseDiverged = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<void, StorageError> {
  const file = path.join(folder, name)
  if (!(yield* Files).exists(file)) return
  const read = Effect.scoped(Effect.flatMap(openDirectory(folder), ({ disk }) => disk.read(name)))
  const finding = String(yield* Effect.orElseSucceed(read, () => ""))
  const at = / at index \d+/.exec(finding)?.[0] ?? ""
  const reason = `this server's state differed from that of a majority${at}: ${keepTheData}. `
    + "Remove the cause, and delete this file to try again"
  return yield* new StorageError({ kind: "corrupt", file, reason })
})
