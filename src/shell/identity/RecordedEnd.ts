/**
 * Keeps the end of a log in the identity file beside it. The file is written only after the records that it names are
 * durable, so no crash can make an intact log look shorter. No save waits for that write.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { Storage, StorageError } from "../Storage.ts"
import type { Disk } from "../storage/Disk.ts"
import type { FileName } from "../storage/Files.ts"
import { startTask } from "../../wire/Tasks.ts"
import { IsOutdated, RecordEnd } from "./DiskIdentity.ts"
import type { Folder } from "./DiskIdentity.ts"
import { readIdentity } from "./IdentityFile.ts"

export type Log = Pick<Storage["Service"], "end" | "newSegment">

/** The log of a directory that has none, because each of its groups has its own. */
export const noLog: Log = { end: Effect.succeed({ sequence: 0, term: 0, index: 0 }), newSegment: Effect.never }

/** Durably replaces a directory's identity by the rule's result. Updates run one at a time. */
export type Update = (rule: (folder: Folder) => Folder) => Effect.Effect<void, StorageError>

/**
 * Records the log's end at each new segment, and together with the clean shutdown when the scope closes. The server
 * makes no more promises by then. A failed write leaves an earlier end, which is still true.
 */
export const recordEnds = Effect.fnUntraced(
  function*(log: Log, update: Update): Effect.fn.Return<void, never, Scope.Scope> {
    const record = (stopped: boolean): Effect.Effect<void> =>
      Effect.flatMap(log.end, ({ sequence }) => update((folder) => ({ ...RecordEnd(folder, sequence), stopped }))).pipe(
        Effect.catch(({ message }) => Effect.logWarning(`the end of the log was not recorded: ${message}`))
      )
    yield* Effect.addFinalizer(() => record(true))
    yield* startTask(Effect.forever(Effect.andThen(log.newSegment, record(false))), "recording of the log's end")
  }
)

/** The evidence against an outdated log, whose last record has the number `end`. */
export const lossOf = (folder: Folder, end: number): string =>
  folder.outdated
    ? "it lacks entries that it has acknowledged to a leader"
    : `it ends at step ${end}, but had reached step ${folder.end}`

/** Fails with `corrupt` if the log has lost its end. For a command that changes the log of a stopped server. */
export const refuseOutdated = Effect.fnUntraced(
  function*(disk: Disk, fileName: FileName): Effect.fn.Return<void, StorageError, Storage> {
    const folder = (yield* readIdentity(disk, fileName))?.folder
    const { sequence } = yield* Storage.use(({ end }) => end)
    if (folder === undefined || !IsOutdated(folder, sequence)) return
    const reason = `the log has lost its end: ${lossOf(folder, sequence)}`
    return yield* new StorageError({ kind: "corrupt", file: disk.folder, reason })
  }
)
