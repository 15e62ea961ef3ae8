/** What the frames of the log hold: the records of a commit, or, in the checkpoint, what all records so far amount to, in parts. */
import type { Entry, Snapshot } from "../../raft/Server.ts"
import { entryOf, pack, type Row, rowsOf, type Unpacked, unpack } from "../Packed.ts"
import type { StorageRecord } from "../Storage.ts"
import type { Image } from "./Image.ts"

/** A record without a snapshot, as a head has it; with one, it becomes a checkpoint. */
interface RecordHead extends Omit<StorageRecord, "log" | "snapshot"> {
  readonly log: { readonly keep: number; readonly append: ReadonlyArray<Row> }
}

export const packRecords = (records: ReadonlyArray<StorageRecord>): Buffer => {
  const texts: Array<string> = []
  const heads = records.map(({ currentTerm, log: { append, keep }, sequence, votedFor }): RecordHead => ({
    sequence,
    currentTerm,
    votedFor,
    log: { keep, append: rowsOf(append, texts) }
  }))
  return pack(heads, texts)
}

/** The records that `packRecords` made this of. Its checksum has been looked at. */
export const recordsIn = (payload: Buffer): ReadonlyArray<StorageRecord> => {
  const packed = sound(unpack(payload))
  return (packed.head as ReadonlyArray<RecordHead>).map(({ log: { append, keep }, ...record }): StorageRecord => ({
    ...record,
    log: { keep, append: entriesOf(append, packed) }
  }))
}

/** What a checkpoint amounts to. */
export interface Checkpoint {
  /** The segment that goes on where the image ends. */
  readonly first: number
  readonly image: Image
}

/** The frames of a checkpoint before the last: pieces of the snapshot, with their lengths, or entries. */
type PartHead = { readonly pieces: ReadonlyArray<number> } | { readonly entries: ReadonlyArray<Row> }

/** Its last frame. In format 4, which had no other, all entries and pieces are in it. */
interface CheckpointHead {
  readonly first: number
  readonly image: Omit<Image, "entries" | "snapshot"> & {
    readonly entries: ReadonlyArray<Row>
    readonly snapshot: Omit<Snapshot, "data"> & { readonly data: ReadonlyArray<number> } | null
  }
}

/** What was found in parts so far. */
export interface CheckpointParts {
  readonly pieces: Array<string>
  readonly entries: Array<Entry>
}

/** UTF-16 units after which a part is closed. */
const partLength = 2 ** 20

/** What is too long to be handled at once, in parts of about the same length. */
export function* inParts<A>(all: Iterable<A>, textOf: (one: A) => string): Generator<ReadonlyArray<A>> {
  let part: Array<A> = []
  let length = 0
  for (const one of all) {
    part.push(one)
    length += textOf(one).length
    if (length < partLength) continue
    yield part
    part = []
    length = 0
  }
  if (part.length > 0) yield part
}

/** A snapshot's pieces as the payloads of frames. */
export function* pieceParts(data: Iterable<string>): Generator<Buffer> {
  for (const part of inParts(data, (piece) => piece)) {
    yield pack({ pieces: part.map(({ length }) => length) } satisfies PartHead, part)
  }
}

/** The pieces that a payload of `pieceParts` has; `undefined`: it is another one. Its checksum has been looked at. */
export const piecesIn = (payload: Buffer): ReadonlyArray<string> | undefined => {
  const packed = sound(unpack(payload))
  const head = packed.head as Partial<{ readonly pieces: ReadonlyArray<number> }>
  return head.pieces?.map((length) => packed.text(length)!)
}

/** The entries of a log as the payloads of frames. */
export function* entryParts(entries: ReadonlyArray<Entry>): Generator<Buffer> {
  for (const part of inParts(entries, ({ value }) => value)) {
    const texts: Array<string> = []
    yield pack({ entries: rowsOf(part, texts) } satisfies PartHead, texts)
  }
}

/** The last frame's payload, after those of the pieces and the entries. */
export const packCheckpoint = ({ first, image }: Checkpoint): Buffer => {
  const snapshot = image.snapshot && { ...image.snapshot, data: [] }
  return pack({ first, image: { ...image, entries: [], snapshot } } satisfies CheckpointHead, [])
}

/** Adds what a frame holds to the parts before it; the checkpoint, once that was the last one. Its checksum has been looked at. */
export const takePart = ({ entries, pieces }: CheckpointParts, payload: Buffer): Checkpoint | undefined => {
  const packed = sound(unpack(payload))
  const head = packed.head as PartHead | CheckpointHead
  const takeEntries = (rows: ReadonlyArray<Row>) => {
    for (const row of rows) entries.push(entryOf(row, packed)!)
  }
  const takePieces = (lengths: ReadonlyArray<number>) => {
    for (const length of lengths) pieces.push(packed.text(length)!)
  }
  if ("pieces" in head) takePieces(head.pieces)
  else if ("entries" in head) takeEntries(head.entries)
  else {
    const { first, image } = head
    takeEntries(image.entries)
    if (image.snapshot !== null) takePieces(image.snapshot.data)
    return { first, image: { ...image, entries, snapshot: image.snapshot && { ...image.snapshot, data: pieces } } }
  }
  return undefined
}

const sound = (found: Unpacked | string): Unpacked => {
  if (typeof found === "string") throw new Error(`a frame with a valid checksum cannot be decoded: ${found}`)
  return found
}

const entriesOf = (rows: ReadonlyArray<Row>, packed: Unpacked): Array<Entry> => rows.map((row) => entryOf(row, packed)!)
