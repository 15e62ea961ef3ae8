/** Implements the interface of `Replicated.ts` on the parts of a running replica. */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import { lastIndex } from "../../raft/Server.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import { membersStatus } from "./MembershipStatus.ts"
import type { ChangeResult } from "./MembershipStatus.ts"
import type { Parts } from "./Parts.ts"
import { reading } from "./ReadRouting.ts"
import type { ReplicaStatus, Replicated, RunningReplica } from "./Replicated.ts"
import { tell } from "./Requests.ts"
import { appliedOf } from "./Subscriptions.ts"
import { kept } from "./survivorState.ts"

/** An operator's calls to a replica: a snapshot, a change of members, and a transfer of leadership. */
const adminCalls = <State, Request, Reply>(
  { core: { steps }, disk, loop, mailbox, refusals, transport }: Parts<State, Request, Reply>
): Pick<Replicated<Request, Reply>, "reconfigure" | "snapshot" | "transfer"> => {
  /** The members whose version supports neither membership changes nor leadership transfer. */
  const older = (): ReadonlyArray<ServerId> => transport.understood?.("members") ?? []

  const whileLeading = (
    change: (answer: Deferred.Deferred<ChangeResult>) => Effect.Effect<ChangeResult>
  ): Effect.Effect<ChangeResult> =>
    Effect.suspend(() => {
      if (disk.isStalled) return Effect.succeed(refusals.toOther)
      if (loop.stopping || steps.server.role !== "leader") return Effect.succeed(refusals.toLeader)
      return change(Deferred.makeUnsafe())
    })

  return {
    snapshot: Effect.suspend(() => {
      const answer = Deferred.makeUnsafe<Index>()
      return mailbox.call({ type: "snapshot", answer }, answer)
    }),
    reconfigure: (wish) =>
      whileLeading((answer) => {
        const outdated = older().filter((j) => steps.server.members.includes(j))
        if (outdated.length === 0) return mailbox.call({ type: "reconfigure", wish, answer }, answer)
        const reason = `${outdated.join(", ")} can't change members yet: upgrade all servers first`
        return Effect.succeed({ type: "refused", reason })
      }),
    transfer: (to) => whileLeading((answer) => mailbox.call({ type: "transfer", to, older: older(), answer }, answer))
  }
}

/** A replica's status, collected from its parts. The result also has a field for each gauge of the machine. */
const statusOf = <State, Request, Reply>(
  { core, disk, loop, output, writer }: Parts<State, Request, Reply>
): ReplicaStatus => {
  const { admission, catchUp, contact, machine, requests, snapshots } = core
  const { leader, number, server, state } = core.steps
  return {
    id: server.id,
    role: server.role,
    term: server.currentTerm,
    leader: contact.liveLeader(server, leader),
    commitIndex: server.commitIndex,
    lastApplied: server.lastApplied,
    lastIndex: lastIndex(server.log),
    snapshotIndex: server.log.lastIncludedIndex,
    logBytes: snapshots.logBytes(server),
    ...Object.fromEntries(Object.entries(machine.gauges).map(([name, { read }]) => [name, read(state)])),
    ...membersStatus(server),
    unresponsive: server.role === "leader" ? contact.unresponsive(server) : [],
    matchIndex: server.role === "leader" ? server.matchIndex : {},
    ...catchUp.status(server),
    ...disk.stalledMs === undefined ? {} : { stalledMs: disk.stalledMs },
    ...snapshots.error === undefined ? {} : { snapshotError: snapshots.error },
    ...admission.closed === undefined ? {} : { writesRefused: admission.closed },
    waiting: requests.size,
    steps: number,
    saves: writer.count.saves,
    measurements: output.metrics.read(admission.memory(server, state)),
    sent: writer.count.sent,
    received: loop.received
  }
}

export const interfaceOf = <State, Request, Reply, Gauges extends string>(
  parts: Parts<State, Request, Reply>
): RunningReplica<State, Request, Reply, Gauges> => {
  const { core, disk, loop, mailbox, output, refusals, rounds, supervisor, transport } = parts
  const { admission, clock, commitNotices, life, machine, reads, requests, steps, subscriptions } = core

  /** Reads the state in mailbox order, and returns the result once that state is durable. */
  const readDurable = <A>(view: () => A): Effect.Effect<A> =>
    Effect.suspend(() => {
      const answer = Deferred.makeUnsafe<A>()
      return mailbox.call({ type: "read", read: () => tell(answer, view()) }, answer)
    })

  return {
    id: steps.server.id,
    ask: (request, timeoutMs) =>
      Effect.suspend((): Effect.Effect<Answer<Reply>> => {
        if (loop.stopping) return Effect.succeed(refusals.toLeader)
        if (disk.isStalled) return Effect.succeed(refusals.stalled)
        const answer = Deferred.makeUnsafe<Answer<Reply>>()
        if (timeoutMs !== undefined) requests.patience.wait(answer, timeoutMs)
        return mailbox.call({ type: "request", request, answer }, answer)
      }),
    ...reading({
      ...rounds,
      steps,
      reads,
      life,
      wake: mailbox.wake,
      mail: transport.mail,
      isOver: () => loop.stopping,
      unavailable: () => disk.isStalled ? refusals.stalled : steps.isRestoring ? refusals.restoring : undefined,
      elapsed: (state) => clock.elapsed(state),
      older: () => transport.understood?.("members") ?? []
    }),
    applied: readDurable(() => appliedOf(steps)),
    kept: readDurable(() => kept(machine, steps.server, appliedOf(steps))),
    status: Effect.sync(() => statusOf(parts) as ReplicaStatus & Readonly<Record<Gauges, number>>),
    ...adminCalls(parts),
    removed: output.removed,
    subscribe: (listener, options) => {
      const unsubscribe = subscriptions.add(listener, appliedOf(steps))
      const release = options?.isPrompt === true ? commitNotices.want() : undefined
      return () => {
        unsubscribe()
        release?.()
      }
    },
    onApplied: (listener) => void loop.onApplied.push(listener),
    refuseWrites: (reason) => void (admission.closed = reason),
    fail: (error) => supervisor.fail(Cause.die(error)),
    failed: supervisor.failed
  }
}
