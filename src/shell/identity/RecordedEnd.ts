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
import { Blank, RecordEnd } from "./DiskIdentity.ts"
import type { Folder, Known } from "./DiskIdentity.ts"
import { readIdentity } from "./IdentityFile.ts"
import { quorumLossHint, verdictOf } from "./Verdict.ts"
import type { Evidence, Verdict } from "./Verdict.ts"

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

/** The verdict on the directory of a stopped server, and why its log may lack acknowledged writes, if it may. */
export interface Examined {
  readonly verdict: Verdict
  readonly doubt?: string
}

/** A directory that only older versions have used has no evidence against it. */
export const examine = (folder: Folder | undefined, evidence: Evidence): Examined => {
  const found: Folder = folder ?? { ...Blank, standing: "counts" }
  const verdict = verdictOf(found, evidence)
  if (verdict === "shortened") return { verdict, doubt: `the log has lost its end: ${lossOf(found, evidence.end)}` }
  if (verdict !== "another") return { verdict }
  return { verdict, doubt: "the directory is not the disk that the server last used, and may lack its latest entries" }
}

/** Fails with `corrupt` if the directory has one of these verdicts. For a command that changes a stopped server's log. */
export const refuseOutdated = Effect.fnUntraced(function*(
  disk: Disk,
  fileName: FileName,
  refused: ReadonlyArray<Verdict> = ["shortened"],
  known?: Known
): Effect.fn.Return<void, StorageError, Storage> {
  const folder = (yield* readIdentity(disk, fileName))?.folder
  const { sequence } = yield* Storage.use(({ end }) => end)
  const { doubt, verdict } = examine(folder, { end: sequence, known })
  if (!refused.includes(verdict)) return
  return yield* new StorageError({ kind: "corrupt", file: disk.folder, reason: `${doubt}. ${quorumLossHint}` })
})
