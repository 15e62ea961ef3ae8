/**
 * Checkpoints, written and read incrementally. A larger state takes more steps but no longer ones, and no buffer or
 * string holds a whole checkpoint.
 */
import * as Effect from "effect/Effect"
import type { StorageError } from "../Storage.ts"
import type { Disk } from "./Disk.ts"
import { changingVersion, type FileFault, type FileId, fileHeader, fileHeaderLength, frame, frameEnd, frameHeader, frameHeaderLength, headerFault, idIn, payloadAt } from "./Frame.ts"
import { isChanging } from "./Image.ts"
import { type Checkpoint, type CheckpointParts, entryParts, packCheckpoint, takePart } from "./Records.ts"

/** Where a new one is written, until it takes the old one's name. */
const unfinished = "checkpoint.new"

/** In bytes: so much is synced at a time. Commits that come meanwhile wait for it, also those of other servers on the same disk. */
const syncedTogether = 2 ** 20

/** A checkpoint that has a snapshot's pieces, and not yet what they belong to. */
export interface Begun extends FileId {
  readonly end: number
}

/** In bytes: a longer payload isn't copied behind its header, for garbage of that size is dear. */
const copied = 2 ** 16

/** Puts a frame at `offset` of the file; where it ends. */
export const writeFrame = Effect.fnUntraced(function*(disk: Disk, name: string, file: FileId, offset: number, payload: Buffer) {
  if (payload.length <= copied) yield* disk.write(name, offset, frame(file, offset, payload))
  else {
    yield* disk.write(name, offset, frameHeader(file, offset, payload))
    yield* disk.write(name, offset + frameHeaderLength, payload)
  }
  return offset + frameHeaderLength + payload.length
})

const addParts = Effect.fnUntraced(function*(
  disk: Disk,
  file: FileId,
  from: number,
  parts: Iterable<Buffer>,
  isWanted: () => boolean
): Effect.fn.Return<number, StorageError> {
  let end = from
  let synced = from
  for (const part of parts) {
    if (!isWanted()) break
    end = yield* writeFrame(disk, unfinished, file, end, part)
    if (end - synced >= syncedTogether) {
      yield* disk.sync(unfinished)
      synced = end
    }
    yield* Effect.yieldNow
  }
  return end
})

/** Writes the pieces (`pieceParts`), for as long as they are wanted. */
export const begin = Effect.fnUntraced(function*(
  disk: Disk,
  file: FileId,
  pieces: Iterable<Buffer>,
  isWanted: () => boolean
): Effect.fn.Return<Begun, StorageError> {
  // An earlier one may have been given up.
  yield* disk.truncate(unfinished, 0)
  yield* disk.write(unfinished, 0, fileHeader(file))
  return { ...file, end: yield* addParts(disk, file, fileHeaderLength, pieces, isWanted) }
})

/** What is still to be written of it, and where. */
export const finish = Effect.fnUntraced(function*(disk: Disk, begun: Begun, checkpoint: Checkpoint) {
  const { entries, snapshot } = checkpoint.image
  if (isChanging(entries, snapshot)) yield* disk.write(unfinished, 0, fileHeader(begun, changingVersion))
  const end = yield* addParts(disk, begun, begun.end, entryParts(entries), () => true)
  return { offset: end, bytes: frame(begun, end, packCheckpoint(checkpoint)) }
})

/** The checkpoint in the file, or what is wrong with it. */
export const readCheckpoint = Effect.fnUntraced(function*(
  disk: Disk,
  name: string
): Effect.fn.Return<Checkpoint | FileFault, StorageError> {
  const header = yield* disk.read(name, 0, fileHeaderLength)
  const fault = headerFault(header, 0)
  if (fault !== undefined) return fault
  const file = idIn(header)
  const parts: CheckpointParts = { pieces: [], entries: [] }
  for (let at = fileHeaderLength;;) {
    const corrupt = (reason: string): FileFault => ({ kind: "corrupt", offset: at, reason })
    const end = frameEnd(yield* disk.read(name, at, frameHeaderLength), file, at)
    if (typeof end === "string") return corrupt(end)
    const payload = payloadAt(yield* disk.read(name, at, end - at), file, at)
    if (typeof payload === "string") return corrupt(payload)
    const whole = takePart(parts, payload)
    at = end
    if (whole === undefined) continue
    return (yield* disk.read(name, at, 1)).length === 0 ? whole : corrupt("more than a checkpoint")
  }
})
