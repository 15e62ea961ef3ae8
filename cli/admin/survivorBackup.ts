/** A backup without a quorum: from the logs of running survivors, and from the data directories of stopped servers. */
import * as Effect from "effect/Effect"
import * as Struct from "effect/Struct"
import * as fs from "node:fs"
import * as path from "node:path"
import { mapMachine } from "../../src/kv/Machine.ts"
import { epochField, framesOfGroups, framesOfState, storedPieces } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { takeLeaders } from "../../src/shell/backup/BackupCoordinator.ts"
import type { Taken } from "../../src/shell/backup/ConsistentCut.ts"
import { mostUpToDate, salvage } from "../../src/shell/backup/salvage.ts"
import type { LogEnd } from "../../src/shell/backup/salvage.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { machineText } from "../../src/shell/machineName.ts"
import { ownLog } from "../../src/shell/admin/BackupHttp.ts"
import { logsIn } from "../../src/shell/startup/StoppedData.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import { diskFailure } from "../../src/shell/storage/Disk.ts"
import { defaultGroup } from "../../src/shell/Transport.ts"
import type { GroupId as GroupName } from "../../src/shell/Transport.ts"
import type { Address } from "../../src/wire/Address.ts"
import { serverNameOf } from "../../src/wire/ServerAddresses.ts"
import { aboutOf, overHttp, write } from "./shardedBackup.ts"
import type { ShardedBackupOptions } from "./shardedBackup.ts"
import { undecodable } from "./decodeBackup.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { findPlaces, findShardedServers } from "./discovery.ts"
import { progress } from "../common/progress.ts"

export interface SurvivorsOptions extends Pick<ShardedBackupOptions, "fetched" | "file"> {
  readonly cluster: Pick<ClusterFile, "addresses" | "cluster" | "sharing">
  /** Running servers. */
  readonly from: ReadonlyArray<string>
  /** Data directories of stopped servers. */
  readonly data: ReadonlyArray<string>
  /** Reads a directory whose log has lost its end. */
  readonly allowShortened?: boolean
  /** Groups, or the controller, whose data the operator gives up if none is found. */
  readonly without: ReadonlyArray<GroupName>
}

export interface Recovered {
  readonly about: BackupMetadata
  /** The source of each state. */
  readonly sources: Readonly<Record<GroupName, string>>
}

/** A group's state, and where it was found. */
interface Candidate extends Taken, LogEnd {
  readonly group: GroupName
  readonly source: string
  readonly cluster: string
  readonly hashTags: boolean
  readonly isConfirmed: boolean
  /** The fields of a backup that describe a user's machine, whose state this command cannot decode. */
  readonly ofMachine?: Pick<BackupMetadata, "epoch" | "machine">
}

const nameOf = (group: GroupName): string =>
  group === defaultGroup ? "the cluster" : group === controllerName ? "the controller" : `group ${group}`

const candidateOf = (group: GroupName, source: string, file: string, about: BackupMetadata): Candidate => ({
  group,
  source,
  cluster: about.cluster,
  hashTags: about.hashTags === true,
  isConfirmed: about.unconfirmed !== true,
  index: about.index,
  term: about.term,
  // A backup that a quorum has confirmed has only the server's own term.
  lastTerm: about.lastTerm ?? about.term,
  pieces: storedPieces(file),
  ...about.machine === undefined ? {} : { ofMachine: Struct.pick(about, ["epoch", "machine"]) }
})

const fromDirectories = Effect.fnUntraced(
  function*({ allowShortened, cluster: { sharing }, data }: SurvivorsOptions, scratch: string) {
    const stopped: Array<Candidate> = []
    const doubts: Array<string> = []
    for (const source of data) {
      progress(`${source}: reading`)
      const found = yield* logsIn(source, sharing?.shards ?? 1, {
        scratch,
        allowShortened,
        option: "--allow-shortened"
      })
      stopped.push(...found.logs.map((log) => ({ ...log, source, isConfirmed: false })))
      doubts.push(...found.doubts)
    }
    return { doubts, stopped }
  }
)

