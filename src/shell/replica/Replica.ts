/**
 * One running server: the Raft core of src/raft, a replicated state machine, and their runtime: a mailbox, timers, a
 * disk, peers, and clients that wait for replies.
 *
 * A replica has two fibers. The *loop* (`Loop.ts`) takes events from the mailbox and steps the Raft core in memory,
 * once per event. The *writer* (`Writer.ts`) persists the accumulated steps with one fsync, and only then sends their
 * messages and replies.
 */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as Random from "effect/Random"
import * as Scheduler from "effect/Scheduler"
import type * as Scope from "effect/Scope"
import { CurrentLimits } from "../../client/CurrentLimits.ts"
import type { Answer } from "../../client/Servers.ts"
import { mapMachine } from "../../kv/Machine.ts"
import type { MeasuredKV } from "../../kv/Machine.ts"
import type { Reply, Request } from "../../kv/Sessions.ts"
import type { Machine } from "../../raft/Machine.ts"
import { Restart } from "../../raft/Raft.ts"
import { InitServer, lastIndex, NoConfiguration } from "../../raft/Server.ts"
import type { Index, Server, ServerId } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"
import { awaitsEpoch } from "../backup/firstStart.ts"
import { settingsWithin } from "../Configuration.ts"
import type { Configuration } from "../Configuration.ts"
import { withComparisons } from "../digests/Comparisons.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"
import { Transport } from "../Transport.ts"
import { Admission } from "./Admission.ts"
import { Changes } from "./AdminChanges.ts"
import { ActiveConfiguration } from "./ActiveConfiguration.ts"
import { CatchUp } from "./CatchUp.ts"
import { snapshotSize } from "./Compaction.ts"
import { DiskWatch } from "./DiskWatch.ts"
import { kept } from "./survivorState.ts"
import type { Kept } from "./survivorState.ts"
import { Loop } from "./Loop.ts"
import type { Input } from "./Loop.ts"
import { Observer } from "./Observer.ts"
import { persistent } from "./Perform.ts"
import { MachineClock } from "./MachineClock.ts"
import { membersStatus } from "./MembershipStatus.ts"
import type { ChangeResult } from "./MembershipStatus.ts"
import { PeerContact } from "./PeerContact.ts"
import { reading } from "./ReadRouting.ts"
import { Reads } from "./Reads.ts"
import type { Applied, Readable, ReplicaStatus, Replicated, RunningReplica } from "./Replicated.ts"
import { ReplicaMetrics } from "./ReplicaMetrics.ts"
import { Requests, tell } from "./Requests.ts"
import { Snapshots } from "./Snapshots.ts"
import { Steps } from "./Steps.ts"
import { Subscriptions } from "./Subscriptions.ts"
import { readIndexSender } from "./ReadIndexMessages.ts"
import { keepTimers } from "./Timers.ts"
import { Writer } from "./Writer.ts"

export type { Applied, Readable, ReplicaStatus, Replicated, RunningReplica, Supervised } from "./Replicated.ts"

type MapGauges = keyof typeof mapMachine.gauges

export type Status = ReplicaStatus & Readonly<Record<MapGauges, number>>

export interface OfMap {
  /** Absent: the replica has no state to offer, or none yet. */
  readonly kept?: Kept<MeasuredKV>["kept"] | undefined
  /** Absent: reads must go through the log. */
  readonly read?: Readable<MeasuredKV, Request, Reply>["read"] | undefined
  readonly readThen?: Readable<MeasuredKV, Request, Reply>["readThen"] | undefined
}

/** A replica of the key-value store, from which clients are served. */
export class Replica
  extends Context.Service<Replica, Replicated<Request, Reply, MapGauges> & OfMap>()("lockstep/shell/Replica")
{
  static readonly layer = (id: ServerId, configuration: Configuration) =>
    Layer.effect(Replica, replicate(mapMachine, id, configuration))
}

/** The capacity of the mailbox. A producer waits while the mailbox is full. */
const mailboxLimit = 4096

