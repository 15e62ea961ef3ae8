/**
 * The backup file format. A backup holds the state of a cluster at a log index or, for a sharded cluster, the state of
 * each group in sequence. The file is framed like the log files (`Frame.ts`): frames of about 1 MiB hold the chunks of
 * the state, and the last frame holds their metadata, so a file without that frame is truncated. Backups are streamed
 * and never held in memory as a whole.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as fs from "node:fs"
import type { KV } from "../../kv/Sessions.ts"
import type { Machine } from "../../raft/Machine.ts"
import { pack } from "../Packed.ts"
import { StorageError } from "../Storage.ts"
import type { GroupId } from "../Transport.ts"
import { diskFailure } from "../storage/Disk.ts"
import { fileHeader, fileHeaderLength, frame, frameEnd, frameHeaderLength, headerFault, idIn, payloadAt } from "../storage/Frame.ts"
import type { FileFault, FileId } from "../storage/Frame.ts"
import { pieceParts, piecesIn } from "../storage/Records.ts"

/** Where the others are segments of a log, by number. */
const backup: FileId = { number: 2 ** 32 - 1, salt: 0 }

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

const Placement = Schema.Struct({
  config: Count,
  awaits: Schema.Array(Count),
  leaving: Schema.Array(Schema.Struct({ shard: Count, num: Count }))
})

/** The last entry that a state has, the term that the server was in, and a group's placement (`cutCompleteness.ts`). */
const at = { index: Count, term: Count, placement: Schema.optionalKey(Placement) }

/** What a backup says of itself. */
const BackupMetadata = Schema.Struct({
  cluster: Schema.String,
  ...at,
  /** When it was made. */
  date: Schema.String,
  /** Of which groups it has the states, and how many shards they share out; then the other index and term are 0. */
  groups: Schema.optionalKey(Schema.Record(Schema.String, Schema.Struct(at))),
  shards: Schema.optionalKey(Count),
  /** Of such groups: whether hash tags say the shards of keys. */
  hashTags: Schema.optionalKey(Schema.Literal(true)),
  /** Of the cluster's latest restore, if there was one. */
  epoch: Schema.optionalKey(Count),
  /** The backup is one server's whole log, which no quorum has confirmed. */
  unconfirmed: Schema.optionalKey(Schema.Literal(true)),
  /** Of such a log: the term of its last entry, by which the logs of several survivors are compared. */
  lastTerm: Schema.optionalKey(Count),
  /** What a backup without a quorum may lack, in sentences for the operator. */
  caveats: Schema.optionalKey(Schema.Array(Schema.String))
})
export type BackupMetadata = typeof BackupMetadata.Type

export const epochField = ({ restored }: KV): Pick<BackupMetadata, "epoch"> =>
  restored === undefined ? {} : { epoch: restored.epoch }

/** Before the pieces of a group's state. */
const Heading = Schema.Struct({ group: Schema.String })

/** What a frame says that has no pieces. */
const Words = Schema.Union([Heading, Schema.Struct({ backup: BackupMetadata })])
const wordsIn = (payload: Buffer) => Schema.decodeUnknownSync(Words)(JSON.parse(payload.toString()))

/** Characters of a snapshot's piece. */
const pieceSize = 65_536

/** A state's pieces, made as they are taken. */
export type Pieces = () => Iterable<string>

export const piecesOf = <State>(machine: Pick<Machine<State, never, unknown>, "piecesOf">, state: State): Pieces => () =>
  machine.piecesOf(state, pieceSize)

function* framesOf(payloads: Iterable<Buffer>, about: BackupMetadata): Generator<Uint8Array, void> {
  yield fileHeader(backup)
  let end = fileHeaderLength
  const next = (payload: Buffer) => {
    const bytes = frame(backup, end, payload)
    end += bytes.length
    return bytes
  }
  for (const payload of payloads) yield next(payload)
  yield next(pack({ backup: about }, []))
}

export const framesOfState = (pieces: Pieces, about: BackupMetadata): Iterable<Uint8Array> =>
  framesOf(pieceParts(pieces()), about)

export function* framesOfGroups(
  states: ReadonlyMap<GroupId, { readonly pieces: Pieces }>,
  about: BackupMetadata
): Generator<Uint8Array, void> {
  const payloads = function*(): Generator<Buffer, void> {
    for (const [group, { pieces }] of states) {
      yield pack({ group } satisfies typeof Heading.Type, [])
      yield* pieceParts(pieces())
    }
  }
  yield* framesOf(payloads(), about)
}

