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
import {
  fileHeader,
  fileHeaderLength,
  frame,
  frameEnd,
  frameHeaderLength,
  headerFault,
  idIn,
  payloadAt
} from "../storage/Frame.ts"
import type { FileFault, FileId } from "../storage/Frame.ts"
import { pieceParts, piecesIn } from "../storage/Records.ts"
import type { FileKind } from "../storage/whyNotReplaceable.ts"

/** The file id of a backup. Other framed files are log segments, and have their segment number here. */
const backup: FileId = { number: 2 ** 32 - 1, salt: 0 }

/** The backup of a user's machine has another number, so that releases which know only the store refuse it. */
const machineBackup: FileId = { number: 2 ** 32 - 2, salt: 0 }

const faultOfHeader = (header: Buffer): FileFault | undefined =>
  headerFault(header, machineBackup.number) && headerFault(header, backup.number)

/** A truncated backup is of this kind too. */
export const backupKind: FileKind = { name: "a backup", begins: (head) => faultOfHeader(head) === undefined }

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

const Placement = Schema.Struct({
  config: Count,
  awaits: Schema.Array(Count),
  leaving: Schema.Array(Schema.Struct({ shard: Count, num: Count }))
})

/** The index of a state's last entry, the server's term, and a group's placement (`cutCompleteness.ts`). */
const at = { index: Count, term: Count, placement: Schema.optionalKey(Placement) }

/** The metadata in the last frame of a backup. */
const BackupMetadata = Schema.Struct({
  cluster: Schema.String,
  /** The name of a user's machine; absent for the key-value store. */
  machine: Schema.optionalKey(Schema.String),
  ...at,
  /** The time at which the backup was made. */
  date: Schema.String,
  /** In a sharded backup: its groups, and the number of shards. The top-level index and term are then 0. */
  groups: Schema.optionalKey(Schema.Record(Schema.String, Schema.Struct(at))),
  shards: Schema.optionalKey(Count),
  /** In a sharded backup: whether hash tags determine the shard of a key. */
  hashTags: Schema.optionalKey(Schema.Literal(true)),
  /** The epoch of the cluster's latest restore, if there was one. */
  epoch: Schema.optionalKey(Count),
  /** The backup is one server's whole log, which no quorum has confirmed. */
  unconfirmed: Schema.optionalKey(Schema.Literal(true)),
  /** The term of the last entry of an unconfirmed log, by which the logs of several survivors are compared. */
  lastTerm: Schema.optionalKey(Count),
  /** What a backup without a quorum may lack, in sentences for the operator. */
  caveats: Schema.optionalKey(Schema.Array(Schema.String))
})
export type BackupMetadata = typeof BackupMetadata.Type

/** A state that records its latest restore. */
export type Restorable = Pick<KV, "restored">

export const epochField = ({ restored }: Restorable): Pick<BackupMetadata, "epoch"> =>
  restored === undefined ? {} : { epoch: restored.epoch }

/** The frame that precedes the chunks of a group's state. */
const Heading = Schema.Struct({ group: Schema.String })

/** The content of a frame that holds no chunks. */
const ControlFrame = Schema.Union([Heading, Schema.Struct({ backup: BackupMetadata })])
const parseControlFrame = (payload: Buffer) => Schema.decodeUnknownSync(ControlFrame)(JSON.parse(payload.toString()))

/** The size of a snapshot chunk, in characters. */
const chunkLength = 65_536

/** The chunks of a state, produced on demand. */
export type Pieces = () => Iterable<string>

export interface HasBackups<State> {
  /** Replaces `piecesOf` in a backup. A failed snapshot leaves the log, whereas a failed backup leaves nothing. */
  readonly backupPiecesOf?: (state: State, size: number) => Iterable<string>
}

export const piecesOf =
  <State>(machine: Pick<Machine<State, never, unknown>, "piecesOf"> & HasBackups<State>, state: State): Pieces => () =>
    machine.backupPiecesOf?.(state, chunkLength) ?? machine.piecesOf(state, chunkLength)

