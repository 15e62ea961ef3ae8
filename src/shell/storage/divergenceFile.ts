/**
 * The file that keeps a server from starting once its state or its committed entries have differed from its group's.
 * Only a person deletes it.
 */
import * as Effect from "effect/Effect"
import * as path from "node:path"
import { conflictWords, keepTheData, keepTheWrites } from "../digests/DivergenceError.ts"
import { StorageError } from "../Storage.ts"
import { Files, openDirectory } from "./Files.ts"

const name = "diverged"

/** Returns the function that records a finding. Its write is synchronous, because the process may end right after it. */
export const divergenceRecorder = (folder: string): Effect.Effect<(finding: { readonly message: string }) => void> =>
  Files.useSync(({ writeDurably }) => ({ message }) => writeDurably(path.join(folder, name), `${message}\n`))

/**
 * Fails if the directory has a finding, even one that a crash or a full disk has cut short. A server that has kept its
 * committed entries from a leader has a right log, which may be read for a `backup`.
 */
export const refuseDiverged = Effect.fnUntraced(function*(
  folder: string,
  use: "start" | "backup"
): Effect.fn.Return<void, StorageError> {
  const file = path.join(folder, name)
  if (!(yield* Files).exists(file)) return
  const read = Effect.scoped(Effect.flatMap(openDirectory(folder), ({ disk }) => disk.read(name)))
  const finding = String(yield* Effect.orElseSucceed(read, () => ""))
  if (finding.includes(conflictWords)) {
    if (use === "backup") return
    const reason = `this server must not start, because a leader ${conflictWords}. ${keepTheWrites}`
    return yield* new StorageError({ kind: "corrupt", file, reason })
  }
  const at = / at index \d+/.exec(finding)?.[0] ?? ""
  const reason = `this server's state differed from that of a majority${at}: ${keepTheData}. `
    + "Remove the cause, and delete this file to try again"
  return yield* new StorageError({ kind: "corrupt", file, reason })
})
