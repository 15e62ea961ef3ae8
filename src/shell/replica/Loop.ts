/**
 * The one loop of a process. `turn` has the order of events for all its Raft groups, and each stage follows below.
 * A turn never waits: a message, a timeout, a request or the end of an fsync schedules the next one.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Scheduler from "effect/Scheduler"
import { MayStamp, Pulses } from "../../kv/LogTime.ts"
import { Apply } from "../../raft/Commit.ts"
import { LeaderContactLost, Timeout } from "../../raft/Election.ts"
import type { Step } from "../../raft/Message.ts"
import { Handle } from "../../raft/Raft.ts"
import { CheckQuorum, ClientRequest, HeartbeatTimeout } from "../../raft/Replication.ts"
import { entryAt, lastIndex, lastTerm, termAt } from "../../raft/Server.ts"
import type { Server } from "../../raft/Server.ts"
import { TakeSnapshot } from "../../raft/Snapshot.ts"
import { CountSaved } from "../../raft/Unsaved.ts"
import { receiveAction } from "../../raft/World.ts"
import { CommitConflictError, recorded } from "../digests/DivergenceError.ts"
import type { Parcel } from "../Transport.ts"
import type { Group } from "./Group.ts"
import { recordBetween } from "./Perform.ts"
import type { PendingRequest } from "./Requests.ts"
import { appliedOf } from "./Subscriptions.ts"
import type { TimerName } from "./Timers.ts"

/** A turn applies entries for this long, so that a long log delays no heartbeat. It cannot interrupt a single entry. */
const applyBudgetMs = 5

/** While any key has a TTL, the log gets an entry at least this often: a restart loses the time since the last one. */
export const checkpointPeriodMs = 5000

export class Loop {
  readonly groups: Set<Group> = new Set()
  /** The groups that have work for the next turn. */
  readonly #ready = new Set<Group>()
  readonly #dispatcher: Scheduler.SchedulerDispatcher

  constructor(scheduler: Scheduler.Scheduler) {
    this.#dispatcher = scheduler.makeDispatcher()
  }

