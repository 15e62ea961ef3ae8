/**
 * Starts one server of a Raft group, and offers it to the rest of the process. `Loop.ts` has the order of events, and
 * `Group.ts` the state that the loop works on.
 */
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import { CurrentLimits } from "../../client/CurrentLimits.ts"
import { mapMachine } from "../../kv/Machine.ts"
import type { MeasuredKV } from "../../kv/Machine.ts"
import type { Reply, Request } from "../../kv/Sessions.ts"
import type { Machine } from "../../raft/Machine.ts"
import { Restart } from "../../raft/Raft.ts"
import { InitServer, NoConfiguration } from "../../raft/Server.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import { settingsWithin } from "../Configuration.ts"
import type { Configuration } from "../Configuration.ts"
import { withComparisons } from "../digests/Comparisons.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"
import type { Transport } from "../Transport.ts"
import { snapshotSize } from "./Compaction.ts"
import { Group } from "./Group.ts"
import { makeLoop, proposePulses, SharedLoop } from "./Loop.ts"
import type { Changed } from "./MembershipStatus.ts"
import { Observer } from "./Observer.ts"
import { reading } from "./ReadRouting.ts"
import type { Readable, ReplicaStatus, Replicated, RunningReplica } from "./Replicated.ts"
import { tell } from "./Requests.ts"
import { statusOf } from "./status.ts"
import { appliedOf } from "./Subscriptions.ts"
import { kept } from "./survivorState.ts"
import type { Kept } from "./survivorState.ts"

export type { Applied, Readable, ReplicaStatus, Replicated, RunningReplica, Supervised } from "./Replicated.ts"

type MapGauges = keyof typeof mapMachine.gauges

export type Status = ReplicaStatus & Readonly<Record<MapGauges, number>>

export interface OfMap {
  /** Absent: the replica has no state to offer, or none yet. */
  readonly kept?: Kept<MeasuredKV>["kept"] | undefined
  /** Absent: reads must go through the log. */
  readonly read?: Readable<MeasuredKV, Request, Reply>["read"] | undefined
  readonly readThen?: Readable<MeasuredKV, Request, Reply>["readThen"] | undefined
  /** Absent: the replica serves no watches, or none yet. */
  readonly subscribe?: RunningReplica<MeasuredKV, Request, Reply>["subscribe"] | undefined
  readonly onApplied?: RunningReplica<MeasuredKV, Request, Reply>["onApplied"] | undefined
  readonly applied?: RunningReplica<MeasuredKV, Request, Reply>["applied"] | undefined
}

/** A replica of the key-value store, from which clients are served. */
export class Replica
  extends Context.Service<Replica, Replicated<Request, Reply, MapGauges> & OfMap>()("lockstep/shell/Replica")
{
  static readonly layer = (id: ServerId, configuration: Configuration) =>
    Layer.effect(Replica, replicate(mapMachine, id, configuration))
}

/** Starts a server from its persisted state. The server runs until the scope closes. */
export const replicate = Effect.fnUntraced(function*<State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>,
  id: ServerId,
  configuration: Configuration
): Effect.fn.Return<RunningReplica<State, Request, Reply, Gauges>, StorageError, Scope.Scope | Storage | Transport> {
  // The loop serves groups with different machines, so it treats states, requests and replies as opaque values.
  const opaque = machine as Machine<unknown, unknown, unknown>
  const group = yield* start(opaque, id, configuration)
  const { life, loop, steps, transport: { mail } } = group
  const replica = yield* withComparisons(opaque, replicaOf(group), {
    steps,
    life,
    mail,
    groups: () => loop.groups.size
  })
  return replica as RunningReplica<State, Request, Reply, Gauges>
})

