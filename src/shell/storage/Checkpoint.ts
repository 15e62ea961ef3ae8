/**
 * Checkpoints, written and read incrementally. A larger state takes more steps but no longer ones, and no buffer or
 * string holds a whole checkpoint.
 */
import * as Effect from "effect/Effect"
import type { StorageError } from "../Storage.ts"
import type { Disk } from "./Disk.ts"
import {
  type FileFault,
  type FileId,
  fileHeader,
  fileHeaderLength,
  frame,
  frameEnd,
  frameHeader,
  frameHeaderLength,
  headerFault,
  idIn,
  payloadAt
} from "./Frame.ts"
import { type Checkpoint, type CheckpointParts, entryParts, packCheckpoint, takePart } from "./Records.ts"

/** The temporary name of a new checkpoint, until a rename replaces the old one. */
const unfinished = "checkpoint.new"

/** The bytes per fsync. Concurrent commits wait for that fsync, also those of other servers on the same disk. */
const bytesPerFsync = 2 ** 20

/** A partial checkpoint: the snapshot's chunks are written, but not the record that they belong to. */
export interface Begun extends FileId {
  readonly end: number
}

/** A longer payload is written apart from its header, because a copy of that size is costly to collect. */
const maxCopiedBytes = 2 ** 16

/** Writes a frame at `offset` of the file, and returns the offset of its end. */
export const writeFrame = Effect.fnUntraced(
  function*(disk: Disk, name: string, file: FileId, offset: number, payload: Buffer) {
    if (payload.length <= maxCopiedBytes) yield* disk.write(name, offset, frame(file, offset, payload))
    else {
      yield* disk.write(name, offset, frameHeader(file, offset, payload))
      yield* disk.write(name, offset + frameHeaderLength, payload)
    }
    return offset + frameHeaderLength + payload.length
  }
)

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
    if (end - synced >= bytesPerFsync) {
      yield* disk.sync(unfinished)
      synced = end
    }
    yield* Effect.yieldNow
  }
  return end
})

/** Writes the snapshot's chunks (`pieceParts`), and stops early once `isWanted` is false. */
export const begin = Effect.fnUntraced(function*(
  disk: Disk,
  file: FileId,
  pieces: Iterable<Buffer>,
  isWanted: () => boolean
): Effect.fn.Return<Begun, StorageError> {
  // The file may hold an abandoned checkpoint.
  yield* disk.truncate(unfinished, 0)
  yield* disk.write(unfinished, 0, fileHeader(file))
  return { ...file, end: yield* addParts(disk, file, fileHeaderLength, pieces, isWanted) }
})

/** Writes the entries, and returns the last frame with its offset, for the caller to write. */
export const finish = Effect.fnUntraced(function*(disk: Disk, begun: Begun, checkpoint: Checkpoint) {
  const end = yield* addParts(disk, begun, begun.end, entryParts(checkpoint.image.entries), () => true)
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
    return (yield* disk.read(name, at, 1)).length === 0 ? whole : corrupt("extra bytes follow the checkpoint")
  }
})
