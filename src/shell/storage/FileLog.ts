/**
 * Storage as an append-only log of our own: `checkpoint`, which is everything up to some record, and after it the segments
 * `log-1`, `log-2`, … in this order. A segment has one frame for each commit; `Frame.ts` has the bytes.
 *
 * A commit is written only after the one before was synced. So a damaged frame with a whole one after it was durable
 * once, and its damage is an error. With nothing after it, it may be what a crash has left of a commit that nobody was
 * told of, and is cut. So an empty frame, the seal, is written behind each commit once that is synced. The seal has no sync
 * of its own, and the next commit overwrites it. Opening or closing the log makes it durable.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import type * as Scope from "effect/Scope"
import * as path from "node:path"
import { Storage, StorageError, type StorageRecord } from "../Storage.ts"
import { SliceSizes } from "../SliceSizes.ts"
import { Files } from "./Files.ts"
import { type Disk, replaceFile } from "./Disk.ts"
import { begin, type Begun, finish, readCheckpoint, writeFrame } from "./Checkpoint.ts"
import {
  type FileFault,
  type FileId,
  fileHeader,
  fileHeaderLength,
  frame,
  frameHeaderLength,
  framesOf,
  headerFault,
  version,
  versionIn
} from "./Frame.ts"
import { type Backend, storageOf } from "./Backend.ts"
import { advance, blank, type Image } from "./Image.ts"
import { packRecords, pieceParts, recordsIn } from "./Records.ts"
import { claimUnmarked } from "./restoreMark.ts"
import { Staging } from "./SnapshotStaging.ts"

/** What a segment grows by for frames to come. More would hold up the frame that it grows with. */
const room = new Uint8Array(2 ** 16)

/** Storage in a folder of its own. Fails with `locked`, `foreign`, `corrupt` or `failed`. */
export const layerFile = (folder: string) =>
  Layer.effect(Storage, Effect.gen(function*() {
    const [{ open }, { segmentBytes }] = [yield* Files, yield* SliceSizes]
    yield* claimUnmarked(folder, (name) => name.endsWith(".sqlite"))
    return yield* fileLog((yield* open(folder)).disk, segmentBytes)
  }))

/** Storage on any disk, which must be ours alone. */
export const fileLog = (disk: Disk, longest: number): Effect.Effect<Storage["Service"], StorageError, Scope.Scope> =>
  openLog(disk, longest).pipe(Effect.flatMap(storageOf))

const segment = (number: number) => `log-${number}`
const number = (name: string): number => Number(/^log-([1-9][0-9]*)$/.exec(name)?.[1])

interface Open extends FileId {
  /** Where the next frame goes. */
  readonly end: number
  /** The file's length. From `end` to there it has zeros, after the seal unless it is settled. */
  readonly length: number
  /** Whether the last frame is an empty one, or there is none. */
  readonly settled: boolean
  /** Whether all frames are, if there are any. */
  readonly blank: boolean
}

const empty = packRecords([])
const sealLength = frameHeaderLength + empty.length

const openLog = Effect.fnUntraced(function*(disk: Disk, longest: number): Effect.fn.Return<
  Backend,
  StorageError,
  Scope.Scope
> {
  const { found, last } = yield* recover(disk)
  const ahead = room.subarray(0, longest)
  // Where the next commit goes. None while one is under way, nor after one has failed: nothing is ever written behind it.
  let open: Open | undefined = last
  yield* Effect.addFinalizer(() =>
    Effect.suspend(() => open === undefined || open.settled ? Effect.void : append(disk, open, empty)).pipe(Effect.ignore)
  )
  // By the chance of this disk, whoever asks.
  const newCheckpoint = Effect.provideService(newFile(0), Random.Random, yield* Random.Random)
  const staging = new Staging((data, isWanted) => Effect.flatMap(newCheckpoint, (file) => begin(disk, file, pieceParts(data), isWanted)))
  return {
    where: disk.folder,
    found,
    stage: (data) => staging.stage(data),
    segment: () => open!.number,
    commit: Effect.fnUntraced(function*(record: StorageRecord, image: Image) {
      const at = open!
      open = undefined
      if (record.snapshot !== undefined) {
        open = yield* staging.store(image.snapshot!.data, (pieces) => replaceAll(disk, at.number, image, pieces))
      } else {
        open = yield* append(disk, at.end < longest ? at : yield* nextSegment(disk, at), packRecords([record]), ahead)
      }
    })
  }
})

/**
 * A file that doesn't fit what is written gets the zeros of `ahead`, too: a sync that need not store a new length is done sooner. Beside
 * a frame as long as they are, that is nothing.
 */
const append = Effect.fnUntraced(function*(
  disk: Disk,
  at: Open,
  payload: Buffer,
  ahead: Uint8Array = new Uint8Array()
): Effect.fn.Return<Open, StorageError> {
  const name = segment(at.number)
  const end = yield* writeFrame(disk, name, at, at.end, payload)
  const settled = payload === empty
  const used = settled ? end : end + sealLength
  const more = used > at.length && payload.length < ahead.length ? ahead.length : 0
  if (more > 0) yield* disk.write(name, end, ahead)
  yield* disk.sync(name)
  if (!settled) yield* disk.write(name, end, frame(at, end, empty))
  return { ...at, end, length: Math.max(at.length, used, end + more), settled, blank: at.blank && settled }
})

export const newFile = (number: number): Effect.Effect<FileId> =>
  Effect.map(Random.nextIntBetween(0, 2 ** 32 - 1), (salt) => ({ number, salt }))

