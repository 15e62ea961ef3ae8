/** The logs in the data directory of a stopped server, as states for a backup. Reading changes nothing there. */
import * as Effect from "effect/Effect"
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

/** `undefined`: the directory has no log, or an empty one. */
const logIn = Effect.fnUntraced(function*(directory: string, shards: number, scratch: string) {
  const identity = yield* readIdentity(yield* realDisk(directory), fileNameIn(directory))
  const { cluster, group = defaultGroup, hashTags = false, id } = identity?.owner ?? {}
  if (cluster === undefined || id === undefined) return undefined
  const { machine } = namesIn(cluster)
  if (machine !== undefined) {
    const reason = `the directory holds the data of ${machineText(machine)}, whose log only its own program can apply: `
      + "call backUp from lockstep/replica, or start the server and use --from"
    return yield* new StorageError({ kind: "foreign", file: directory, reason })
  }
  const found = yield* readStopped(directory, scratch)
  if (found === undefined) return undefined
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
  return taken.index === 0 ? undefined : { ...taken, cluster, id, group, hashTags } satisfies StoppedLog
})

/**
 * `directory`: a server's, or that of one of its groups. Temporary files go into `scratch`. Fails with `locked` while
 * the server runs, and with `foreign` if the directory has no data.
 */
export const logsIn = Effect.fnUntraced(function*(directory: string, shards: number, scratch: string) {
  yield* claimToRead(directory)
  const all = path.join(directory, "groups")
  const groups = fs.existsSync(all) ? fs.readdirSync(all).filter(isGroupId) : []
  const found = yield* Effect.forEach([defaultGroup, ...groups], (g) => logIn(folderOf(directory, g), shards, scratch))
  const logs: ReadonlyArray<StoppedLog> = found.filter((log) => log !== undefined)
  if (logs.length > 0) return logs
  return yield* new StorageError({ kind: "foreign", file: directory, reason: "the directory has no server data" })
}, Effect.scoped)
