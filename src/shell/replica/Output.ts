/** The way from the loop to the writer. The log, the metrics and the transport learn here what a turn has changed. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { lastIndex } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import type { Transport } from "../Transport.ts"
import { ActiveConfiguration } from "./ActiveConfiguration.ts"
import type { Core } from "./Core.ts"
import type { Watching } from "./Observer.ts"
import { ReplicaMetrics } from "./ReplicaMetrics.ts"
import type { PendingStep } from "./Steps.ts"
import { appliedOf } from "./Subscriptions.ts"
import type { Writer } from "./Writer.ts"

export interface Output {
  /** Tells the transport of a change of members. */
  readonly updatePeers: Effect.Effect<void>
  /** Passes the accumulated steps and replies to the writer. */
  readonly handOver: () => Effect.Effect<void>
  /** Completes once this server has been removed from the cluster. */
  readonly removed: Effect.Effect<void>
  readonly metrics: ReplicaMetrics
}

export interface OutputOptions {
  readonly writer: Writer
  readonly configuration: Pick<Configuration, "maxStateBytes">
  readonly transport: Transport["Service"]
  readonly observer: Watching
}

export const logAt = ({ currentTerm, id, log }: Server, line: string): Effect.Effect<void> =>
  Effect.annotateLogs(Effect.logInfo(line), { server: id, term: currentTerm, index: lastIndex(log) })

const leaderLine = (id: ServerId, leader: ServerId | null): string =>
  leader === null ? `${id} knows no leader` : leader === id ? `${id} is the leader` : `${id} follows ${leader}`

/** Whether a leader has removed itself in this step. A leader that has become a learner is still a member. */
const isRemoval = ({ action, step: { server } }: PendingStep): boolean =>
  action === "FinishChangeAction" && server.role !== "leader" && !server.members.includes(server.id)

export const makeOutput = <State, Request, Reply>(
  { admission, catchUp, commitNotices, steps, subscriptions }: Core<State, Request, Reply>,
  { configuration, observer, transport, writer }: OutputOptions
): Output => {
  const { id } = steps.server
  const activeConfiguration = new ActiveConfiguration()
  const metrics = new ReplicaMetrics(writer.fsync, configuration.maxStateBytes)
  const removed = Deferred.makeUnsafe<void>()
  let loggedLeader: ServerId | null = null

  const updatePeers = transport.goBy === undefined ? Effect.void : Effect.suspend(() =>
    Effect.forEach(
      activeConfiguration.changed(steps.server),
      (active) => transport.goBy!(active.configuration, active.index, active.committed, active.term),
      { discard: true }
    )
  )

  const handOver = Effect.fnUntraced(function*() {
    for (const line of catchUp.takeLogLines()) yield* Effect.annotateLogs(line, { server: id })
    commitNotices.proceed()
    if (!subscriptions.isEmpty && !steps.isRestoring) steps.report(...subscriptions.notices(appliedOf(steps)))
    const work = steps.handOver()
    if (work.steps.length === 0 && work.asides.length === 0) return
    const { leader } = steps
    metrics.observeLeader(leader, steps.server.currentTerm)
    if (leader !== loggedLeader) {
      loggedLeader = leader
      yield* logAt(steps.server, leaderLine(id, leader))
    }
    for (const warning of admission.warnings(steps.server, steps.state)) {
      yield* Effect.annotateLogs(Effect.logWarning(warning), { server: id })
    }
    if (work.steps.length > 0) yield* observer.taken(work.steps)
    yield* updatePeers
    if (work.steps.some(isRemoval)) yield* Deferred.succeed(removed, undefined)
    yield* writer.add(work)
  })

  return {
    updatePeers,
    handOver,
    metrics,
    removed: Effect.raceFirst(Deferred.await(removed), transport.removed ?? Effect.never)
  }
}
