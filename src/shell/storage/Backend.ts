/**
 * What all kinds of storage share: one save at a time, and no more of them after a failure.
 *
 * A process that exited before an fsync, or after a failed one, may have left data only in the page cache. Recovery
 * therefore makes durable what it has read. The file engine fsyncs the directory and rewrites the last frame. The SQLite
 * engine moves the commits of the write-ahead log into the database, and fsyncs it.
 *
 * The file engine preallocates segments with zeros, because an fsync is faster when the length does not change. Short
 * frames are thus written twice, and a nearly full disk stops the server up to 64 KiB earlier. A finished segment is
 * truncated to its frames, so recovery notices a frame that is missing from its end.
 *
 * SQLite runs in its own thread, because its fsync blocks. It has `PRAGMA fullfsync`, because a plain fsync on macOS
 * leaves data in the drive's cache.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import type { Snapshot } from "../../raft/Server.ts"
import { errorMessage } from "../../wire/errors.ts"
import { Storage, StorageError } from "../Storage.ts"
import type { StorageRecord } from "../Storage.ts"
import { advance, durable, endOf } from "./Image.ts"
import type { Image } from "./Image.ts"

export interface Backend {
  /** A file or directory, for errors. */
  readonly where: string
  /** The stored state at the start. Each save updates it. */
  readonly found: Image
  /** Makes the record durable, as a whole or not at all. `image` already includes the record. */
  readonly commit: (record: StorageRecord, image: Image) => Effect.Effect<void, StorageError>
  /** Runs beside commits. Absent: a snapshot is written with its record. */
  readonly stage?: (data: Snapshot["data"]) => Effect.Effect<unknown, StorageError>
  /** The number of the segment that has the last commit. Absent: the engine has no segments. */
  readonly segment?: () => number
}

/** When the scope closes, a commit in progress completes, and later ones are refused. */
export const storageOf = Effect.fnUntraced(function*(
  { commit, found: image, segment = () => 0, stage = () => Effect.void, where }: Backend
): Effect.fn.Return<Storage["Service"], never, Scope.Scope> {
  const lock = Semaphore.makeUnsafe(1)
  let stopped: StorageError | undefined
  const stop = (reason: string): Effect.Effect<void> =>
    Effect.sync(() => void (stopped ??= new StorageError({ kind: "stopped", file: where, reason })))
  const stopAfter = (cause: Cause.Cause<StorageError>): Effect.Effect<void> => {
    const error = Cause.squash(cause)
    return stop(`the storage accepts no more writes after "${errorMessage(error)}"`)
  }
  const unlessStopped = <A>(work: () => Effect.Effect<A, StorageError>): Effect.Effect<A, StorageError> =>
    Effect.suspend(() => stopped === undefined ? work() : Effect.fail(stopped))
  // The image is ahead of the disk during a commit, and after one that has failed.
  let end = endOf(image)
  let lastSegment: number | undefined
  const begun = Latch.makeUnsafe(false)
  const committed = ({ snapshot }: StorageRecord): void => {
    end = endOf(image)
    if (snapshot === undefined && segment() === lastSegment) return
    lastSegment = snapshot === undefined ? segment() : undefined
    begun.openUnsafe()
  }

  yield* Effect.addFinalizer(() => Effect.andThen(stop("closed"), lock.withPermit(Effect.void)))
  return Storage.of({
    load: lock.withPermit(unlessStopped(() => Effect.succeed(durable(image)))),
    save: (record) =>
      lock.withPermit(Effect.uninterruptible(unlessStopped(() => {
        const wrong = advance(image, record)
        if (wrong !== undefined) return Effect.die(new Error(wrong))
        return Effect.map(Effect.tapCause(commit(record, image), stopAfter), () => committed(record))
      }))),
    stage: (data) => unlessStopped(() => Effect.asVoid(stage(data))),
    end: Effect.sync(() => end),
    newSegment: Effect.map(begun.await, () => void begun.closeUnsafe())
  })
})