/** The logs that the `--from` servers have of the groups that are not `skipped`. */
const fromServers = Effect.fnUntraced(function*(
  { cluster: { addresses, sharing }, fetched, from }: SurvivorsOptions,
  skipped: ReadonlyArray<GroupName>,
  scratch: string
) {
  const found: Array<Candidate> = []
  if (from.length === 0) return found
  const places = [...yield* findPlaces(addresses, sharing !== undefined), ...addresses]
  const statuses = (sharing === undefined ? [] : yield* findShardedServers(addresses)).filter((one) => "answer" in one)
  for (const source of from) {
    const http: Address | undefined = places.find(([id]) => serverNameOf(id) === serverNameOf(source))?.[1].http
    if (http === undefined) return yield* badInput(`the http address of ${source} is unknown`)
    const status = statuses.find(({ answer }) => serverNameOf(answer.id) === serverNameOf(source))?.answer
    const running = [...Object.keys(status?.groups ?? {}), ...status?.controller ? [controllerName] : []]
    const names = sharing === undefined ? [defaultGroup] : running
    if (names.length === 0) {
      return yield* badInput(`${source} is down, or runs no group: stop it, and use --data with its data directory`)
    }
    for (const group of names.filter((name) => !skipped.includes(name))) {
      const file = path.join(scratch, `survivor-${found.length}`)
      const route = group === defaultGroup ? "/backup" : `/backup/${ownLog}/${group}`
      const { about } = yield* fetched(http, route, source, file)
      found.push(candidateOf(group, source, file, about))
    }
  }
  return found
})

/** A consistent cut of the groups that have a leader. */
const fromLeaders = Effect.fnUntraced(function*(options: SurvivorsOptions, scratch: string) {
  const { cluster: { addresses }, fetched } = options
  const servers = overHttp({ addresses, fetched, file: path.join(scratch, "leader") })
  // Another cluster may run at the addresses of the lost one.
  const cut = yield* takeLeaders({ ...servers, leaders: Effect.orElseSucceed(servers.leaders, () => new Map()) })
  if (typeof cut === "string") return yield* badInput(`no backup: ${cut}`)
  return [...cut].map(([group, { about, file }]) => candidateOf(group, "its leader", file, about))
})

const whyForeign = ({ cluster, sharing }: SurvivorsOptions["cluster"], found: Candidate): string | undefined => {
  if (found.cluster !== cluster) return `cluster ${JSON.stringify(found.cluster)}, not of ${JSON.stringify(cluster)}`
  if ((found.group === defaultGroup) !== (sharing === undefined)) {
    return `${sharing === undefined ? "a sharded" : "an unsharded"} cluster, unlike the cluster file`
  }
  return found.hashTags === (sharing?.hashTags === true) ? undefined : "a cluster whose hashTags differ from the file's"
}

export const lossesOfOneLog =
  "acknowledged writes are lost if they never reached that server, and unacknowledged writes may be included"

const caveatOf = ({ group, source }: Candidate, all: ReadonlyArray<Candidate>): string => {
  const compared = all.filter((one) => one.group === group).length
  const choice = compared === 1 ? "" : ` (the most up-to-date of ${compared})`
  return `${nameOf(group)} has the whole log of ${source}${choice}, which no quorum has confirmed: ${lossesOfOneLog}`
}

const decoded = <A>(decode: () => A): Effect.Effect<A, Ending> =>
  Effect.try({ try: decode, catch: (cause) => badInput(`no backup: ${undecodable(cause)}`) })

const writeUnsharded = Effect.fnUntraced(function*(file: string, found: Candidate, caveats: ReadonlyArray<string>) {
  const about: BackupMetadata = {
    cluster: found.cluster,
    index: found.index,
    term: found.term,
    date: new Date().toISOString(),
    ...found.ofMachine ?? epochField(yield* decoded(() => mapMachine.fromPieces([...found.pieces()]))),
    ...caveats.length === 0 ? {} : { unconfirmed: true, caveats }
  }
  yield* write(file, framesOfState(found.pieces, about))
  return about
})

