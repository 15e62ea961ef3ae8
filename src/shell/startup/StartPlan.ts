/**
 * The plan of a start: all that follows from the cluster file and from the logs in the data directory. An unsharded
 * server has one log. A log's founders are its voters until its first membership change. A majority of another list
 * could lack committed entries, so the file's list counts only for a log that has none of its own.
 */
import * as Result from "effect/Result"
import { Members, Voters } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import { agreementOf, shardedAgreementOf } from "../ClusterSettings.ts"
import type { Agreement } from "../ClusterSettings.ts"
import { controllerName } from "../GroupMembership.ts"
import type { Participants } from "../identity/IdentityService.ts"
import { InitialVoters, NoOrigin } from "../identity/LogOrigin.ts"
import type { Origin } from "../identity/LogOrigin.ts"
import { StorageError } from "../Storage.ts"
import { defaultGroup } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import type { ConfigurationAt } from "../transport/Peers.ts"

type Ids = ReadonlyArray<ServerId>

export interface StartOptions {
  readonly file: Pick<ClusterFile, "configuration" | "sharing">
  /** One of the file's servers, or a later disk of one. */
  readonly id: ServerId
  /** The server is no founder, and waits until a leader adds it. */
  readonly joins?: boolean
}

/** What the directory of one log holds. */
export interface StoredLog {
  readonly directory: string
  /** Whether the server has saved anything, if only a vote. */
  readonly hasData: boolean
  readonly hasEntries: boolean
  /** The founders; empty if the directory does not say. */
  readonly origin: Origin
  /** The configuration in force; absent before the first membership change. */
  readonly changed?: ConfigurationAt | undefined
  /** The number of shards; absent unless the log has a shard configuration. */
  readonly shards?: number | undefined
}

/** A log that keeps other founders than the file lists. */
export interface IgnoredEdit {
  readonly group: GroupId
  readonly directory: string
  readonly listed: Ids
  readonly founders: Ids
}

export interface StartPlan {
  /** The founders of each log that the server starts without being added. */
  readonly founders: ReadonlyMap<GroupId, Ids>
  /** The configuration of each log that has had a membership change, unless the server has left that group. */
  readonly changed: ReadonlyMap<GroupId, ConfigurationAt>
  /** The voters that must confirm a disk that is not admitted, such as one that has moved. */
  readonly confirmers: Participants
  /** The fields that peers compare with their own. */
  readonly agreement: Agreement
  readonly ignoredEdits: ReadonlyArray<IgnoredEdit>
}

type StoredLogs = ReadonlyMap<GroupId, StoredLog>

const absentLog: StoredLog = { directory: "", hasData: false, hasEntries: false, origin: NoOrigin }

/** The servers that the file lists for each log. */
const listsIn = ({ configuration, sharing }: StartOptions["file"]): ReadonlyMap<GroupId, Ids> =>
  new Map(
    sharing === undefined
      ? [[defaultGroup, configuration.servers]]
      : [...[...sharing.groups].map(([g, ids]) => [String(g), ids] as const), [controllerName, sharing.controller]]
  )

/**
 * The number of shards decides where each key is stored. The refusal advises neither number: versions up to 0.9.2 may
 * have stored keys under both.
 */
const refuseOtherShards = ({ sharing }: StartOptions["file"], logs: StoredLogs): StorageError | undefined => {
  const other = logs.values().find(({ shards }) => shards !== undefined && shards !== sharing?.shards)
  if (other === undefined) return undefined
  const reason = `the directory holds the data of a cluster with "shards": ${other.shards}, but the cluster file has `
    + `${sharing?.shards}. The number is fixed by the first join: see docs/run/members.md#another-number-of-shards`
  return new StorageError({ kind: "foreign", file: other.directory, reason })
}

/**
 * Whether the server belongs to the controller by its log, although the file may omit it. A new controller would
 * otherwise begin an empty store. A log without a shard configuration holds nothing, so the file decides then. The same
 * goes for the log of a group, whose number may have been reused.
 */