const newSegment = Effect.fnUntraced(function*(disk: Disk, n: number): Effect.fn.Return<Open, StorageError> {
  const file = yield* newFile(n)
  yield* replaceFile(disk, segment(n), fileHeader(file))
  return { ...file, end: fileHeaderLength, length: fileHeaderLength, settled: true, blank: true }
})

/**
 * A segment that another one follows has frames to its end: so none is missing there without being missed. It is cut also if it
 * seems to have been: a cut whose sync failed is read, and lost with the power. One without a record is replaced.
 */
const nextSegment = Effect.fnUntraced(function*(disk: Disk, { blank, end, number, settled }: Open) {
  if (blank) return yield* newSegment(disk, number)
  yield* disk.truncate(segment(number), settled ? end : end + sealLength)
  yield* disk.sync(segment(number))
  return yield* newSegment(disk, number + 1)
})

/** Stores the image, of whose snapshot the pieces are written, and makes the segments so far superfluous: only then may they go. */
const replaceAll = Effect.fnUntraced(function*(disk: Disk, latest: number, image: Image, pieces: Begun) {
  const { bytes, offset } = yield* finish(disk, pieces, { first: latest + 1, image })
  yield* replaceFile(disk, "checkpoint", bytes, offset)
  const next = yield* newSegment(disk, latest + 1)
  yield* removeBefore(disk, latest + 1)
  return next
})

const removeBefore = Effect.fnUntraced(function*(disk: Disk, first: number) {
  for (const name of yield* disk.names) if (number(name) < first) yield* disk.remove(name)
})

/** Reads everything, mends what a crash may leave, and refuses any other damage. */
const recover = Effect.fnUntraced(function*(disk: Disk) {
  // A process that was killed may have renamed a file and not yet synced the folder.
  yield* disk.syncFolder
  const names = yield* disk.names
  const bad = (name: string, fault: FileFault) => new StorageError({ file: path.join(disk.folder, name), ...fault })

  const found = names.includes("checkpoint") ? yield* readCheckpoint(disk, "checkpoint") : { first: 1, image: blank() }
  if ("kind" in found) return yield* bad("checkpoint", found)
  const { first, image } = found
  // By number: by name, log-10 would come before log-9.
  const numbers = names.map(number).filter((n) => n >= first).sort((a, b) => a - b)
  for (const [k, n] of numbers.entries()) {
    if (n !== first + k) return yield* bad(segment(first + k), { kind: "corrupt", reason: `the file is missing, although ${segment(n)} exists` })
  }

  // The segments that a checkpoint makes superfluous go only when the next one is there.
  if (first > 1 && numbers.length === 0 && !names.includes(segment(first - 1))) {
    return yield* bad(segment(first), { kind: "corrupt", reason: "the file is missing, although the checkpoint refers to it" })
  }

  let last: Open | undefined
  let isOlder = false
  for (const n of numbers) {
    const bytes = yield* disk.read(segment(n))
    const headFault = headerFault(bytes, n)
    if (headFault !== undefined) return yield* bad(segment(n), headFault)
    const { damage: fault, end, file, followedAt, frames } = framesOf(bytes)
    const isLast = n === numbers.at(-1)
    const damage = fault ?? (end < bytes.length && !isLast ? "a frame is missing" : undefined)
    if (damage !== undefined && (followedAt !== undefined || !isLast)) {
      const after = followedAt === undefined ? `in ${segment(n + 1)}` : `at byte ${followedAt}`
      const reason = `${damage}, and this is not the end of the log: more data follows ${after}`
      return yield* bad(segment(n), { kind: "corrupt", offset: end, reason })
    }
    for (const { offset, payload } of frames) {
      for (const record of recordsIn(payload)) {
        const wrong = advance(image, record)
        if (wrong !== undefined) return yield* bad(segment(n), { kind: "corrupt", offset, reason: wrong })
      }
    }
    if (damage !== undefined) yield* disk.truncate(segment(n), end)
    const tail = frames.at(-1)
    const length = damage === undefined ? bytes.length : end
    last = {
      ...file,
      end,
      length,
      settled: tail === undefined || tail.payload.equals(empty),
      blank: frames.every(({ payload }) => payload.equals(empty))
    }
    if (isLast && tail !== undefined) last = yield* confirm(disk, last, tail)
    else if (damage !== undefined) yield* disk.sync(segment(n))
    isOlder = versionIn(bytes) < version
  }
  // What a crash has left of a file being replaced, before another one takes its name; and behind a checkpoint.
  for (const name of names) if (name.endsWith(".new")) yield* disk.remove(name)
  last ??= yield* newSegment(disk, first)
  // An earlier release would read whatever is added to a segment of its own version.
  if (isOlder) last = yield* nextSegment(disk, last)
  yield* removeBefore(disk, first)
  return { found: image, last }
})

/**
 * The last frame may have been read from memory only: its server may have ended before the sync, or after a sync that
 * failed, which leaves pages that are not on the disk and that no later sync writes. So it is written once more, as it
 * is, before anyone relies on it; and synced before another frame makes it look as if it had been.
 */
const confirm = Effect.fnUntraced(function*(
  disk: Disk,
  last: Open,
  tail: { readonly offset: number; readonly payload: Buffer }
): Effect.fn.Return<Open, StorageError> {
  yield* disk.write(segment(last.number), tail.offset, frame(last, tail.offset, tail.payload))
  yield* disk.sync(segment(last.number))
  return last.settled ? last : yield* append(disk, last, empty)
})