/** The bytes of a backup, produced on demand. The state is an immutable value, so it cannot change meanwhile. */
export const backupOf = (pieces: Pieces, about: BackupMetadata): Stream.Stream<Uint8Array> =>
  Stream.mapEffect(Stream.fromIterable(framesOfState(pieces, about), { chunkSize: 1 }), (bytes) =>
    Effect.as(Effect.yieldNow, bytes))

/** The bytes of one backup made of those of several groups, which were taken at one moment. By group: its file, which was checked. */
export function* joined(files: ReadonlyMap<GroupId, string>, about: BackupMetadata): Generator<Uint8Array, void> {
  const payloads = function*(): Generator<Buffer, void> {
    for (const [group, file] of files) {
      yield pack({ group } satisfies typeof Heading.Type, [])
      for (const { payload } of partsOf(file)) yield payload
    }
  }
  yield* framesOf(payloads(), about)
}

/** A file with a fault that a `StorageError` tells. */
class Faulty extends Error {
  readonly fault: FileFault

  constructor(fault: FileFault) {
    super(fault.reason)
    this.fault = fault
  }
}

/** The payloads of a file of frames, one at a time. */
function* payloadsOf(handle: number): Generator<{ readonly at: number; readonly payload: Buffer }, void> {
  const read = (at: number, length: number): Buffer => {
    const bytes = Buffer.allocUnsafe(length)
    let done = 0
    for (let more = -1; more !== 0 && done < length; done += more) more = fs.readSync(handle, bytes, done, length - done, at + done)
    return bytes.subarray(0, done)
  }
  const header = read(0, fileHeaderLength)
  const fault = headerFault(header, backup.number)
  if (fault !== undefined) {
    throw new Faulty(fault.kind === "foreign" || fault.offset === 12 ? { kind: "foreign", reason: `no backup: ${fault.reason}` } : fault)
  }
  const file = idIn(header)
  for (let at = fileHeaderLength;;) {
    const corrupt = (reason: string) => new Faulty({ kind: "corrupt", offset: at, reason })
    const head = read(at, frameHeaderLength)
    if (head.length === 0) return
    const end = frameEnd(head, file, at)
    if (typeof end === "string") throw corrupt(end)
    const payload = payloadAt(read(at, end - at), file, at)
    if (typeof payload === "string") throw corrupt(payload)
    yield { at, payload }
    at = end
  }
}

const opened = <A>(path: string, use: (handle: number) => A): A => {
  const handle = fs.openSync(path, "r")
  try {
    return use(handle)
  } finally {
    fs.closeSync(handle)
  }
}

/** What the whole file says of itself, once each byte of it was looked at. Fails with `corrupt`, `foreign` or `failed`. */
export const checkBackup = (path: string): Effect.Effect<BackupMetadata, StorageError> =>
  Effect.try({
    try: () =>
      opened(path, (handle) => {
        let last: { readonly at: number; readonly about: BackupMetadata } | undefined
        for (const { at, payload } of payloadsOf(handle)) {
          if (last !== undefined) throw new Faulty({ kind: "corrupt", offset: at, reason: "more than a backup" })
          const words = piecesIn(payload) === undefined ? wordsIn(payload) : undefined
          if (words !== undefined && "backup" in words) last = { at, about: words.backup }
        }
        if (last === undefined) throw new Faulty({ kind: "corrupt", offset: fs.fstatSync(handle).size, reason: "the file ends before the backup does" })
        return last.about
      }),
    catch: (cause) => cause instanceof Faulty ? new StorageError({ ...cause.fault, file: path }) : diskFailure(path, "read", cause)
  })

/** The pieces of a state, in parts, from a file that was checked. `group`: whose state, if it has several. */
export function* partsOf(path: string, group?: GroupId): Generator<{ readonly payload: Buffer; readonly pieces: ReadonlyArray<string> }, void> {
  const handle = fs.openSync(path, "r")
  try {
    let present: GroupId | undefined
    for (const { payload } of payloadsOf(handle)) {
      const pieces = piecesIn(payload)
      if (pieces === undefined) {
        const words = wordsIn(payload)
        if ("group" in words) present = words.group
      } else if (present === group) yield { payload, pieces }
    }
  } finally {
    fs.closeSync(handle)
  }
}

/** The pieces of a state in a file that was checked. */
export const storedPieces = (path: string, group?: GroupId): Pieces =>
  function*() {
    for (const { pieces } of partsOf(path, group)) yield* pieces
  }
