/**
 * Restore: creates the data directories of a new cluster from a backup. The restored servers know each other's disk
 * identities, so a server with an empty directory cannot join.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { createHash } from "node:crypto"
import * as path from "node:path"
import type { ServerId } from "../../raft/Server.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import { writeIdentity } from "../identity/IdentityFile.ts"
import { Blank, KnownOf, markLength } from "../identity/DiskIdentity.ts"
import type { Folder } from "../identity/DiskIdentity.ts"
import { initializedMark } from "../identity/initializedMark.ts"
import { qualifiedName } from "../machineName.ts"
import { StorageError } from "../Storage.ts"
import { begin, finish } from "../storage/Checkpoint.ts"
import { diskFailure, replaceFile } from "../storage/Disk.ts"
import type { Disk } from "../storage/Disk.ts"
import { newFile } from "../storage/FileLog.ts"
import { Files, openDirectory } from "../storage/Files.ts"
import type { Directory } from "../storage/Files.ts"
import { advance, blank } from "../storage/Image.ts"
import { inParts, pieceParts } from "../storage/Records.ts"
import { addRestoreMark, refuseMarked, removeRestoreMark } from "../storage/restoreMark.ts"
import { openSqlite, StoreFault } from "../storage/SqliteStore.ts"
import { defaultGroup } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { storedPieces } from "./BackupFile.ts"
import type { BackupMetadata, Pieces } from "./BackupFile.ts"
import { vacantGroup } from "./BackupCoordinator.ts"
import type { Cut } from "./BackupCoordinator.ts"
import { restoredRecord } from "./firstStart.ts"
import type { LogStart } from "./firstStart.ts"

export interface RestoreOptions {
  /** The metadata of a verified backup. */
  readonly about: BackupMetadata
  readonly cluster: Pick<ClusterFile, "cluster" | "storage"> & {
    readonly servers: ReadonlyArray<ServerId>
    /** The groups of a sharded cluster, with their servers. The backup's groups must form a complete cut. */
    readonly groups?: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
  }
  /** The data directory of each server to restore, which must be absent, empty or only initialized. */
  readonly folders: ReadonlyMap<ServerId, string>
  /** Called before a directory gets its data. */
  readonly onWrite?: (folder: string) => void
}

/**
 * The first mark of a restored directory. Every server can compute it, on whichever machine it is restored. A directory
 * that is restored a second time is detected, because it lacks the marks of the later starts.
 */
const markFor = ({ about, cluster }: RestoreOptions, id: ServerId): string =>
  createHash("sha256").update(JSON.stringify([about, cluster.cluster, cluster.servers, id])).digest("base64url").slice(
    0,
    markLength
  )

const identityFor = (options: RestoreOptions, id: ServerId): Folder => {
  const started = (id: ServerId) => ({ starts: 1, marks: markFor(options, id) })
  const { servers } = options.cluster
  return {
    ...Blank,
    ...started(id),
    standing: "counts",
    stopped: true,
    book: Object.fromEntries(servers.filter((j) => j !== id).map((j) => [j, KnownOf(started(j))]))
  }
}

/** The data of one log. */
interface RestoredLog extends LogStart {
  readonly pieces: Pieces
}

interface Part extends RestoredLog {
  readonly storage: ClusterFile["storage"]
  readonly folder: string
}

/** Writes a restored log in the format of the `file` storage. */
const restoreFiles = Effect.fnUntraced(function*(
  disk: Disk,
  log: RestoredLog
): Effect.fn.Return<void, StorageError, Scope.Scope> {
  const image = blank()
  advance(image, restoredRecord(log))
  const begun = yield* begin(disk, yield* newFile(0), pieceParts(log.pieces()), () => true)
  const { bytes, offset } = yield* finish(disk, begun, { first: 1, image })
  yield* replaceFile(disk, "checkpoint", bytes, offset)
})

const makeDatabase = (part: Part): Effect.Effect<void, StorageError> =>
  Effect.try({
    try: () => {
      const store = openSqlite(part.folder)
      try {
        let begins = true
        for (const pieces of inParts(part.pieces(), (piece) => piece)) {
          store.stage(pieces, begins)
          begins = false
        }
        store.commit([restoredRecord(part)])
      } finally {
        store.close()
      }
    },
    catch: (cause) =>
      cause instanceof StoreFault ? new StorageError(cause.fault) : diskFailure(part.folder, "write", cause)
  })

