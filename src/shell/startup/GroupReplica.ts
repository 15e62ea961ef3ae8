/** One Raft group of a process. The group shares the process's connections and has its own storage. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Machine } from "../../raft/Machine.ts"
import type { Configuration as Members, Index, ServerId } from "../../raft/Server.ts"
import { proposeEpoch } from "../backup/firstStart.ts"
import { Budget } from "../Budget.ts"
import type { Configuration } from "../Configuration.ts"
import type { RunningReplica, Status } from "../replica/Replica.ts"
import type { Storage, StorageError } from "../Storage.ts"
import { defaultGroup, SharedTransport, Transport } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { replicateWithEpoch } from "./firstEpoch.ts"

/** A configuration that has come into force at the replica, or that is the latest committed one. */
export interface Heeded {
  readonly configuration: Members
  readonly index: Index
  readonly committed: boolean
}

/** Receives each replica that starts, and returns the replica that the server uses. */
export type Inspector = <State, Request, Reply, Gauges extends string>(
  group: GroupId,
  replica: RunningReplica<State, Request, Reply, Gauges>,
  machine: Machine<State, Request, Reply, Gauges>
) => Effect.Effect<RunningReplica<State, Request, Reply, Gauges>, never, Scope.Scope>

/** A simulation watches its servers' replicas through this function. */
export const InspectReplica = Context.Reference<Inspector>("lockstep/shell/InspectReplica", {
  defaultValue: () => (_, replica) => Effect.succeed(replica)
})

/** Tells the budget how much heap the replica needs, until the scope closes. */
const reportHeap = (
  status: Effect.Effect<Pick<Status, "logBytes" | "measurements">>
): Effect.Effect<void, never, Scope.Scope> =>
  Budget.use(({ replicas }) => {
    const needed = (): number => {
      const { logBytes, measurements } = Effect.runSync(status)
      return logBytes + (measurements?.memory?.estimatedBytes ?? 0)
    }
    replicas.add(needed)
    return Effect.addFinalizer(() => Effect.sync(() => replicas.delete(needed)))
  })

/**
 * Starts the group's replica, which runs until the scope closes. Open its storage (`layerData`) before the shared
 * transport: a process that finds another server's data must not have sent messages under that identity.
 * `onConfiguration` is called on every membership change.
 */
export const serveGroup = <State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>,
  id: ServerId,
  configuration: Configuration,
  group: GroupId = defaultGroup,
  onConfiguration: (of: Heeded) => Effect.Effect<void> = () => Effect.void
): Effect.Effect<
  RunningReplica<State, Request, Reply, Gauges>,
  StorageError,
  Scope.Scope | SharedTransport | Storage
> =>
  Effect.flatMap(
    Effect.andThen(proposeEpoch(id), SharedTransport.use((shared) => shared.of(group))),
    (transport) =>
      Effect.provideService(replicateWithEpoch(machine, id, configuration), Transport, {
        ...transport,
        goBy: (configuration, index, committed, term) =>
          Effect.andThen(
            onConfiguration({ configuration, index, committed }),
            transport.goBy?.(configuration, index, committed, term) ?? Effect.void
          )
      })
  ).pipe(
    Effect.tap(({ status }) => reportHeap(status)),
    Effect.flatMap((replica) => InspectReplica.use((inspect) => inspect(group, replica, machine)))
  )
