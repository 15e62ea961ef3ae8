/** `lockstep admin backup`: writes the whole state of a running cluster to one file. */
import * as Effect from "effect/Effect"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { Members } from "../../src/raft/Server.ts"
import { grouped } from "../../check/tools/pages/text.ts"
import { checkBackup } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { machineText } from "../../src/shell/machineName.ts"
import { meant } from "../../src/shell/admin/MembershipPlan.ts"
import type { StorageError } from "../../src/shell/Storage.ts"
import type { Address } from "../../src/wire/Address.ts"
import { backupOfGroups } from "./shardedBackup.ts"
import { backupOfSurvivors, lossesOfOneLog } from "./survivorBackup.ts"
import type { SurvivorsOptions } from "./survivorBackup.ts"
import { clusterFlag } from "../common/clusterFlag.ts"
import { download } from "./download.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { findServers, placeIn, placeOfReply } from "./discovery.ts"
import { unreachableLeaderIn } from "./status.ts"
import { progress } from "../common/progress.ts"
import { json, result } from "../common/results.ts"
import { saveBackup } from "./saveBackup.ts"

const cluster = clusterFlag("cluster file with the servers' HTTP addresses")
const from = Flag.String("from").pipe(
  Flag.withDescription("back up this running server's log, without a quorum; repeatable (default: the leader)"),
  Flag.atLeast(0)
)
const data = Flag.String("data").pipe(
  Flag.withDescription("back up this data directory of a stopped server, without changing it; repeatable"),
  Flag.atLeast(0)
)
const allowShortened = Flag.Boolean("allow-shortened").pipe(
  Flag.withDescription(
    "accept a --data directory whose log is truncated (has lost its end); acknowledged writes may be missing"
  ),
  Flag.withDefault(false)
)
const without = Flag.String("without").pipe(
  Flag.withDescription("group (a number, or controller) whose data to give up if no copy is found; repeatable"),
  Flag.atLeast(0)
)
const file = Argument.String("file").pipe(
  Argument.withDescription("backup file to write; an earlier backup is replaced only once the new one was read back")
)

/** A description of how much of the cluster's history the backup covers. */
const aboutText = ({ groups, index }: BackupMetadata): string =>
  `up to index ${
    groups === undefined
      ? grouped(index)
      : Object.entries(groups).map(([name, { index }]) => `${grouped(index)} (${name})`).join(", ")
  }`

/** The cluster, machine, index and date of a backup. */
export const originText = (about: BackupMetadata): string =>
  `cluster ${JSON.stringify(about.cluster)}${about.machine === undefined ? "" : ` of ${machineText(about.machine)}`} ${
    aboutText(about)
  }, of ${about.date}`

/** What the backup may lack, a line each. */
export const caveatsOf = ({ caveats, unconfirmed }: BackupMetadata): ReadonlyArray<string> =>
  (caveats ?? (unconfirmed === true ? [`the backup has one server's log: ${lossesOfOneLog}`] : []))
    .map((caveat) => `warning: ${caveat}`)

/** Downloads a server's response into a file, and verifies the file's checksums. */
const fetched = Effect.fnUntraced(function*(http: Address, path: string, source: string, file: string) {
  yield* download(http, path, file, (bytes) => progress(`${grouped(Math.round(bytes / 2 ** 20))} MiB`)).pipe(
    Effect.catch(({ message }) => badInput(`no backup from ${source}: ${message}`))
  )
  return { about: yield* checkBackup(file) }
})

interface Written {
  readonly about: BackupMetadata
  /** The server that sent the whole backup. */
  readonly server?: string
  /** Of a backup without a quorum: the source of each state. */
  readonly sources?: Readonly<Record<string, string>>
}

/** The backup of an unsharded cluster, from the server `from`, or else from the leader. */
const backupOfServer = Effect.fnUntraced(function*({ addresses }: ClusterFile, from: string | undefined, file: string) {
  const { configuration, leader, servers } = yield* findServers(addresses)
  const members = configuration === undefined ? [] : Members(configuration)
  const server = from === undefined ? leader?.id : meant(from, members).at(-1) ?? from
  if (server === undefined) {
    const trouble = unreachableLeaderIn(servers)
    return yield* badInput(
      trouble === undefined
        ? "no server leads: name a survivor with --from, or a data directory with --data"
        : `no backup: ${trouble}`
    )
  }
  const http = (placeOfReply(server, servers) ?? placeIn(server, configuration, addresses))?.http
  if (http === undefined) return yield* badInput(`the http address of ${server} is unknown`)
  const { about } = yield* fetched(http, "/backup", server, file)
  if (about.unconfirmed === true && from === undefined) {
    return yield* badInput(`no server leads: no quorum confirms ${server}; use --from to back up one server's log`)
  }
  return { about, server }
})

const writeBackup = (
  cluster: ClusterFile,
  flags: Pick<SurvivorsOptions, "allowShortened" | "data" | "from" | "without">,
  file: string
): Effect.Effect<Written, Ending | StorageError> => {
  const { addresses, sharing } = cluster
  if (flags.data.length + flags.without.length > 0 || flags.from.length > (sharing === undefined ? 1 : 0)) {
    return backupOfSurvivors({ ...flags, cluster, file, fetched })
  }
  return sharing === undefined
    ? backupOfServer(cluster, flags.from[0], file)
    : Effect.map(backupOfGroups({ addresses, file, fetched }), (about) => ({ about }))
}

export const backup = Command.make(
  "backup",
  { cluster, from, data, allowShortened, without, json, file },
  (flags) =>
    Effect.gen(function*() {
      const clusterFile = yield* readClusterFile(flags.cluster)
      if (clusterFile.sharing === undefined && flags.without.length > 0) {
        return yield* badInput("--without needs a sharded cluster")
      }
      const { saved, written } = yield* saveBackup(flags.file, (draft) => writeBackup(clusterFile, flags, draft))
      const { about, ...origin } = written
      const unconfirmed = about.unconfirmed === true ? " (its whole log: no quorum has confirmed it)" : ""
      const source = origin.server === undefined ? "" : `, from ${origin.server}${unconfirmed}`
      const lines = [
        `${flags.file}: ${grouped(saved.bytes)} bytes, ${aboutText(about)}${source}`,
        ...saved.replaced ? [`note: the backup has replaced an earlier file ${flags.file}`] : [],
        ...caveatsOf(about)
      ]
      yield* result(flags.json, { file: flags.file, ...saved, ...origin, ...about }, lines.join("\n"))
    })
).pipe(Command.withDescription("Back up the cluster to a file, for lockstep restore; the cluster keeps serving"))
