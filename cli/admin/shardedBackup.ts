/**
 * A backup of a sharded cluster: a consistent cut (`src/shell/backup/BackupCoordinator.ts`), downloaded over HTTP and written to one
 * file.
 */
import * as Effect from "effect/Effect"
import { open } from "node:fs/promises"
import { epochField, joined, storedPieces } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { controllerIn, groupsAmong, takeCut } from "../../src/shell/backup/BackupCoordinator.ts"
import type { Cut, CutServers } from "../../src/shell/backup/BackupCoordinator.ts"
import type { Taken } from "../../src/shell/backup/ConsistentCut.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import type { CutRequest } from "../../src/shell/admin/BackupHttp.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import type { StorageError } from "../../src/shell/Storage.ts"
import { diskFailure } from "../../src/shell/storage/Disk.ts"
import { fileMode } from "../../src/shell/storage/filePermissions.ts"
import { textOf } from "../../src/wire/Address.ts"
import type { Address } from "../../src/wire/Address.ts"
import { undecodable } from "./decodeBackup.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { findShardedServers, leadersIn } from "./discovery.ts"
import { request } from "./adminHttp.ts"
import { refusalReply } from "./adminReplies.ts"

export interface ShardedBackupOptions {
  /** Where the search for the leaders begins. */
  readonly addresses: ClusterFile["addresses"]
  readonly file: string
  /** Downloads a group's state from its leader into a file, and checks the file. */
  readonly fetched: (
    http: Address,
    path: string,
    source: string,
    file: string
  ) => Effect.Effect<{ readonly about: BackupMetadata }, Ending | StorageError>
}

/** A group's state in a temporary file. */
export interface Download extends Taken {
  readonly file: string
  readonly about: BackupMetadata
}

/** The downloads are named `file.GROUP`, and the caller removes them. */
export const overHttp = (
  { addresses, fetched, file }: ShardedBackupOptions
): CutServers<Download, Ending | StorageError> => {
  const known = new Map<string, Address>()
  return {
    leaders: Effect.map(findShardedServers(addresses), (asked) => {
      const leaders = new Map<string, string>()
      for (const [name, place] of leadersIn(asked)) {
        if (place?.http === undefined) continue
        known.set(textOf(place.http), place.http)
        leaders.set(name, textOf(place.http))
      }
      return leaders
    }),
    tell: (server, step, id, groups) => {
      const question = { method: "POST", path: `/backup/${step}`, body: { id, groups } satisfies CutRequest } as const
      return Effect.match(request({ http: known.get(server)! }, question, refusalReply), {
        onSuccess: ({ answer: { reason } }) => reason === undefined ? undefined : `${server} ${reason}`,
        onFailure: ({ message }) => `${server}: ${message}`
      })
    },
    fetch: Effect.fnUntraced(function*(server, id, group) {
      const own = `${file}.${group}`
      const { about } = yield* fetched(known.get(server)!, `/backup/${id}/${group}`, server, own)
      return { ...about, about, file: own, pieces: storedPieces(own) }
    })
  }
}

/** The metadata of a backup of this cut. */
export const aboutOf = (
  cut: Cut,
  { cluster, date, hashTags, shards }:
    & Pick<BackupMetadata, "cluster" | "date">
    & Partial<Pick<Sharding, "hashTags" | "shards">>
): BackupMetadata => {
  const groups = Object.fromEntries(
    [...cut].map(
      ([name, { index, placement, term }]) => [name, { index, term, ...placement === undefined ? {} : { placement } }]
    )
  )
  return {
    cluster,
    index: 0,
    term: 0,
    date,
    groups,
    shards: shards!,
    ...hashTags === true ? { hashTags } : {},
    ...epochField(controllerIn(cut))
  }
}

export const write = (file: string, bytes: Iterable<Uint8Array>): Effect.Effect<void, StorageError> =>
  Effect.tryPromise({
    try: async () => {
      const handle = await open(file, "w", fileMode)
      try {
        for (const part of bytes) await handle.writeFile(part)
        await handle.sync()
      } finally {
        await handle.close()
      }
    },
    catch: (cause) => diskFailure(file, "write", cause)
  })

/** The downloads stay beside the file. */
export const backupOfGroups = Effect.fnUntraced(function*(
  options: ShardedBackupOptions
): Effect.fn.Return<BackupMetadata, Ending | StorageError> {
  const cut = yield* Effect.catchDefect(
    takeCut(overHttp(options)),
    (cause) => cause instanceof SyntaxError ? badInput(`no backup: ${undecodable(cause)}`) : Effect.die(cause)
  )
  if (typeof cut === "string") {
    return yield* badInput(`no backup: ${cut}. After a loss of quorum, use --from, --data or --without`)
  }
  const other = groupsAmong(cut.keys()).find((g) =>
    cut.get(`${g}`)!.about.cluster !== cut.get(controllerName)!.about.cluster
  )
  if (other !== undefined) return yield* badInput(`no backup: group ${other} belongs to another cluster`)
  const about = aboutOf(cut, cut.get(controllerName)!.about)
  yield* write(options.file, joined(new Map([...cut].map(([name, { file }]) => [name, file])), about))
  return about
})