/**
 * Starts a server from its persisted state. When the scope closes, the server accepts no more input, and persists,
 * sends and replies to what it has accepted.
 */
export const replicate = <State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>,
  id: ServerId,
  configuration: Configuration
): Effect.Effect<
  RunningReplica<State, Request, Reply, Gauges>,
  StorageError,
  Scope.Scope | Storage | Transport
> =>
  Effect.gen(function*() {
    const { servers } = configuration
    const limits = yield* CurrentLimits
    const settings = settingsWithin(configuration.settings, limits.frame)
    const storage = yield* Storage
    const transport = yield* Transport
    const observer = yield* Observer
    const clock = yield* Clock.Clock
    const random = yield* Random.Random
    const dispatcher = (yield* Scheduler.Scheduler).makeDispatcher()
    const inbox = yield* Queue.bounded<Input<Request, Reply>>(mailboxLimit)
    const failed = yield* Deferred.make<never, StorageError>()
    const removed = yield* Deferred.make<void>()

    const persisted = yield* storage.load
    // A server that is not an initial member waits until a leader sends it a configuration.
    const initial = InitServer(id, servers.includes(id) ? servers : NoConfiguration, settings)
    const server: Server = persisted === undefined
      ? initial
      : { ...initial, ...persisted, snapshot: persisted.snapshot ?? initial.snapshot }
    const number = yield* observer.resume(id, persisted?.sequence ?? 0)
    const timers = keepTimers(configuration, clock, random, (timer, epoch) =>
      Queue.offer(inbox, { type: "timer", timer, epoch }))
    const requests = new Requests<Request, Reply>(clock, settings.maxBatchBytes, (request) =>
      machine.encode(request, 0, steps.state).length)
    const snapshots = new Snapshots(machine, configuration, server)
    const admission = new Admission(machine, configuration, limits)
    /** The time in milliseconds within which a live peer responds. */
    const peerTimeoutMs = configuration.electionTimeout.max
    const steps: Steps<State> = new Steps({
      server,
      number,
      machine,
      timers,
      deposed: (leader) =>
        changes.holds ? [] : requests.dismiss(leader)
    })
    const contact = new PeerContact(() =>
      now(clock), 2 * peerTimeoutMs)
    const changes = new Changes({
      contact,
      steps,
      now: () =>
        now(clock),
      patience: peerTimeoutMs
    })
    const catchUp = new CatchUp(() =>
      now(clock), 20 * peerTimeoutMs)
    const otherLeader = (): ServerId | null =>
      steps.leader === id ? null : steps.leader
    /** A reason tells the client that the request has had no effect. */
    const notTaken = (reason: string): Answer<never> => ({ type: "notLeader", leader: otherLeader(), reason })
    const stalled = (): Answer<never> =>
      notTaken(`the disk of ${id} is stalled`)
    const onStall = Effect.sync(() => {
      const untaken = requests.take().map((pending) =>
        requests.answer(pending, { type: "notLeader", leader: otherLeader() })
      )
      for (const reply of [...untaken, ...requests.dismiss(otherLeader()), ...reads.end(stalled())]) reply()
    })
    const disk = new DiskWatch({ id, clock, timeoutMs: 2 * peerTimeoutMs, onStall })
    const writer = new Writer(persistent(server), storage, transport, observer, disk)
    const metrics = new ReplicaMetrics(writer.fsync, configuration.maxStateBytes)
    const startedAt = now(clock)
    const elapsed = () => Math.max(1, Math.floor(10 * (now(clock) - startedAt)))
    const machineClock = new MachineClock(clock, machine, steps.state)
    const reads: Reads<State> = new Reads({
      steps,
      elapsed,
      patience: peerTimeoutMs,
      saved: () => lastIndex(writer.saved.log),
      asksLeader: transport.mail !== undefined
    })
    const loop = new Loop({
      clock: machineClock,
      elapsed,
      machine,
      steps,
      timers,
      requests,
      changes,
      contact,
      catchUp,
      reads,
      snapshots,
      admission
    })
    const activeConfiguration = new ActiveConfiguration()
    const subscriptions = new Subscriptions<State>()

    const log = (line: string) =>
      Effect.logInfo(line).pipe(
        Effect.annotateLogs({ server: id, term: steps.server.currentTerm, index: lastIndex(steps.server.log) })
      )
    /** The leader that was logged last. */
    let loggedLeader: ServerId | null = null

    const updatePeers = transport.goBy === undefined
      ? Effect.void
      : Effect.suspend(() =>
        Effect.forEach(
          activeConfiguration.changed(steps.server),
          ({ committed, configuration, index, term }) => transport.goBy!(configuration, index, committed, term),
          { discard: true }
        )
      )

    /** Passes the accumulated steps and replies to the writer. */
    const handOver = Effect.fnUntraced(function*() {
      for (const line of catchUp.takeLogLines()) yield* Effect.annotateLogs(line, { server: id })
      if (!subscriptions.isEmpty && !steps.isRestoring) steps.aside(...subscriptions.notices(applied()))
      const work = steps.handOver()
      if (work.steps.length === 0 && work.asides.length === 0) return
      const { leader } = steps
      metrics.observeLeader(leader, steps.server.currentTerm)
      if (leader !== loggedLeader) {
        loggedLeader = leader
        yield* log(
          leader === null ? `${id} knows no leader` : leader === id ? `${id} is the leader` : `${id} follows ${leader}`
        )
      }
      for (const warning of admission.warnings(steps.server, steps.state)) {
        yield* Effect.logWarning(warning).pipe(Effect.annotateLogs({ server: id }))
      }
      if (work.steps.length > 0) yield* observer.taken(work.steps)
      yield* updatePeers
      // The leader has removed itself. A leader that has become a learner is still a member.
      if (
        work.steps.some(({ action, step: { server } }) =>
          action === "FinishChangeAction" && server.role !== "leader" && !server.members.includes(id)
        )
      ) {
        yield* Deferred.succeed(removed, undefined)
      }
      yield* writer.add(work)
    })

    const incarnation = `${id} ${random.nextDoubleUnsafe()}`
    const sendReadRequests = () => {
      const outgoing = reads.questions()
      if (transport.mail === undefined || outgoing.length === 0) return
      readIndexSender(transport.mail, incarnation, outgoing)
      // Polling is for a single client: many clients keep the process awake anyway, and need the CPU.
      if (!reads.areShared) transport.mail.poll?.(() => reads.isUnderWay)
    }
    /** Schedules a turn of the loop for pending work, without any new input. */
    const wake = () => {
      if (!isAwake) isAwake = Queue.offerUnsafe(inbox, { type: "apply" })
    }
    let isAwake = false

    const turn = Queue.takeAll(inbox).pipe(Effect.flatMap((inputs) => {
      isAwake = false
      if (isHalted) return Effect.interrupt
      if (loop.turn(inputs)) wake()
      sendReadRequests()
      if (reads.gathers) gather()
      return loop.yields ? Effect.andThen(handOver(), Effect.yieldNow) : handOver()
    }))
    /** Advances pending reads without a turn of the loop. */
    const proceed = () => {
      reads.proceed()
      sendReadRequests()
      if (reads.gathers) gather()
      if (steps.isWaiting) wake()
    }
    /**
     * Advances pending reads after the event loop has delivered the input that is ready, which may include more reads.
     */
    const gather = () => {
      if (isGathering) return
      isGathering = true
      dispatcher.scheduleTask(() => {
        isGathering = false
        proceed()
      }, 0)
    }
    let isGathering = false

    /** Replies to an event that came too late for the loop. */
    const refuse = (input: Input<Request, Reply>) => {
      if (input.type === "request") requests.tell(input.answer, { type: "notLeader", leader: steps.leader })()
      if (input.type === "reconfigure" || input.type === "transfer")
        tell(input.answer, { type: "notLeader", leader: steps.leader })()
      if (input.type === "snapshot")
        tell(input.answer, writer.saved.log.lastIncludedIndex)()
      // Every step is on disk by now, unless the disk has failed.
      if (input.type === "look" && !Deferred.isDoneUnsafe(failed))
        input.look()()
    }

    /** Clearing the mailbox admits the events that waited for room, so this repeats until the mailbox stays empty. */
    const refuseAll: Effect.Effect<unknown> = Effect.suspend(() => {
      for (const pending of requests.take()) requests.answer(pending, { type: "notLeader", leader: steps.leader })()
      for (const reply of [...requests.dismiss(steps.leader), ...reads.end()]) reply()
      return Effect.flatMap(Queue.clear(inbox), (late) => {
        for (const input of late) refuse(input)
        return late.length > 0 ? refuseAll : Queue.shutdown(inbox)
      })
    })

    yield* log(
      persisted === undefined
        ? `${id} starts with no stored state`
        : `${id} starts from its stored state, at step ${persisted.sequence}`
    )
    // A restart is a step; the very first start is not.
    if (persisted === undefined && number === 0) timers.startElection()
    else steps.take("RestartAction", Restart(server))
    yield* updatePeers
    yield* handOver()

    /** After a defect the state cannot be trusted, so the server takes no more steps and serves nothing. */
    const fail = (cause: Cause.Cause<StorageError>): void => {
      if (Cause.hasDies(cause)) {
        isHalted = loop.stopping = true
        for (const reply of reads.end({ type: "notLeader", leader: otherLeader() })) reply()
      }
      Deferred.doneUnsafe(failed, Effect.failCause(cause))
    }
    let isHalted = false
    const supervise = <A>(fiber: Effect.Effect<A, StorageError>) =>
      Effect.tapCause(fiber, (cause) => Effect.sync(() => fail(cause))).pipe(Effect.ignoreCause, Effect.forkScoped)
    for (const run of [...timers.run, requests.patience.run]) yield* Effect.forkScoped(run)
    yield* Effect.forkScoped(disk.run)
    yield* supervise(writer.run)
    const stage = (data: ReadonlyArray<string>) => disk.watch(snapshotSize({ data }), storage.stage(data))
    yield* supervise(snapshots.run({ stage }, (index, pieces) => Queue.offer(inbox, { type: "made", index, pieces })))
    const looping = yield* supervise(Effect.whileLoop({ while: () => !loop.stopped, body: () => turn, step: () => {} }))
    yield* supervise(transport.receive.pipe(
      Effect.flatMap((parcels) =>
        Queue.offerAll(inbox, parcels.map((parcel) => ({ type: "parcel" as const, parcel })))
      ),
      Effect.forever
    ))
    yield* Effect.addFinalizer(() =>
      Effect.suspend(() => {
        loop.stopping = true
        return Queue.offer(inbox, { type: "stop" }).pipe(
          Effect.andThen(Fiber.await(looping)),
          Effect.andThen(writer.idle),
          // The writer never becomes idle after a disk failure.
          Effect.raceFirst(Effect.exit(Deferred.await(failed))),
          Effect.interruptible,
          Effect.andThen(refuseAll)
        )
      })
    )

    /** Puts the input into the mailbox, synchronously if there is room, and waits for the reply. */
    const offer = <A>(input: Input<Request, Reply>, answer: Deferred.Deferred<A>): Effect.Effect<A> =>
      Queue.offerUnsafe(inbox, input) ? Deferred.await(answer) : Effect.raceFirst(
        Effect.flatMap(Queue.offer(inbox, input), (taken) => {
          if (!taken) refuse(input)
          return Deferred.await(answer)
        }),
        // A request that times out also stops waiting for room.
        Deferred.await(answer)
      )

    /** Reads the state in mailbox order, and returns the result once that state is durable. */
    const readDurable = <A>(look: () => A): Effect.Effect<A> =>
      Effect.suspend(() => {
        const answer = Deferred.makeUnsafe<A>()
        return offer({ type: "look", look: () => tell(answer, look()) }, answer)
      })
    const applied = (): Applied<State> => {
      const { currentTerm, lastApplied } = steps.server
      const leader = awaitsEpoch(steps.server) ? null : steps.leader
      return { state: steps.state, index: lastApplied, term: currentTerm, leader }
    }

    const whileLeading = (change: Effect.Effect<ChangeResult>): Effect.Effect<ChangeResult> =>
      Effect.suspend(() =>
        loop.stopping || disk.isStalled || steps.server.role !== "leader"
          ? Effect.succeed<ChangeResult>({ type: "notLeader", leader: disk.isStalled ? otherLeader() : steps.leader })
          : change
      )
    /** The members whose version supports neither membership changes nor leadership transfer. */
    const older = () => transport.understood?.("members") ?? []

    const { readThen, read } = reading({
      steps,
      reads,
      proceed,
      gather,
      wake,
      isOver: () => loop.stopping,
      unavailable: () =>
        disk.isStalled ? stalled() : steps.isRestoring ? notTaken(`${id} is installing a snapshot`) : undefined,
      elapsed: (state) => machineClock.elapsed(state),
      older,
      mail: transport.mail,
      life: incarnation
    })

    const gauges = Object.entries<Machine<State, Request, Reply>["gauges"][string]>(machine.gauges)
    const replica: RunningReplica<State, Request, Reply, Gauges> = {
      id,
      ask: (request, milliseconds) =>
        Effect.suspend(() => {
          if (loop.stopping) return Effect.succeed<Answer<Reply>>({ type: "notLeader", leader: steps.leader })
          if (disk.isStalled) return Effect.succeed(stalled())
          const answer = Deferred.makeUnsafe<Answer<Reply>>()
          if (milliseconds !== undefined) requests.patience.wait(answer, milliseconds)
          return offer({ type: "request", request, answer }, answer)
        }),
      status: Effect.sync(() => {
        const { leader, number, server, state } = steps
        return {
          id,
          role: server.role,
          term: server.currentTerm,
          leader: contact.liveLeader(server, leader),
          commitIndex: server.commitIndex,
          lastApplied: server.lastApplied,
          lastIndex: lastIndex(server.log),
          snapshotIndex: server.log.lastIncludedIndex,
          logBytes: snapshots.logBytes(server),
          ...Object.fromEntries(gauges.map(([name, { read }]) => [name, read(state)])) as Record<Gauges, number>,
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
          measurements: metrics.read(admission.memory(server, state)),
          sent: writer.count.sent,
          received: loop.received
        }
      }),
      snapshot: Effect.suspend(() => {
        const answer = Deferred.makeUnsafe<Index>()
        return offer({ type: "snapshot", answer }, answer)
      }),
      reconfigure: (membership) =>
        whileLeading(Effect.suspend(() => {
          const outdated = older().filter((j) => steps.server.members.includes(j))
          const reason = `${outdated.join(", ")} can't change members yet: upgrade all servers first`
          if (outdated.length > 0) return Effect.succeed<ChangeResult>({ type: "refused", reason })
          const answer = Deferred.makeUnsafe<ChangeResult>()
          return offer({ type: "reconfigure", wish: membership, answer }, answer)
        })),
      transfer: (to) =>
        whileLeading(Effect.suspend(() => {
          const answer = Deferred.makeUnsafe<ChangeResult>()
          return offer({ type: "transfer", to, older: older(), answer }, answer)
        })),
      removed: Effect.raceFirst(Deferred.await(removed), transport.removed ?? Effect.never),
      read,
      readThen,
      applied: readDurable(applied),
      kept: readDurable(() => kept(machine, steps.server, applied())),
      subscribe: (listener) => subscriptions.add(listener, applied()),
      onApplied: (listener) => void loop.onApplied.push(listener),
      refuseWrites: (reason) => void (admission.closed = reason),
      fail: (error) => fail(Cause.die(error)),
      failed: Deferred.await(failed)
    }
    return yield* withComparisons(machine, replica, { steps, mail: transport.mail, life: incarnation })
  })