  /** Schedules a turn for the group. The turn runs after the sockets have delivered all input that is ready. */
  wake(group: Group): void {
    if (this.#ready.size === 0) this.#dispatcher.scheduleTask(() => this.#turn(), 0)
    this.#ready.add(group)
  }

  #turn(): void {
    const ready = [...this.#ready]
    this.#ready.clear()
    const active = ready.filter((group) => group.takesSteps)

    each(active, step)
    each(this.#dueBatches(active), proposeQueued)
    each(ready, save)
    each(ready, send)
    // The groups share their connections, so this is one write to each peer.
    each(ready, flush)
    each(active, (group) => apply(group, applyBudgetMs / active.length))
    each(ready, reply)

    for (const group of ready) {
      const hasResumed = group.takesSteps && !active.includes(group)
      if (hasResumed || group.hasWork) this.wake(group)
    }
    for (const group of this.#dueBatches(active)) this.wake(group)
  }

  /** The groups that propose now. All entries in flight count, since they compete for the same CPU (`Batching.ts`). */
  #dueBatches(candidates: ReadonlyArray<Group>): ReadonlyArray<Group> {
    let entries = 0
    for (const group of this.groups) entries += unapplied(group)
    return candidates.filter((group) =>
      group.requests.isDue(group.reads.size, entries - unapplied(group))
      && group.takesSteps && !group.changes.holds && !mustWait(group)
    )
  }
}

const unapplied = ({ steps: { server } }: Group): number => lastIndex(server.log) - server.lastApplied

/** Runs one stage of a turn. An error stops its own group, and no other. */
const each = (groups: ReadonlyArray<Group>, stage: (group: Group) => void): void => {
  for (const group of groups) {
    try {
      if (group.phase !== "failed") stage(group)
    } catch (error) {
      group.die(error)
    }
  }
}

/** Stage 1: each input is an event for the Raft core, which takes a step in memory. The step's output is held. */
const step = (group: Group): void => {
  const { changes, held, requests, snapshots, steps } = group
  const { log } = held.saved.state
  steps.take("CountSavedAction", CountSaved(steps.server, lastIndex(log), lastTerm(log)))
  for (const input of group.takeInputs()) {
    if (input.type === "message") receive(group, input.parcel)
    else if (input.type === "timeout") timeOut(group, input.timer, input.epoch)
    else {
      if (input.chunks !== undefined)
        steps.take("SnapshotAction", TakeSnapshot(steps.server, input.index, input.chunks))
      snapshots.made()
      steps.aside(...snapshots.tell(steps.server.log.lastIncludedIndex))
    }
  }
  if (group.redirects) steps.aside(...requests.dismiss(steps.leader))
  changes.proceed()
}

/** Raft never changes a committed entry, unless another server's disk has gone back in time. */
const keepsCommitted = ({ commitIndex, log }: Server, { log: next }: Server): boolean =>
  next === log || commitIndex < next.lastIncludedIndex
  || (commitIndex <= lastIndex(next) && termAt(next, commitIndex) === termAt(log, commitIndex))

const receive = ({ catchUp, contact, onDivergence, origin, reads, replay, steps }: Group, parcel: Parcel): void => {
  if (!origin.accepts(parcel)) return
  const { message } = parcel
  const { server } = steps
  if (message.type === "TimeoutNowRequest" && !origin.mayCampaign(server)) return
  const handled = Handle(server, message)
  if (handled !== undefined && !keepsCommitted(server, handled.server)) {
    throw recorded(onDivergence, new CommitConflictError(server.id, message.source, server.commitIndex))
  }
  steps.take(receiveAction(message), handled, [], parcel)
  origin.stepped(steps.server, steps.leader, parcel)
  contact.record(steps.server, message)
  catchUp.record(steps.server, message)
  replay.record(parcel)
  if (steps.isRestoring) steps.aside(...reads.end())
}

/** The action of the Raft core for each timer. `now`: the server's clock. */
const timeouts: Readonly<
  Record<TimerName, readonly [action: string, rule: (s: Server, now: number) => Step | undefined]>
> = {
  election: ["TimeoutAction", Timeout],
  contact: ["LeaderContactLostAction", LeaderContactLost],
  heartbeat: ["HeartbeatTimeoutAction", HeartbeatTimeout],
  quorum: ["CheckQuorumAction", CheckQuorum]
}

const timeOut = (group: Group, timer: TimerName, epoch: number): void => {
  const { disk, heartbeats, held, origin, steps, timers, transport } = group
  if (!timers.ranOut(timer, epoch, steps.server)) return
  if (timer === "election" && !origin.mayCampaign(steps.server)) return
  const [action, rule] = timeouts[timer]
  steps.take(action, rule(steps.server, group.elapsed()))
  origin.stepped(steps.server, steps.leader)
  if (timer !== "heartbeat") return
  // Repeated heartbeats would keep a leader in office that can commit nothing.
  if (!disk.isStalled) transport.send(heartbeats.again(steps.server, held.isBlocked))
  proposePulses(group, checkpointPeriodMs)
}

/** Stage 2: a leader appends its queued requests to its log. */
const proposeQueued = (group: Group): void => {
  // A round of reads starts first, or it would wait behind the batch.
  group.proceedReads(true)
  propose(group, group.requests.take())
}

/** Stamps the requests (T2), and appends them as one batch or, if that is too large, as many as there is room for. */
const propose = (group: Group, batch: ReadonlyArray<PendingRequest<unknown, unknown>>): void => {
  const { admission, clock, requests, steps } = group
  const { server, state } = steps
  if (server.role !== "leader" || group.phase !== "running") {
    for (const pending of batch) steps.aside(requests.answer(pending, group.toLeader))
    return
  }
  const { admitted, refused, values } = admission.screen(server, state, batch, clock.elapsed(state))
  for (const [pending, answer] of refused) steps.aside(requests.answer(pending, answer))
  if (admitted.length === 0) return
  if (steps.take("ClientRequestAction", ClientRequest(server, values))) {
    requests.proposed(admitted, lastIndex(server.log) + 1, server.currentTerm)
  } else if (admitted.length > 1) {
    for (const pending of admitted) propose(group, [pending])
  } else {
    steps.aside(requests.answer(admitted[0]!, { type: "busy" }))
  }
}

/** T2: a leader proposes nothing until it has applied the entries of earlier terms. */
const mustWait = ({ steps: { isRestoring, server: { currentTerm, lastApplied, log, role } } }: Group): boolean =>
  role === "leader"
  && (isRestoring || !MayStamp(currentTerm, lastApplied < lastIndex(log) ? termAt(log, lastApplied + 1) : currentTerm))

/** T4: proposes the entries that expire keys. No client waits for them, and the quota does not apply. */
export const proposePulses = (group: Group, periodMs: number): void => {
  const { changes, clock, lastPulse, machine, steps } = group
  const { server, state } = steps
  if (machine.expiry === undefined || server.role !== "leader" || changes.holds || mustWait(group)) return
  if (lastPulse.term === server.currentTerm && lastPulse.index > server.lastApplied) return
  const time = clock.timeOf(state)
  const due = Pulses(machine.expiry.earliest(state), time, time + clock.elapsed(state), periodMs)
  if (due.length === 0) return
  propose(group, due.map(({ pulse }) => ({ request: pulse, id: undefined, answers: [] })))
  group.lastPulse = { term: server.currentTerm, index: lastIndex(steps.server.log) }
}

/** Stage 3: one record, with one fsync, saves all steps since the previous save. The turn goes on meanwhile. */
const save = (group: Group): void => {
  const { clock, disk, held, metrics, origin, requests, storage } = group
  const { latest, saved } = held
  const record = group.isSaving ? undefined : recordBetween(saved.state, latest.state, latest.sequence)
  if (record === undefined) return
  held.observe()
  group.isSaving = true
  const startedAt = clock.now()
  group.fork(Effect.map(disk.watch(held.bytesOf(record), origin.before(() => storage.save(record))), () => {
    group.isSaving = false
    held.saved = latest
    metrics.saved(clock.now() - startedAt)
    requests.batching.saved(clock.now() - startedAt)
    group.wake()
  }))
}

/** Stage 4: the messages of saved steps leave. A leader's new entries need not wait for its own disk. */
const send = (group: Group): void => {
  const { commitNotices, disk, heartbeats, held, metrics, transport } = group
  if (group.takesSteps) commitNotices.proceed()
  group.updatePeers()
  const parcels = held.release()
  // A stalled disk silences the server, also if this output does not wait for the write that hangs.
  if (parcels.length === 0 || disk.isStalled) return
  metrics.sent += parcels.length
  heartbeats.leave(parcels)
  transport.send(parcels)
}

const flush = ({ transport }: Group): void => transport.flush?.()

/** Stage 5 (Fig2.A1): the state machine applies the committed entries. Reads, watches and snapshots see the result. */
const apply = (group: Group, budgetMs: number): void => {
  const { clock, machine, replay, replayNotices, requests, snapshots, steps, subscriptions, sweeper } = group
  steps.restore()
  sweeper.beginTurn()
  const began = steps.server.lastApplied < steps.server.commitIndex ? clock.now() : 0
  let time = began
  while (steps.mayApply && group.takesSteps && time - began < budgetMs) {
    const { currentTerm, lastApplied, log, role } = steps.server
    const index = lastApplied + 1
    const entry = entryAt(log, index)
    const swept = sweeper.before(steps.state, index, entry)
    if (swept === undefined) break
    const { reply, state } = machine.apply(swept, index, entry)
    steps.state = state
    time = clock.now()
    clock.applied(state, entry, role === "leader" ? currentTerm : 0, time)
    steps.take("ApplyAction", Apply(steps.server), requests.applied(index, entry, reply, steps.leader))
    for (const listener of group.onApplied) listener(index, state, { entry, before: swept, state, reply })
  }
  snapshots.replayMs += time - began
  replay.proceed()
  replayNotices.proceed(replay.isInProgress)
  group.proceedReads()
  if (steps.isRestoring) return
  if (!subscriptions.isEmpty) steps.report(...subscriptions.notices(appliedOf(steps)))
  group.compactIfDue()
}

/** Stage 6: clients get the replies that no crash can undo. They come last, because a client continues at once. */
const reply = (group: Group): void => {
  group.report()
  group.held.deliverReplies()
  group.onTurnEnd?.()
}

export const makeLoop: Effect.Effect<Loop> = Effect.map(Scheduler.Scheduler, (scheduler) => new Loop(scheduler))

/** The loop that the groups of a process share. Without one, a replica has its own. */
export const SharedLoop = Context.Reference<Loop | undefined>("lockstep/shell/SharedLoop", {
  defaultValue: () => undefined
})