const start = Effect.fnUntraced(function*(
  machine: Machine<unknown, unknown, unknown>,
  id: ServerId,
  configuration: Configuration
): Effect.fn.Return<Group, StorageError, Scope.Scope | Storage | Transport> {
  const { servers, settings } = configuration
  const [storage, observer, { frame }] = yield* Effect.all([Storage, Observer, CurrentLimits])
  const persisted = yield* storage.load
  // A server that is not an initial member waits until a leader sends it a configuration.
  const initial = InitServer(id, servers.includes(id) ? servers : NoConfiguration, settingsWithin(settings, frame))
  const server = persisted === undefined
    ? initial
    : { ...initial, ...persisted, snapshot: persisted.snapshot ?? initial.snapshot }
  const number = yield* observer.resume(id, persisted?.sequence ?? 0)
  const loop = (yield* SharedLoop) ?? (yield* makeLoop)
  const context = yield* Effect.context<Storage | Transport>()
  const group = new Group({ machine, configuration, server, number, loop, context })
  const { disk, held, requests, snapshots, steps, timers, transport } = group

  const from = persisted === undefined ? "with no stored state" : `from its stored state, at step ${persisted.sequence}`
  group.log(Effect.logInfo(`${id} starts ${from}`))
  // A restart is a step; the very first start is not.
  if (persisted === undefined && number === 0) timers.startElection()
  else steps.take("RestartAction", Restart(server))
  held.observe()
  group.updatePeers()
  yield* group.peersUpdated

  const building = snapshots.run(
    (data) => disk.watch(snapshotSize({ data }), storage.stage(data)),
    (index, chunks) => group.put({ type: "snapshot", index, chunks })
  )
  for (const work of [...timers.run, requests.patience.run, requests.batching.run, disk.run, building]) {
    yield* Effect.acquireRelease(Effect.sync(() => group.fork(work)), Fiber.interrupt)
  }
  loop.groups.add(group)
  transport.listen((parcel) => group.receive(parcel))
  group.wake()
  yield* Effect.addFinalizer(() => group.stop)
  return group
})

const replicaOf = (group: Group): RunningReplica<unknown, unknown, unknown> => {
  const { admission, changes, clock, commitNotices, held, life, reads, snapshots, steps, transport, wake } = group

  /** Begins an operation, whose answer comes in a later turn. */
  const call = <A>(begin: (answer: Deferred.Deferred<A>) => void): Effect.Effect<A> =>
    Effect.suspend(() => {
      const answer = Deferred.makeUnsafe<A>()
      begin(answer)
      wake()
      return Deferred.await(answer)
    })

  /** Reads the state, and returns the result once that state is durable. */
  const readDurable = <A>(view: () => A): Effect.Effect<A> =>
    call((answer) => steps.whenRestored(() => steps.aside(tell(answer, view()))))

  const asLeader = (begin: (answer: Deferred.Deferred<Changed>) => void): Effect.Effect<Changed> =>
    group.unlessEnded(
      call((answer) => {
        if (group.disk.isStalled) tell(answer, group.toOther)()
        else if (group.phase !== "running" || steps.server.role !== "leader") tell(answer, group.toLeader)()
        else begin(answer)
      }),
      () => ({ type: "unknown", reason: `${steps.server.id} ends` })
    )

  const savedSnapshotIndex = (): Index => held.saved.state.log.lastIncludedIndex

  return {
    id: steps.server.id,
    ask: (request, timeoutMs) => Effect.suspend(() => group.ask(request, timeoutMs)),
    ...reading({
      steps,
      reads,
      life,
      wake,
      proceed: () => {
        group.proceedReads()
        if (held.isReady) wake()
      },
      mail: transport.mail,
      isOver: () => group.phase !== "running",
      unavailable: () => group.unavailable,
      elapsed: (state) => clock.elapsed(state)
    }),
    applied: readDurable(() => appliedOf(steps)),
    kept: readDurable(() => kept(group.machine, steps.server, appliedOf(steps))),
    status: Effect.sync(() => statusOf(group)),
    snapshot: group.unlessEnded(
      call<Index>((answer) => {
        if (group.phase !== "running") tell(answer, savedSnapshotIndex())()
        else if (snapshots.begin(steps.server, steps.state)) snapshots.want(answer)
        else steps.aside(tell(answer, steps.server.log.lastIncludedIndex))
      }),
      savedSnapshotIndex
    ),
    reconfigure: (membership) => asLeader((answer) => changes.reconfigure(membership, answer)),
    transfer: (to) =>
      asLeader((answer) => {
        // A checkpoint now: the next leader may have restarted since the last one, and would lose that time.
        proposePulses(group, 0)
        changes.transfer(to, answer)
      }),
    removed: Effect.raceFirst(Deferred.await(group.removal), transport.removed ?? Effect.never),
    subscribe: (listener, options) => {
      const unsubscribe = group.subscriptions.add(listener, appliedOf(steps))
      const release = options?.isPrompt === true ? commitNotices.want() : undefined
      return () => {
        unsubscribe()
        release?.()
      }
    },
    onApplied: (listener) => void group.onApplied.push(listener),
    refuseWrites: (reason) => void (admission.closed = reason),
    fail: (error) => group.die(error),
    failed: Deferred.await(group.failure)
  }
}