const keepsController = (id: ServerId, { changed, origin, shards }: StoredLog): boolean =>
  changed === undefined && origin.includes(id) && shards !== undefined

/**
 * The list for an empty log of the controller. By default the controller has the list of the lowest group, so updating
 * that list after `admin add` also lengthens the controller's. That group's log still knows with whom both began.
 */
const listOfNewController = ({ sharing }: StartOptions["file"], listed: Ids, logs: StoredLogs): Ids =>
  sharing?.controllerDefaultsTo === undefined
    ? listed
    : InitialVoters(logs.get(String(sharing.controllerDefaultsTo))?.origin ?? NoOrigin, listed)

/**
 * The voters that must confirm a log's directory: those in the log. A log without another voter may be an old copy from
 * before the cluster grew, which only the file's servers can tell. An empty server that joins knows no voters yet.
 */
const confirmersOf = (
  id: ServerId,
  { changed, origin }: StoredLog,
  listed: Ids,
  isFounder: boolean
): Participants["voters"] => {
  const voters = changed === undefined ? origin : Voters(changed.configuration)
  if (voters.length === 0 && !isFounder) return []
  return voters.some((j) => j !== id) ? changed?.configuration.voters ?? [origin] : [listed]
}

/** The part of the plan that concerns one log. */
interface LogPlan {
  readonly group: GroupId
  readonly founders: Ids | undefined
  readonly changed: ConfigurationAt | undefined
  readonly confirmers: Participants["voters"]
  readonly ignoredEdit: IgnoredEdit | undefined
}

const planLog = ({ file, id, joins }: StartOptions, logs: StoredLogs, group: GroupId, inFile: Ids): LogPlan => {
  const log = logs.get(group) ?? absentLog
  const isController = group === controllerName
  const isFounder = joins !== true && (inFile.includes(id) || (isController && keepsController(id, log)))
  const listed = isController && !log.hasEntries ? listOfNewController(file, inFile, logs) : inFile
  const founders = InitialVoters(log.origin, listed)
  const isEdited = isFounder && log.changed === undefined && founders.join() !== listed.join()
  // The directory of a group that the server has left may list servers that no longer exist.
  const isMember = group === defaultGroup
    || (inFile.includes(serverNameOf(id)) && log.changed !== undefined
      && Members(log.changed.configuration).includes(id))
  return {
    group,
    founders: isFounder ? founders : undefined,
    changed: isMember ? log.changed : undefined,
    confirmers: isFounder || isMember ? confirmersOf(id, log, inFile, isFounder) : [],
    ignoredEdit: isEdited ? { group, directory: log.directory, listed, founders } : undefined
  }
}

/** `logs` has each log that has a directory. */
export const planStart = (options: StartOptions, logs: StoredLogs): Result.Result<StartPlan, StorageError> => {
  const { configuration, sharing } = options.file
  const refusal = refuseOtherShards(options.file, logs)
  if (refusal !== undefined) return Result.fail(refusal)
  const plans = [...listsIn(options.file)].map(([group, inFile]) => planLog(options, logs, group, inFile))
  const founders = new Map(plans.flatMap(({ founders, group }) => founders === undefined ? [] : [[group, founders]]))
  const changed = new Map(plans.flatMap(({ changed, group }) => changed === undefined ? [] : [[group, changed]]))
  return Result.succeed({
    founders,
    changed,
    confirmers: { voters: plans.flatMap(({ confirmers }) => confirmers), changed: changed.size > 0 },
    // The list of a server that joins only tells it from a sharded one: a leader that adds it compares no list any more.
    agreement: sharing === undefined
      ? agreementOf({ ...configuration, servers: founders.get(defaultGroup) ?? configuration.servers })
      : shardedAgreementOf(configuration, sharing, options.id, founders),
    ignoredEdits: plans.flatMap(({ ignoredEdit }) => ignoredEdit ?? [])
  })
}
