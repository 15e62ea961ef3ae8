/**
 * The replica's event loop. Each input, in order, is an event for the Raft core, which takes a step in memory. Steps
 * and replies accumulate in `steps` and `requests`; the writer handles all output.
 */
import type * as Deferred from "effect/Deferred"
import type { Answer } from "../../client/Servers.ts"
import { MayStamp, Pulses } from "../../kv/LogTime.ts"
import { Apply } from "../../raft/Commit.ts"
import { LeaderContactLost, Timeout } from "../../raft/Election.ts"
import type { Step } from "../../raft/Message.ts"
import { Handle } from "../../raft/Raft.ts"
import { CheckQuorum, ClientRequest, HeartbeatTimeout } from "../../raft/Replication.ts"
import { entryAt, lastIndex, lastTerm, termAt } from "../../raft/Server.ts"
import type { Index, Log, Server, ServerId, Term } from "../../raft/Server.ts"
import { TakeSnapshot } from "../../raft/Snapshot.ts"
import { CountSaved } from "../../raft/Unsaved.ts"
import { receiveAction } from "../../raft/World.ts"
import type { Parcel } from "../Transport.ts"
import type { Core } from "./Core.ts"
import type { ChangeResult, MembershipRequest } from "./MembershipStatus.ts"
import type { Refusals } from "./Refusals.ts"
import type { PendingRequest, PreparedReply } from "./Requests.ts"
import type { Steps } from "./Steps.ts"
import { Sweeper } from "./ExpirySweeper.ts"
import type { TimerName } from "./Timers.ts"

export type Input<Request, Reply> =
  | { readonly type: "parcel"; readonly parcel: Parcel }
  | { readonly type: "request"; readonly request: Request; readonly answer: Deferred.Deferred<Answer<Reply>> }
  | { readonly type: "timer"; readonly timer: TimerName; readonly epoch: number }
  | { readonly type: "snapshot"; readonly answer: Deferred.Deferred<Index> }
  | { readonly type: "reconfigure"; readonly wish: MembershipRequest; readonly answer: Deferred.Deferred<ChangeResult> }
  /** `older`: the members whose version does not support leadership transfer. */
  | {
    readonly type: "transfer"
    readonly to: ServerId | undefined
    readonly older: ReadonlyArray<ServerId>
    readonly answer: Deferred.Deferred<ChangeResult>
  }
  /** Reads the state in mailbox order, and replies once that state is durable. */
  | { readonly type: "read"; readonly read: () => PreparedReply }
  /** A finished snapshot of the state machine at an index. Without `pieces`, the snapshot was given up. */
  | { readonly type: "made"; readonly index: Index; readonly pieces: ReadonlyArray<string> | undefined }
  /** Wakes the loop for pending work, such as entries to apply. */
  | { readonly type: "apply" }
  /** The scope closes. */
  | { readonly type: "stop" }

/** The maximum number of entries applied between two reads of the mailbox: a long log must not delay heartbeats. */
const appliesPerTurn = 256

/** After applying entries for this long, the loop yields to timers and sockets. It cannot interrupt a single entry. */
const applyBudgetMs = 5

/** While any key has a TTL, the log gets an entry at least this often: a restart loses the time since the last one. */
export const checkpointPeriodMs = 5000

/** T2. Only a leader waits: any other server redirects its clients. */
const mustWait = (
  { isRestoring, server: { currentTerm, lastApplied, log, role } }: Pick<Steps<never>, "isRestoring" | "server">
): boolean =>
  role === "leader"
  && (isRestoring || !MayStamp(currentTerm, lastApplied < lastIndex(log) ? termAt(log, lastApplied + 1) : currentTerm))

/** The action of the Raft core for each timer's expiry. `now`: the server's clock. */
const timeouts: Readonly<
  Record<TimerName, readonly [action: string, rule: (s: Server, now: number) => Step | undefined]>
> = {
  election: ["TimeoutAction", Timeout],
  contact: ["LeaderContactLostAction", LeaderContactLost],
  heartbeat: ["HeartbeatTimeoutAction", HeartbeatTimeout],
  quorum: ["CheckQuorumAction", CheckQuorum]
}

export class Loop<State, Request, Reply> {
  readonly #core: Core<State, Request, Reply>
  readonly #refusals: Refusals<State, Request, Reply>
  readonly #sweeper: Sweeper<State, Request>
  /** The last entry of the latest pulses. No more are proposed in that term until it is applied. */
  #lastPulse: { readonly term: Term; readonly index: Index } | undefined
  /** Callers that wait until an installed snapshot is decoded. */
  readonly #pendingReads: Array<() => PreparedReply> = []
  /** The listeners that see the state after each applied entry. */
  readonly onApplied: Array<(index: Index, state: State) => void> = []
  /** The number of messages received. */
  received = 0
  /** `stopping`: the loop accepts no more requests. `stopped`: it handles no more input at all. */
  stopping = false
  stopped = false
  #isHalted = false
  /**
   * Whether the latest turn left committed entries to the next one, so that a follower applies them during the fsync of
   * its new entries. No two turns in a row do so.
   */
  #savesFirst = false
  /** The spent part of `applyBudgetMs`. It adds up over turns, since one can follow another without a yield. */
  #applyingMs = 0