function* framesOf(payloads: Iterable<Buffer>, about: BackupMetadata): Generator<Uint8Array, void> {
  const file = about.machine === undefined ? backup : machineBackup
  yield fileHeader(file)
  let end = fileHeaderLength
  const next = (payload: Buffer) => {
    const bytes = frame(file, end, payload)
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
  Stream.mapEffect(
    Stream.fromIterable(framesOfState(pieces, about), { chunkSize: 1 }),
    (bytes) => Effect.as(Effect.yieldNow, bytes)
  )

/**
 * The bytes of one backup that joins the backups of several groups from one consistent cut. `files` has the verified
 * file of each group.
 */
export function* joined(files: ReadonlyMap<GroupId, string>, about: BackupMetadata): Generator<Uint8Array, void> {
  const payloads = function*(): Generator<Buffer, void> {
    for (const [group, file] of files) {
      yield pack({ group } satisfies typeof Heading.Type, [])
      for (const { payload } of partsOf(file)) yield payload
    }
  }
  yield* framesOf(payloads(), about)
}

/** A fault in a backup file, which is reported as a `StorageError`. */
class BackupFault extends Error {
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
    for (let more = -1; more !== 0 && done < length; done += more)
      more = fs.readSync(handle, bytes, done, length - done, at + done)
    return bytes.subarray(0, done)
  }
  const header = read(0, fileHeaderLength)
  const fault = faultOfHeader(header)
  if (fault !== undefined) {
    throw new BackupFault(
      fault.kind === "foreign" || fault.offset === 12
        ? { kind: "foreign", reason: `no backup: ${fault.reason}` }
        : fault
    )
  }
  const file = idIn(header)
  for (let at = fileHeaderLength;;) {
    const corrupt = (reason: string) => new BackupFault({ kind: "corrupt", offset: at, reason })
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

const withFile = <A>(path: string, use: (handle: number) => A): A => {
  const handle = fs.openSync(path, "r")
  try {
    return use(handle)
  } finally {
    fs.closeSync(handle)
  }
}

/** Verifies every byte of the file, and returns its metadata. Fails with `corrupt`, `foreign` or `failed`. */
export const checkBackup = (path: string): Effect.Effect<BackupMetadata, StorageError> =>
  Effect.try({
    try: () =>
      withFile(path, (handle) => {
        let last: { readonly at: number; readonly about: BackupMetadata } | undefined
        for (const { at, payload } of payloadsOf(handle)) {
          if (last !== undefined) throw new BackupFault({ kind: "corrupt", offset: at, reason: "more than a backup" })
          const control = piecesIn(payload) === undefined ? parseControlFrame(payload) : undefined
          if (control !== undefined && "backup" in control) last = { at, about: control.backup }
        }
        if (last === undefined)
          throw new BackupFault({
            kind: "corrupt",
            offset: fs.fstatSync(handle).size,
            reason: "the file ends before the backup does"
          })
        return last.about
      }),
    catch: (cause) =>
      cause instanceof BackupFault ? new StorageError({ ...cause.fault, file: path }) : diskFailure(path, "read", cause)
  })

/** The chunks of a state in a verified file, frame by frame. `group` selects the state in a sharded backup. */
export function* partsOf(
  path: string,
  group?: GroupId
): Generator<{ readonly payload: Buffer; readonly pieces: ReadonlyArray<string> }, void> {
  const handle = fs.openSync(path, "r")
  try {
    let currentGroup: GroupId | undefined
    for (const { payload } of payloadsOf(handle)) {
      const pieces = piecesIn(payload)
      if (pieces === undefined) {
        const control = parseControlFrame(payload)
        if ("group" in control) currentGroup = control.group
      } else if (currentGroup === group) yield { payload, pieces }
    }
  } finally {
    fs.closeSync(handle)
  }
}

/** The chunks of a state in a verified file. */
export const storedPieces = (path: string, group?: GroupId): Pieces =>
  function*() {
    for (const { pieces } of partsOf(path, group)) yield* pieces
  }
