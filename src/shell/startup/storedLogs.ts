/** Reads what the plan of a start (`StartPlan.ts`) needs to know of each log, and reports that plan's findings. */
import * as Effect from "effect/Effect"
import { configurationIndex, figure2, InForce, InitServer, lastIndex, termAt } from "../../raft/Server.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { readIdentity } from "../identity/IdentityFile.ts"
import { InitialVoters, NoOrigin, OriginAtStart } from "../identity/LogOrigin.ts"
import type { Origin } from "../identity/LogOrigin.ts"
import { hasConfiguration } from "../membershipChange.ts"
import { Storage } from "../Storage.ts"
import type { Durable, StorageError } from "../Storage.ts"
import type { Directory } from "../storage/Files.ts"
import { defaultGroup } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import type { ConfigurationAt } from "../transport/Peers.ts"
import { planStart } from "./StartPlan.ts"
import type { StartOptions, StartPlan, StoredLog } from "./StartPlan.ts"

const latestConfiguration = ({ log, snapshot }: Durable): ConfigurationAt => {
  const index = configurationIndex(log, lastIndex(log))
  const blank = InitServer("", [], figure2)
  const configuration = InForce({ ...blank, log, snapshot: snapshot ?? blank.snapshot })
  return { configuration, point: { index, term: termAt(log, index) } }
}

/** `recorded` is the origin in the file `identity`. `shardsIn` finds the number of shards in a sharded server's log. */
export const readLog = Effect.fnUntraced(function*(
  { disk, fileName }: Directory,
  shardsIn?: (found: Durable) => number | undefined
): Effect.fn.Return<StoredLog & { readonly recorded: Origin }, StorageError, Storage> {
  const found = yield* Storage.use(({ load }) => load)
  const { beganAlone, id, origin: recorded = NoOrigin } = (yield* readIdentity(disk, fileName))?.owner ?? {}
  const { configuration, members } = found?.snapshot ?? {}
  // Versions up to 0.9.2 have no record, but may have left the list in another form.
  const unrecorded = beganAlone === true ? [serverNameOf(id!)] : configuration === undefined ? members : undefined
  const hasEntries = found !== undefined && lastIndex(found.log) > 0
  return {
    directory: disk.folder,
    hasData: found !== undefined,
    hasEntries,
    recorded,
    origin: OriginAtStart(InitialVoters(recorded, unrecorded ?? NoOrigin), !hasEntries),
    changed: found !== undefined && hasConfiguration(found) ? latestConfiguration(found) : undefined,
    shards: found && shardsIn?.(found)
  }
})

/** The plan for these logs. Fails with its refusal, and logs a warning for each edit of the file that it ignores. */
export const planOrRefuse = Effect.fnUntraced(function*(
  options: StartOptions,
  logs: ReadonlyMap<GroupId, StoredLog>
): Effect.fn.Return<StartPlan, StorageError> {
  const plan = yield* Effect.fromResult(planStart(options, logs))
  for (const { directory, founders, group, listed } of plan.ignoredEdits) {
    yield* Effect.logWarning(
      `the cluster file lists ${listed.join(", ")}, but the log in ${directory} began with ${founders.join(", ")}, `
        + "and keeps those voters. An edit of the file adds and removes nobody: use lockstep admin add or remove. "
        + "See docs/run/members.md#after-an-edit-of-the-list"
    ).pipe(Effect.annotateLogs({ server: options.id, ...group === defaultGroup ? {} : { group } }))
  }
  return plan
})