  constructor(core: Core<State, Request, Reply>, refusals: Refusals<State, Request, Reply>) {
    this.#refusals = refusals
    this.#core = core
    this.#sweeper = new Sweeper(core.machine)
  }

  /** Whether the latest turn has done a slice of long work, so that the event loop must run before the next. */
  get yields(): boolean {
    return this.#applyingMs >= applyBudgetMs || this.#sweeper.isSpent || this.#core.steps.isRestoring
  }

  /** Whether the latest save commits an entry. If not, the count of that save can wait for the next turn. */
  get commitsBySave(): boolean {
    const step = this.#countSaved()
    return step !== undefined && step.server.commitIndex > this.#core.steps.server.commitIndex
  }

  /** Whether a leader has yet to apply entries that it has committed. */
  get #owesReplies(): boolean {
    const { isRestoring, server } = this.#core.steps
    return server.role === "leader" && !isRestoring && server.lastApplied < server.commitIndex
  }

  /** The step in which a leader counts itself for the entries that have reached its disk. */
  #countSaved(): Step | undefined {
    const log = this.#core.savedLog()
    return CountSaved(this.#core.steps.server, lastIndex(log), lastTerm(log))
  }

  /** After a defect the state cannot be trusted, so the loop takes no more steps, and sends its clients elsewhere. */
  halt(): void {
    this.#isHalted = this.stopping = this.stopped = true
    this.#refusals.dismissAll(this.#refusals.toOther)
  }

  /** Handles the inputs and applies committed entries. Returns whether entries remain to be applied. */
  turn(inputs: ReadonlyArray<Input<Request, Reply>>): boolean {
    const { changes, reads, requests, steps } = this.#core
    if (this.#applyingMs >= applyBudgetMs) this.#applyingMs = 0
    if (this.#isHalted) {
      for (const input of inputs) this.#refusals.refuse(input, steps.server.log.lastIncludedIndex, false)
      return false
    }
    const { log } = steps.server
    steps.take("CountSavedAction", this.#countSaved())
    for (const input of inputs) this.#handle(input)
    if (steps.isRestoring) this.#restore()
    this.#savesFirst = !this.#savesFirst && this.#maySaveFirst(log)
    if (!steps.isRestoring) {
      if (this.#pendingReads.length > 0) steps.aside(...this.#pendingReads.splice(0).map((read) => read()))
      if (!this.#savesFirst) this.#applyCommitted()
    }
    changes.proceed()
    // If a batch of requests is due, the read round starts now: it would otherwise wait behind that batch.
    reads.proceed(requests.isDue(reads.size))
    if (!changes.holds) {
      // Clients that waited during a leadership transfer are redirected to the next leader.
      if (steps.server.role !== "leader") steps.aside(...requests.dismiss(steps.leader))
      if (requests.isDue(reads.size) && !mustWait(steps)) this.#propose(requests.take())
    }
    return steps.isRestoring || steps.server.lastApplied < steps.server.commitIndex
  }

  /** Whether a follower has entries both to save and to apply. A former leader first replies to its last clients. */
  #maySaveFirst(before: Log): boolean {
    const { requests, steps: { server: { commitIndex, lastApplied, log, role } } } = this.#core
    if (role !== "follower" || requests.size > 0 || this.stopped) return false
    return lastIndex(log) > lastIndex(before) && lastApplied < commitIndex
  }

  /** Decodes more of an installed snapshot; all of it in the last turn, since callers may still ask for the state. */
  #restore(): void {
    const { clock, steps } = this.#core
    do steps.restore()
    while (this.stopped && steps.isRestoring)
    if (!steps.isRestoring) clock.installed(steps.state)
  }

  #handle(input: Input<Request, Reply>): void {
    const { changes, clock, elapsed, reads, requests, snapshots, steps, timers } = this.#core
    const { server, state } = steps
    switch (input.type) {
      case "parcel": {
        this.received++
        const { message } = input.parcel
        steps.take(receiveAction(message), Handle(server, message), [], input.parcel)
        this.#core.contact.record(steps.server, message)
        this.#core.catchUp.record(steps.server, message)
        if (steps.state !== state) clock.installed(steps.state)
        if (steps.isRestoring) steps.aside(...reads.end())
        return
      }
      case "request":
        this.#request(input.request, input.answer)
        return
      case "timer": {
        if (!timers.ranOut(input.timer, input.epoch, server)) return
        const [action, rule] = timeouts[input.timer]
        steps.take(action, rule(server, elapsed()))
        if (input.timer === "heartbeat" && !changes.holds) this.#pulse(checkpointPeriodMs)
        return
      }
      case "snapshot":
        snapshots.want(input.answer)
        if (!snapshots.begin(server, steps.state)) steps.aside(...snapshots.tell(server.log.lastIncludedIndex))
        return
      case "reconfigure":
        changes.reconfigure(input.wish, input.answer)
        return
      case "transfer":
        // A checkpoint now: the next leader may have restarted since the last one, and would lose that time.
        if (!changes.holds) this.#pulse(0)
        changes.transfer(input.to, input.older, input.answer)
        return
      case "read":
        if (steps.isRestoring) this.#pendingReads.push(input.read)
        else steps.aside(input.read())
        return
      case "made":
        snapshots.made()
        if (input.pieces !== undefined) steps.take("SnapshotAction", TakeSnapshot(server, input.index, input.pieces))
        steps.aside(...snapshots.tell(steps.server.log.lastIncludedIndex))
        return
      case "apply":
        return
      case "stop":
        this.stopped = true
        while (this.#owesReplies) this.#applyCommitted()
        changes.end()
        steps.aside(...reads.end(), ...requests.dismiss(steps.leader), ...snapshots.tell(server.log.lastIncludedIndex))
    }
  }

  /**
   * Handles a request or its retry. A leader appends no copy of a request that it has accepted. Otherwise a large value
   * whose replication takes longer than the client's timeout would queue behind its own copies, and never complete.
   */
  #request(request: Request, answer: Deferred.Deferred<Answer<Reply>>): void {
    const { machine, requests, steps } = this.#core
    const { state } = steps
    const id = machine.once?.idOf(request)
    if (requests.joins(id, answer)) return
    const leads = steps.server.role === "leader"
    const reply = leads && id !== undefined ? machine.once!.replyIn(state, request) : undefined
    if (reply !== undefined) steps.report(requests.tell(answer, { type: "replied", reply }))
    else requests.ask(request, answer, id)
  }

  /** T4: proposes the pulses that are due. No client waits for them, and the quota does not apply. */
  #pulse(periodMs: number): void {
    const { clock, machine, steps } = this.#core
    const { server, state } = steps
    if (machine.expiry === undefined || server.role !== "leader" || mustWait(steps)) return
    if (this.#lastPulse?.term === server.currentTerm && this.#lastPulse.index > server.lastApplied) return
    const time = clock.timeOf(state)
    const due = Pulses(machine.expiry.earliest(state), time, time + clock.elapsed(state), periodMs)
    if (due.length === 0) return
    this.#propose(due.map(({ pulse }) => ({ request: pulse, id: undefined, answers: [] })))
    this.#lastPulse = { term: server.currentTerm, index: lastIndex(steps.server.log) }
  }

  /**
   * Stamps the requests (T2) and appends them as one batch or, if the batch is too large, as many as there is room for.
   */
  #propose(batch: ReadonlyArray<PendingRequest<Request, Reply>>): void {
    if (batch.length === 0) return
    const { admission, clock, requests, steps } = this.#core
    const { leader, server, state } = steps
    if (server.role !== "leader" || this.stopping) {
      for (const pending of batch) steps.aside(requests.answer(pending, { type: "notLeader", leader }))
      return
    }
    const { admitted, refused, values } = admission.screen(server, state, batch, clock.elapsed(state))
    for (const [pending, answer] of refused) steps.aside(requests.answer(pending, answer))
    if (admitted.length === 0) return
    if (steps.take("ClientRequestAction", ClientRequest(server, values))) {
      requests.proposed(admitted, lastIndex(server.log) + 1, server.currentTerm)
    } else if (admitted.length > 1) {
      for (const pending of admitted) this.#propose([pending])
    } else {
      steps.aside(requests.answer(admitted[0]!, { type: "busy" }))
    }
  }

  /** Fig2.A1: applies committed entries, and replies to their clients. */
  #applyCommitted(): void {
    const { clock, machine, requests, snapshots, steps } = this.#core
    this.#sweeper.beginTurn()
    const began = steps.server.lastApplied < steps.server.commitIndex ? clock.now() : 0
    let time = began
    for (let n = 0; n < appliesPerTurn && steps.server.lastApplied < steps.server.commitIndex; n++) {
      const index = steps.server.lastApplied + 1
      const entry = entryAt(steps.server.log, index)
      const swept = this.#sweeper.before(steps.state, index, entry)
      if (swept === undefined) break
      const { reply, state } = machine.apply(swept, index, entry)
      steps.state = state
      const { currentTerm, role } = steps.server
      time = clock.now()
      clock.applied(state, entry, role === "leader" ? currentTerm : 0, time)
      steps.take("ApplyAction", Apply(steps.server), requests.applied(index, entry, reply, steps.leader))
      for (const listener of this.onApplied) listener(index, state)
      if (this.#applyingMs + time - began >= applyBudgetMs) break
    }
    this.#applyingMs += time - began
    snapshots.replayMs += time - began
    const isDue = snapshots.isDue(steps.server, steps.state, this.#core.catchUp)
      || this.#core.admission.needsSnapshot(steps.server, steps.state)
    if (isDue && !snapshots.isPaused) snapshots.begin(steps.server, steps.state)
  }
}
