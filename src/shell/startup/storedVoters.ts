/**
 * The voters with which a log starts. A majority of another list could lack committed entries, so the cluster file's
 * list counts only for a log that has none of its own.
 */
import * as Effect from "effect/Effect"
import { configurationIndex, figure2, InForce, InitServer, lastIndex, termAt, Voters } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { readIdentity } from "../identity/IdentityFile.ts"
import type { Participants } from "../identity/IdentityService.ts"
import { InitialVoters, NoOrigin, OriginAtStart } from "../identity/LogOrigin.ts"
import type { Origin } from "../identity/LogOrigin.ts"
import { hasConfiguration } from "../replica/OriginKeeper.ts"
import { Storage } from "../Storage.ts"
import type { Durable, StorageError } from "../Storage.ts"
import type { Directory } from "../storage/Files.ts"
import type { ConfigurationAt } from "../transport/Peers.ts"

/** What a log's directory says of its voters. */
export interface StoredVoters {
  readonly directory: string
  /** The record in the file `identity`. */
  readonly recorded: Origin
  /** The voters under which the log began; empty if the directory does not say. */
  readonly began: Origin
  /** The configuration in force; `undefined` before the first membership change. */
  readonly changed: ConfigurationAt | undefined
}

const latestConfiguration = ({ log, snapshot }: Durable): ConfigurationAt => {
  const index = configurationIndex(log, lastIndex(log))
  const blank = InitServer("", [], figure2)
  const configuration = InForce({ ...blank, log, snapshot: snapshot ?? blank.snapshot })
  return { configuration, point: { index, term: termAt(log, index) } }
}

export const readVoters = Effect.fnUntraced(function*(
  { disk, fileName }: Directory
): Effect.fn.Return<StoredVoters, StorageError, Storage> {
  const found = yield* Storage.use(({ load }) => load)
  const { beganAlone, id, origin: recorded = NoOrigin } = (yield* readIdentity(disk, fileName))?.owner ?? {}
  const { configuration, members } = found?.snapshot ?? {}
  // Versions up to 0.9.2 have no record, but may have left the list in another form.
  const unrecorded = beganAlone === true ? [serverNameOf(id!)] : configuration === undefined ? members : undefined
  return {
    directory: disk.folder,
    recorded,
    began: OriginAtStart(
      InitialVoters(recorded, unrecorded ?? NoOrigin),
      found === undefined || lastIndex(found.log) === 0
    ),
    changed: found !== undefined && hasConfiguration(found) ? latestConfiguration(found) : undefined
  }
})

/** The voters until the log has a configuration. Logs a warning if they are in force, and the file lists others. */
export const initialVoters = Effect.fnUntraced(function*(
  { began, changed, directory }: StoredVoters,
  listed: ReadonlyArray<ServerId>
): Effect.fn.Return<ReadonlyArray<ServerId>> {
  const voters = InitialVoters(began, listed)
  if (changed === undefined && voters.join() !== listed.join()) {
    yield* Effect.logWarning(
      `the cluster file lists ${listed.join(", ")}, but the log in ${directory} began with ${voters.join(", ")}, `
        + "and keeps those voters. An edit of the file adds and removes nobody: use lockstep admin add or remove. "
        + "See docs/run/members.md#after-an-edit-of-the-list"
    )
  }
  return voters
})

/**
 * The voters that must confirm a directory before it is admitted, such as one that has moved. Those are the voters in
 * its log. A log without another voter may be an old copy from before the cluster grew, which only the file's servers
 * can tell.
 */
export const confirmers = (
  { began, changed }: StoredVoters,
  listed: ReadonlyArray<ServerId>,
  id: ServerId
): Participants["voters"] => {
  const voters = changed === undefined ? began : Voters(changed.configuration)
  return voters.some((j) => j !== id) ? changed?.configuration.voters ?? [began] : [listed]
}
