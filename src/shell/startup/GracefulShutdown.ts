/**
 * Graceful shutdown, while the ports are still open. A leader transfers leadership, so its clients wait for a few
 * messages instead of an election timeout (diss. 3.10). Every server takes a snapshot if that speeds up its restart.
 * The client port then finishes its commands in flight, while the replicas still run.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import type { Configuration } from "../Configuration.ts"
import { snapshotPays } from "../replica/Compaction.ts"
import { isCaughtUp } from "../replica/MembershipStatus.ts"
import type { ReplicaStatus, Replicated } from "../replica/Replica.ts"
import { awaitedSuccessors } from "../replica/successors.ts"

/**
 * How long a leader waits for lagging followers, as after a restart. Until they catch up, nothing could be committed
 * without this server. It waits equally long for a successor that does not replay, and serves clients meanwhile.
 */
const catchUpTimeout = "5 seconds"

/** How long a server waits for its commands in flight. With the default `commandTimeout`, their deadlines come first. */
const drainTimeout = "5 seconds"

/** The time that a server has to close its storage, in milliseconds: with a responsive disk, and with a stalled one. */
export const closingMs = { usual: 10_000, stalled: 1_000 }

/** Receives the time that the server has left to close its storage. The process should be forced to exit after it. */
export const OnClosing = Context.Reference<(milliseconds: number) => void>("lockstep/shell/OnClosing", {
  defaultValue: () => () => {}
})

type ReplicationProgress = Pick<
  ReplicaStatus,
  "configuration" | "id" | "lastIndex" | "matchIndex" | "replayingFollowers" | "role" | "unresponsive"
>

const othersHaveLog = ({ configuration: { voters }, id, lastIndex, matchIndex }: ReplicationProgress): boolean =>
  voters.every((ids) => {
    const others = ids.filter((j) => j !== id)
    const ready = others.filter((j) => isCaughtUp(matchIndex[j], lastIndex))
    return ready.length === others.length || 2 * ready.length > ids.length
  })

/** Whether the other servers can continue without delay, as far as they could before. */
export const canShutDown = (status: ReplicationProgress): boolean =>
  status.role !== "leader" || (othersHaveLog(status) && awaitedSuccessors(status).length === 0)

type StoppingReplica = Pick<Replicated<never, unknown>, "failed" | "snapshot" | "transfer"> & {
  readonly status: Effect.Effect<ReplicaStatus & { readonly bytes?: number }>
}

/** Returns whether the replica's disk is stalled. */
const shutDown = (
  { maxRaftStateBytes }: Configuration,
  { failed, snapshot, status, transfer }: StoppingReplica
): Effect.Effect<boolean> => {
  const othersAreReady = Effect.repeat(status, { until: canShutDown, schedule: Schedule.spaced(20) })
  const transferLeadership = Effect.andThen(
    Effect.timeoutOption(othersAreReady, catchUpTimeout),
    Effect.suspend(() => transfer())
  )
  const compact = Effect.flatMap(
    status,
    ({ bytes = 0, logBytes }) => snapshotPays(maxRaftStateBytes, logBytes, bytes) ? snapshot : Effect.void
  )
  const isStalled = Effect.map(status, ({ stalledMs }) => stalledMs !== undefined)
  const stalls = Effect.repeat(isStalled, { until: (stalled) => stalled, schedule: Schedule.spaced(100) })
  // A server whose disk has failed or stalled skips both the transfer and the snapshot.
  const finished = Effect.raceAllFirst([stalls, Effect.andThen(transferLeadership, compact), Effect.exit(failed)])
  return Effect.andThen(Effect.interruptible(finished), isStalled)
}

/**
 * Call this last, so that its finalizer runs first. `replicas`: those that run at that moment. `drain`: that of the
 * client port, if the server has one.
 */
export const shutDownOnClose = (
  configuration: Configuration,
  replicas: () => ReadonlyArray<StoppingReplica>,
  drain: Effect.Effect<void> = Effect.void
) =>
  Effect.addFinalizer(Effect.fnUntraced(function*() {
    const stalled = yield* Effect.forEach(replicas(), (replica) => shutDown(configuration, replica), {
      concurrency: "unbounded"
    })
    yield* Effect.timeoutOption(Effect.interruptible(drain), drainTimeout)
    const onClosing = yield* OnClosing
    onClosing(stalled.includes(true) ? closingMs.stalled : closingMs.usual)
  }))
