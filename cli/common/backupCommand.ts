/** `lockstep admin backup`: writes the whole state of a running cluster to one file. */
import * as Effect from "effect/Effect"
import { rm, stat } from "node:fs/promises"
import * as path from "node:path"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { Members } from "../../src/raft/Server.ts"
import { grouped } from "../../check/tools/pages/text.ts"
import { checkBackup } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import { meant } from "../../src/shell/operating/MembershipPlan.ts"
import { realDisk } from "../../src/shell/storage/Disk.ts"
import type { Address } from "../../src/wire/Address.ts"
import { backupOfGroups } from "./shardedBackup.ts"
import { backupOfSurvivors, lossesOfOneLog } from "./survivorBackup.ts"
import { clusterFlag } from "./clusterFlag.ts"
import { download } from "./download.ts"
import { badInput } from "./Ending.ts"
import { findServers, placeIn } from "./discovery.ts"
import { progress } from "./progress.ts"
import { json, result } from "./results.ts"

const cluster = clusterFlag("cluster file with the servers' HTTP addresses")
const from = Flag.String("from").pipe(
  Flag.withDescription("back up this running server's log, without a quorum; repeatable (default: the leader)"),
  Flag.atLeast(0)
)
const data = Flag.String("data").pipe(
  Flag.withDescription("back up this data directory of a stopped server, without changing it; repeatable"),
  Flag.atLeast(0)
)
const without = Flag.String("without").pipe(
  Flag.withDescription("group (a number, or controller) whose data to give up if no copy is found; repeatable"),
  Flag.atLeast(0)
)
const file = Argument.String("file").pipe(
  Argument.withDescription("backup file to write; an existing file is replaced only once the backup is complete")
)

/** A description of how much of the cluster's history the backup covers. */
export const aboutText = ({ groups, index }: BackupMetadata): string =>
  `up to index ${groups === undefined ? grouped(index) : Object.entries(groups).map(([name, { index }]) => `${grouped(index)} (${name})`).join(", ")}`

/** What the backup may lack, a line each. */
export const caveatsOf = ({ caveats, unconfirmed }: BackupMetadata): ReadonlyArray<string> =>
  (caveats ?? (unconfirmed === true ? [`the backup has one server's log: ${lossesOfOneLog}`] : []))
    .map((caveat) => `warning: ${caveat}`)

const discard = (file: string) => Effect.promise(() => rm(file, { force: true }))

/** A whole backup takes its name, and no power cut takes that back. */
const nameIt = (unfinished: string, file: string) =>
  Effect.scoped(Effect.flatMap(realDisk(path.dirname(file)), ({ rename, syncFolder }) =>
    Effect.andThen(rename(path.basename(unfinished), path.basename(file)), syncFolder)
  )).pipe(Effect.tapError(() => discard(unfinished)))

/** A server's answer in a file, each byte of which was looked at. If that fails, there is none. */
const fetched = Effect.fnUntraced(function*(http: Address, path: string, source: string, file: string) {
  const bytes = yield* download(http, path, file, (bytes) => progress(`${grouped(Math.round(bytes / 2 ** 20))} MiB`)).pipe(
    Effect.tapError(() => discard(file)),
    Effect.catch(({ message }) => badInput(`no backup from ${source}: ${message}`))
  )
  progress(`${file}: verifying`)
  return { bytes, about: yield* Effect.tapError(checkBackup(file), () => discard(file)) }
})

export const backup = Command.make("backup", { cluster, from, data, without, json, file }, (flags) =>
  Effect.gen(function*() {
    const clusterFile = yield* readClusterFile(flags.cluster)
    const { addresses, sharing } = clusterFile
    const unfinished = `${flags.file}.new`
    if (sharing === undefined && flags.without.length > 0) return yield* badInput("--without needs a sharded cluster")
    if (flags.data.length + flags.without.length > 0 || flags.from.length > (sharing === undefined ? 1 : 0)) {
      const { about, sources } = yield* backupOfSurvivors({ ...flags, cluster: clusterFile, file: unfinished, fetched })
      const { size } = yield* Effect.promise(() => stat(unfinished))
      yield* nameIt(unfinished, flags.file)
      progress("")
      const lines = [`${flags.file}: ${grouped(size)} bytes, ${aboutText(about)}`, ...caveatsOf(about)]
      return yield* result(flags.json, { file: flags.file, bytes: size, sources, ...about }, lines.join("\n"))
    }
    if (sharing !== undefined) {
      const about = yield* backupOfGroups({ addresses, sharing, file: unfinished, fetched })
      const { size } = yield* Effect.promise(() => stat(unfinished))
      yield* nameIt(unfinished, flags.file)
      progress("")
      return yield* result(flags.json, { file: flags.file, bytes: size, ...about }, `${flags.file}: ${grouped(size)} bytes, ${aboutText(about)}`)
    }
    const { configuration, leader } = yield* findServers(addresses)
    const named = flags.from.map((id) =>
      meant(id, configuration === undefined ? [] : Members(configuration)).at(-1) ?? id)
    const source = named[0] ?? leader?.id
    if (source === undefined) {
      return yield* badInput("no server leads: name a survivor with --from, or a data directory with --data")
    }
    const http = placeIn(source, configuration, addresses)?.http
    if (http === undefined) return yield* badInput(`the http address of ${source} is unknown`)
    const { about, bytes } = yield* fetched(http, "/backup", source, unfinished)
    if (about.unconfirmed === true && flags.from.length === 0) {
      yield* discard(unfinished)
      return yield* badInput(`no server leads: no quorum confirms ${source}; use --from to back up one server's log`)
    }
    yield* nameIt(unfinished, flags.file)
    progress("")
    const text = `${flags.file}: ${grouped(bytes)} bytes, ${aboutText(about)}, from ${source}`
    const caveat = about.unconfirmed === true ? " (its whole log: no quorum has confirmed it)" : ""
    const lines = [text + caveat, ...caveatsOf(about)]
    yield* result(flags.json, { file: flags.file, bytes, server: source, ...about }, lines.join("\n"))
  })).pipe(Command.withDescription("Back up the cluster to a file, for lockstep restore; the cluster keeps serving"))
