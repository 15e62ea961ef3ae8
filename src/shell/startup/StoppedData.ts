/** The logs in the data directory of a stopped server, as states for a backup. Reading changes nothing there. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as fs from "node:fs"
import * as path from "node:path"
import { mapMachine } from "../../kv/Machine.ts"
import type { Machine } from "../../raft/Machine.ts"
import type { ServerId } from "../../raft/Server.ts"
import { groupMachine } from "../../shards/Machine.ts"
import { piecesOf } from "../backup/BackupFile.ts"
import type { Taken } from "../backup/ConsistentCut.ts"
import type { LogEnd } from "../backup/salvage.ts"
import { readIdentity } from "../identity/IdentityFile.ts"
import type { Found } from "../identity/IdentityFile.ts"
import type { Known } from "../identity/DiskIdentity.ts"
import { placeOf } from "../identity/IdentityStore.ts"
import { examine } from "../identity/RecordedEnd.ts"
import { quorumLossHint } from "../identity/Verdict.ts"
import { fileNameIn } from "../storage/Files.ts"
import { machineText, namesIn } from "../machineName.ts"
import { kept } from "../replica/survivorState.ts"
import type { KeptState } from "../replica/survivorState.ts"
import { controllerName } from "../GroupMembership.ts"
import { StorageError } from "../Storage.ts"
import type { Durable } from "../Storage.ts"
import { claimToRead } from "../storage/Claim.ts"
import { realDisk } from "../storage/Disk.ts"
import { readStopped } from "../storage/readStopped.ts"
import { defaultGroup, isGroupId } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { folderOf } from "./DataDirectory.ts"

export interface StoppedLog extends Taken, LogEnd {
  readonly cluster: string
  readonly id: ServerId
  readonly group: GroupId
  readonly hashTags: boolean
}

export interface StoppedData {
  readonly logs: ReadonlyArray<StoppedLog>
  /** A sentence for each directory that may lack acknowledged writes. */
  readonly doubts: ReadonlyArray<string>
}

export interface ReadOptions {
  /** The directory for temporary files. */
  readonly scratch: string
  /** Reads a log that has lost its end, which is otherwise refused. */
  readonly allowShortened?: boolean | undefined
  /** How the caller's user sets `allowShortened`, for the refusal. */
  readonly option: string
}

const identityIn = (directory: string): Effect.Effect<Found | undefined, StorageError, Scope.Scope> =>
  Effect.flatMap(realDisk(directory), (disk) => readIdentity(disk, fileNameIn(directory)))

/** The log of a directory, for a backup. Fails with `corrupt` if the log has lost its end. */
export const readJudged = Effect.fnUntraced(function*(
  directory: string,
  { allowShortened = false, option, scratch }: ReadOptions,
  known?: Known
): Effect.fn.Return<
  { readonly found: Durable | undefined; readonly doubts: ReadonlyArray<string> },
  StorageError,
  Scope.Scope
> {
  const found = yield* readStopped(directory, scratch)
  const { doubt, verdict } = examine((yield* identityIn(directory))?.folder, { end: found?.sequence ?? 0, known })
  if (verdict === "shortened" && !allowShortened) {
    const reason = `${doubt}. Another server may have the missing writes. ${quorumLossHint}. `
      + `If no better log exists, use ${option}`
    return yield* new StorageError({ kind: "corrupt", file: directory, reason })
  }
  return { found, doubts: doubt === undefined ? [] : [`${directory}: ${doubt}`] }
}, Effect.scoped)

/** The state after the snapshot and all entries. Throws if the machine cannot decode them. */
export const replayed = <State, Request, Reply>(
  machine: Machine<State, Request, Reply>,
  found: Durable
): KeptState<State> => {
  const data = found.snapshot?.data ?? []
  return kept(machine, found, {
    state: data.length === 0 ? machine.init : machine.fromPieces(data),
    index: found.log.lastIncludedIndex,
    term: found.currentTerm,
    leader: null
  })
}

export const afterWholeLog = <State, Request, Reply>(
  machine: Machine<State, Request, Reply>,
  found: Durable
): Taken & LogEnd => {
  const { index, lastTerm, state, term } = replayed(machine, found)
  return { index, lastTerm, term, pieces: piecesOf(machine, state) }
}

/** The result has no log if the directory has none, or an empty one. */
const logIn = Effect.fnUntraced(function*(
  directory: string,
  shards: number,
  options: ReadOptions,
  known: Known | undefined
): Effect.fn.Return<StoppedData, StorageError, Scope.Scope> {
  const identity = yield* identityIn(directory)
  const { cluster, group = defaultGroup, hashTags = false, id } = identity?.owner ?? {}
  if (cluster === undefined || id === undefined) return { logs: [], doubts: [] }
  const { machine } = namesIn(cluster)
  if (machine !== undefined) {
    const reason = `the directory holds the data of ${machineText(machine)}, whose log only its own program can apply: `
      + "call backUp from lockstep/replica, or start the server and use --from"
    return yield* new StorageError({ kind: "foreign", file: directory, reason })
  }
  const { doubts, found } = yield* readJudged(directory, options, known)
  if (found === undefined) return { logs: [], doubts }
  const taken = yield* Effect.try({
    try: () =>
      group === defaultGroup || group === controllerName
        ? afterWholeLog(mapMachine, found)
        : afterWholeLog(groupMachine(Number(group), shards), found),
    catch: (cause) =>
      new StorageError({
        kind: "corrupt",
        file: directory,
        reason: `a state cannot be decoded: ${(cause as Error).message}`
      })
  })
  return { logs: taken.index === 0 ? [] : [{ ...taken, cluster, id, group, hashTags }], doubts }
})

/**
 * `directory`: a server's, or that of one of its groups. Fails with `locked` while the server runs, and with
 * `foreign` if the directory has no data.
 */
export const logsIn = Effect.fnUntraced(function*(directory: string, shards: number, options: ReadOptions) {
  yield* claimToRead(directory)
  const all = path.join(directory, "groups")
  const groups = fs.existsSync(all) ? fs.readdirSync(all).filter(isGroupId) : []
  const book = (yield* identityIn(directory))?.folder?.book
  const found = yield* Effect.forEach(
    [defaultGroup, ...groups],
    (g) => logIn(folderOf(directory, g), shards, options, book?.[placeOf(g)])
  )
  const data: StoppedData = { logs: found.flatMap(({ logs }) => logs), doubts: found.flatMap(({ doubts }) => doubts) }
  if (data.logs.length > 0) return data
  return yield* new StorageError({ kind: "foreign", file: directory, reason: "the directory has no server data" })
}, Effect.scoped)
