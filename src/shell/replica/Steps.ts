/**
 * The server's in-memory state: the Raft core steps here, ahead of the disk, and entries are applied to the state
 * machine.
 */
import type { Machine } from "../../raft/Machine.ts"
import type { Message, Step } from "../../raft/Message.ts"
import type { Index, Server, ServerId } from "../../raft/Server.ts"
import { Uncounted } from "../../raft/Unsaved.ts"
import type { Parcel } from "../Transport.ts"
import type { TakenStep } from "./Observer.ts"
import type { PreparedReply } from "./Requests.ts"
import type { Timers } from "./Timers.ts"

/** A step that is not yet durable, and the replies that it produces. */
export interface PendingStep extends TakenStep {
  readonly answers: ReadonlyArray<PreparedReply>
  /**
   * Only the messages to these servers are sent, which is safe because any message may be lost. Absent: all are sent.
   */
  readonly only?: ReadonlyArray<ServerId>
}

/** @deprecated Use `PendingStep`. */
export type UnderWay = PendingStep

/** The accumulated steps, and the replies that belong to no step. */
export interface Work {
  readonly steps: ReadonlyArray<PendingStep>
  readonly asides: ReadonlyArray<PreparedReply>
  /** Whether those replies wait until the steps are on this server's disk. They always wait for the steps' output. */
  readonly needsDisk: boolean
}

export interface StepsOptions<State> {
  readonly server: Server
  /** The number of the last step before this start. */
  readonly number: number
  readonly machine: Pick<Machine<State, never, unknown>, "init" | "fromPieces" | "restore">
  readonly timers: Timers
  /** Whether a leader counts itself for new entries only once they are saved. Absent: it counts itself at once. */
  readonly sendWhileSaving?: boolean
  /** The replies to pending clients when the server loses its leadership. */
  readonly deposed: (leader: ServerId | null) => ReadonlyArray<PreparedReply>
}

/** The slices of a snapshot that one turn of the loop decodes. A slice takes a few milliseconds at most. */
const slicesPerTurn = 4

export class Steps<State> {
  readonly #options: StepsOptions<State>
  #server: Server
  #number: number
  #leader: ServerId | null = null
  /** The result of the applied entries; while `isRestoring`, an earlier state. */
  state: State
  #restoring: Iterator<void, State> | undefined
  #taken: Array<PendingStep> = []
  #asides: Array<PreparedReply> = []
  #needsDisk = false
  readonly #announced = new Map<ServerId, Index>()

  constructor(options: StepsOptions<State>) {
    this.#options = options
    this.#server = options.server
    this.#number = options.number
    this.state = this.#decodeSnapshot()
  }

  get server(): Server {
    return this.#server
  }

  /** The number of the last step. */
  get number(): number {
    return this.#number
  }

  /** The leader of this term, as far as the server knows. */
  get leader(): ServerId | null {
    return this.#leader
  }

  /** The commit index that this server last sent to `j`. */
  announced(j: ServerId): Index {
    return this.#announced.get(j) ?? 0
  }

  /** Records the expected leader, for a server that will get no message from it. */
  expect(leader: ServerId | null): void {
    this.#leader = leader
  }

  /** Decodes the state from the server's snapshot. */
  #decodeSnapshot(): State {
    const { machine } = this.#options
    const { data } = this.#server.snapshot
    return data.length === 0 ? machine.init : machine.fromPieces(data)
  }

  /** Whether an installed snapshot is still being decoded. Raft goes on meanwhile, but nothing may apply or read. */
  get isRestoring(): boolean {
    return this.#restoring !== undefined
  }

  /** Decodes the next slices of an installed snapshot, and replaces `state` after the last one. */
  restore(): void {
    for (let n = 0; n < slicesPerTurn && this.#restoring !== undefined; n++) {
      const slice = this.#restoring.next()
      if (slice.done !== true) continue
      this.state = slice.value
      this.#restoring = undefined
    }
  }

  #install(): void {
    const { data } = this.#server.snapshot
    this.#restoring = data.length === 0 ? undefined : this.#options.machine.restore?.(data)
    if (this.#restoring === undefined) this.state = this.#decodeSnapshot()
    else this.restore()
  }

  /**
   * Takes the step, if there is one, and returns whether there was. `consumed`: the message that caused the step.
   * `only`: see `PendingStep`.
   */
  take(
    action: string,
    given: Step | undefined,
    answers: ReadonlyArray<PreparedReply> = [],
    consumed?: Parcel,
    only?: ReadonlyArray<ServerId>
  ): boolean {
    if (given === undefined) return false
    const before = this.#server
    const step = this.#options.sendWhileSaving === true ? Uncounted(before, given) : given
    const server = this.#server = step.server
    const wasLeader = before.role === "leader" && action !== "RestartAction"
    this.#options.timers.follow(wasLeader, step)
    if (before.currentTerm !== server.currentTerm) this.#leader = null
    if (server.role === "leader") this.#leader = server.id
    else if (this.#leader === server.id) this.#leader = null
    // The sender leads this term, even if the message is rejected or delayed.
    if (consumed !== undefined && fromLeader(consumed.message) && consumed.message.term === server.currentTerm) {
      this.#leader = consumed.message.source
    }
    if (server.snapshot !== before.snapshot && action !== "SnapshotAction") this.#install()
    for (const m of step.sends) {
      if (m.type === "AppendEntriesRequest" && only?.includes(m.dest) !== false)
        this.#announced.set(m.dest, m.leaderCommit)
    }
    const deposed = wasLeader && server.role !== "leader" ? this.#options.deposed(this.#leader) : []
    const all = deposed.length === 0 ? answers : [...answers, ...deposed]
    this.#taken.push({
      number: ++this.#number,
      action,
      before,
      step,
      answers: all,
      ...step === given ? {} : { uncounted: true },
      ...consumed === undefined ? {} : { consumed },
      ...only === undefined ? {} : { only }
    })
    return true
  }

  /** Queues replies that belong to no step. They wait until the steps taken so far are on this server's disk. */
  aside(...answers: ReadonlyArray<PreparedReply>): void {
    if (answers.length > 0) this.#needsDisk = true
    this.#asides.push(...answers)
  }

  /** Queues replies that show only committed entries. They wait as the replies of a step do, and for earlier asides. */
  report(...answers: ReadonlyArray<PreparedReply>): void {
    this.#asides.push(...answers)
  }

  /** Whether any step or reply waits for `handOver`. */
  get isWaiting(): boolean {
    return this.#taken.length > 0 || this.#asides.length > 0
  }

  /** Removes and returns the steps and replies that have accumulated since the last call. */
  handOver(): Work {
    const work = { steps: this.#taken, asides: this.#asides, needsDisk: this.#needsDisk }
    this.#needsDisk = false
    this.#taken = []
    this.#asides = []
    return work
  }
}

/** Whether the message is of a type that only a leader sends. */
const fromLeader = ({ type }: Message): boolean => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