/** The cut in a verified sharded backup. */
export const cutIn = (file: string, { groups = {} }: BackupMetadata): Cut =>
  new Map(Object.entries(groups).map(([name, at]) => [name, { ...at, pieces: storedPieces(file, name) }]))

/** The root of a new ext4 volume has `lost+found`, and a restore that ended before its mark has left the lock. */
const namesWithoutData = ["lost+found", "lock", "lock-journal", initializedMark]

const refuseUsed = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<void, StorageError> {
  const files = yield* Files
  const found = yield* Effect.try({
    try: () => files.exists(folder) ? files.list(folder).find((name) => !namesWithoutData.includes(name)) : undefined,
    catch: (cause) => diskFailure(folder, "list", cause)
  })
  if (found === undefined) return
  const reason = `isn't empty (it has ${found}): restore needs a new or empty directory`
  return yield* new StorageError({ kind: "foreign", file: path.resolve(folder), reason })
})

/** Writes one log into a directory that the caller has locked. */
const writeLog = Effect.fnUntraced(function*(part: Part): Effect.fn.Return<Directory, StorageError, Scope.Scope> {
  const directory = yield* openDirectory(part.folder)
  yield* part.storage === "file" ? restoreFiles(directory.disk, part) : makeDatabase(part)
  return directory
})

/** Writes one server's logs and identities into its data directory, which the caller has locked. */
const writeServer = Effect.fnUntraced(
  function*(options: RestoreOptions, cut: Cut, id: ServerId, folder: string) {
    const { about, cluster: { cluster, groups, servers, storage } } = options
    if (groups === undefined) {
      const { disk, fileName } = yield* writeLog({ ...cut.get(defaultGroup)!, folder, storage, members: servers })
      const owner = { cluster: qualifiedName(cluster, about.machine), id }
      return yield* writeIdentity(disk, fileName, owner, identityFor(options, id))
    }
    const files = yield* Files
    const written: Array<readonly [GroupId, Directory]> = []
    for (const [group, members] of groups) {
      if (!members.includes(id)) continue
      const groupDirectory = path.join(folder, "groups", group)
      const taken = cut.get(group) ?? vacantGroup(cut, Number(group), about.shards!)
      yield* files.claim(groupDirectory, () => false)
      written.push([group, yield* writeLog({ ...taken, folder: groupDirectory, storage, members })])
    }
    // The top directory records the disk identity, and each group's directory records its owner.
    const top = yield* files.open(folder)
    yield* writeIdentity(top.disk, top.fileName, {}, identityFor(options, id))
    for (const [group, { disk, fileName }] of written) {
      yield* writeIdentity(disk, fileName, {
        cluster,
        id,
        group,
        ...about.hashTags === true ? { hashTags: true } : {}
      })
    }
  },
  Effect.scoped
)

/**
 * Creates the servers' data directories from these states. Every directory is marked before the first one gets data, and
 * until the last one has it all. A refusal precedes the first mark, so it keeps no server from starting.
 */
export const restoreCut = Effect.fnUntraced(
  function*(options: RestoreOptions, cut: Cut): Effect.fn.Return<void, StorageError, Scope.Scope> {
    const { claim, open } = yield* Files
    const folders = [...options.folders.values()]
    for (const folder of folders) yield* refuseMarked(folder)
    for (const folder of folders) yield* refuseUsed(folder)
    for (const folder of folders) yield* claim(folder, () => false)
    const directories = yield* Effect.forEach(folders, open)
    for (const { disk } of directories) yield* addRestoreMark(disk)
    for (const [id, folder] of options.folders) {
      options.onWrite?.(folder)
      yield* writeServer(options, cut, id, folder)
    }
    for (const { disk } of directories) yield* removeRestoreMark(disk)
  },
  Effect.scoped
)

/** `restoreCut` with the states in a verified backup file. */
export const restore = (options: RestoreOptions & { readonly file: string }): ReturnType<typeof restoreCut> =>
  Effect.suspend(() => {
    const { about, cluster, file } = options
    const whole = { ...about, pieces: storedPieces(file) }
    return restoreCut(options, cluster.groups === undefined ? new Map([[defaultGroup, whole]]) : cutIn(file, about))
  })
