/** `lockstep admin backup`: all that a running cluster has, in one file. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { rm, stat } from "node:fs/promises"
import * as path from "node:path"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { Members } from "../../raft/Server.ts"
import { grouped } from "../../pages/text.ts"
import { checkBackup } from "../../shell/backup/BackupFile.ts"
import type { About } from "../../shell/backup/BackupFile.ts"
import { readClusterFile } from "../../shell/ClusterFile.ts"
import { meant } from "../../shell/operating/Plan.ts"
import { realDisk } from "../../shell/storage/Disk.ts"
import type { Address } from "../../wire/Address.ts"
import { backupOfGroups } from "./backupOfGroups.ts"
import { download } from "./download.ts"
import { badInput } from "./Ending.ts"
import { findServers, placeIn } from "./finding.ts"
import { progress } from "./progress.ts"
import { json, result } from "./results.ts"

const cluster = Flag.String("cluster").pipe(Flag.withDescription("the cluster file, of whose servers it asks the http addresses"))
const from = Flag.String("from").pipe(Flag.withDescription("the server that makes it; without a quorum, the backup has that server's whole log (default: the leader)"), Flag.optional)
const file = Argument.String("file").pipe(Argument.withDescription("what is there by this name is replaced once the backup is whole"))

/** How far it goes. */
export const aboutText = ({ groups, index }: About): string =>
  `up to index ${groups === undefined ? grouped(index) : Object.entries(groups).map(([name, { index }]) => `${grouped(index)} (${name})`).join(", ")}`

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
  progress(`${file}: looks at every byte`)
  return { bytes, about: yield* Effect.tapError(checkBackup(file), () => discard(file)) }
})

export const backup = Command.make("backup", { cluster, from, json, file }, (flags) =>
  Effect.gen(function*() {
    const { addresses, sharing } = yield* readClusterFile(flags.cluster)
    const unfinished = `${flags.file}.new`
    if (sharing !== undefined) {
      if (Option.isSome(flags.from)) return yield* badInput("--from makes no sense where groups share the keys out: each has a leader of its own")
      const about = yield* backupOfGroups({ addresses, sharing, file: unfinished, fetched })
      const { size } = yield* Effect.promise(() => stat(unfinished))
      yield* nameIt(unfinished, flags.file)
      progress("")
      return yield* result(flags.json, { file: flags.file, bytes: size, ...about }, `${flags.file}: ${grouped(size)} bytes, ${aboutText(about)}`)
    }
    const { configuration, leader } = yield* findServers(addresses)
    const named = Option.map(flags.from, (id) => meant(id, configuration === undefined ? [] : Members(configuration)).at(-1) ?? id)
    const source = Option.getOrElse(named, () => leader?.id)
    if (source === undefined) return yield* badInput("no server leads: say with --from which one is to make the backup")
    const http = placeIn(source, configuration, addresses)?.http
    if (http === undefined) return yield* badInput(`nobody knows the http address of ${source}`)
    const { about, bytes } = yield* fetched(http, "/backup", source, unfinished)
    if (about.unconfirmed === true && Option.isNone(flags.from)) {
      yield* discard(unfinished)
      return yield* badInput(`no server leads: no quorum confirms ${source}; use --from to back up one server's log`)
    }
    yield* nameIt(unfinished, flags.file)
    progress("")
    const text = `${flags.file}: ${grouped(bytes)} bytes, ${aboutText(about)}, from ${source}`
    const caveat = about.unconfirmed === true ? " (its whole log: no quorum has confirmed it)" : ""
    yield* result(flags.json, { file: flags.file, bytes, server: source, ...about }, text + caveat)
  })).pipe(Command.withDescription("Writes all that the cluster has into a file, for lockstep restore; the cluster serves meanwhile"))