const writeSharded = Effect.fnUntraced(function*(
  { cluster: { cluster }, file, without }: SurvivorsOptions,
  sharing: Sharding,
  chosen: ReadonlyMap<GroupName, Candidate>,
  ofLogs: ReadonlyArray<string>
) {
  const { absent, cut, emptyShards, shards } = yield* decoded(() => salvage(chosen, sharing.shards))
  if (shards !== sharing.shards) {
    return yield* badInput(`no backup: the data has ${shards} shards, unlike the cluster file`)
  }
  const needed = absent.find((group) => !without.includes(group))
  if (needed !== undefined) {
    return yield* badInput(
      `no backup: ${nameOf(needed)} has no leader. Name a survivor with --from or a data `
        + `directory with --data, or give up its data with --without ${needed}`
    )
  }
  const caveats = [
    ...ofLogs,
    ...absent.map((group) =>
      group === controllerName
        ? "the controller is missing: the backup has the latest configuration that a group knows"
        : `group ${group} is missing: its shards have lost all writes since they arrived there`
    ),
    ...emptyShards.length === 0 ? [] : [`no copy was found of these shards, which are empty: ${emptyShards.join(", ")}`]
  ]
  if (caveats.length > 0) caveats.push("a cross-shard transaction that has lost a write may be restored in part")
  const about: BackupMetadata = {
    ...aboutOf(cut, { ...sharing, cluster, date: new Date().toISOString() }),
    ...caveats.length === 0 ? {} : { unconfirmed: true, caveats }
  }
  yield* write(file, framesOfGroups(cut, about))
  return about
})

/** A directory goes before a leader, which may lead a cluster that has started anew; a leader goes before `--from`. */
export const backupOfSurvivors = Effect.fnUntraced(function*(options: SurvivorsOptions) {
  const { cluster, file } = options
  const { sharing } = cluster
  const scratch = yield* Effect.acquireRelease(
    Effect.try({ try: () => fs.mkdtempSync(`${file}-`), catch: (cause) => diskFailure(file, "write", cause) }),
    (made) => Effect.sync(() => fs.rmSync(made, { recursive: true, force: true }))
  )
  const { doubts, stopped } = yield* fromDirectories(options, scratch)
  const leaders = sharing === undefined ? [] : yield* fromLeaders(options, scratch)
  const isStopped = ({ group }: Candidate): boolean => stopped.some((one) => one.group === group)
  const confirmed = leaders.filter((one) => !isStopped(one))
  const all = [...stopped, ...confirmed, ...yield* fromServers(options, confirmed.map(({ group }) => group), scratch)]
  if (all.length === 0) return yield* badInput("no backup: no group has a leader. Use --from or --data")
  for (const one of all) {
    const reason = whyForeign(cluster, one)
    if (reason !== undefined) return yield* badInput(`no backup: ${one.source} has data of ${reason}`)
  }
  const machines = new Set(all.map(({ ofMachine }) => machineText(ofMachine?.machine)))
  if (machines.size > 1) return yield* badInput(`no backup: the sources have data of ${[...machines].join(" and ")}`)
  const byGroup = Map.groupBy(all, ({ group }) => group)
  const chosen = new Map([...byGroup].map(([group, logs]) => [group, mostUpToDate(logs)]))
  const caveats = [
    ...[...chosen.values()].filter(({ isConfirmed }) => !isConfirmed).map((one) => caveatOf(one, all)),
    ...doubts,
    ...leaders.filter(isStopped).map(({ group }) =>
      `${nameOf(group)} has a leader, whose later writes the backup lacks: to use it, give --data DIR/groups/NAME `
      + "for the other groups only"
    )
  ]
  const about = sharing === undefined
    ? yield* writeUnsharded(file, chosen.get(defaultGroup)!, caveats)
    : yield* writeSharded(options, sharing, chosen, caveats)
  const sources = Object.fromEntries([...chosen].map(([group, { source }]) => [group, source]))
  return { about, sources } satisfies Recovered
}, Effect.scoped)
