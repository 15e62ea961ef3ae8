/**
 * The server's in-memory state: the Raft core steps here, ahead of the disk, and entries are applied to the state
 * machine.
 */
import type { Machine } from "../../raft/Machine.ts"
import type { Message, Step } from "../../raft/Message.ts"
import type { Index, Server, ServerId } from "../../raft/Server.ts"
import { Uncounted } from "../../raft/Unsaved.ts"
import type { Parcel } from "../Transport.ts"
import type { HeldOutput } from "./HeldOutput.ts"
import type { PreparedReply } from "./Requests.ts"
import type { Timers } from "./Timers.ts"

export interface StepsOptions<State> {
  readonly server: Server
  /** The number of the last step before this start. */
  readonly number: number
  readonly machine: Pick<Machine<State, never, unknown>, "init" | "fromPieces" | "restore">
  readonly timers: Timers
  readonly held: HeldOutput
  /** Whether a leader counts itself for new entries only once they are saved. */
  readonly sendWhileSaving: boolean
  /** Runs when a leader's snapshot has replaced `state`. */
  readonly onInstalled: () => void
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
  readonly #afterRestoring: Array<() => void> = []
  /** Whether the server, as the leader, has removed itself. A leader that has become a learner is still a member. */
  hasLeft = false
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

  /** Whether a committed entry can be applied now. */
  get mayApply(): boolean {
    return this.#restoring === undefined && this.#server.lastApplied < this.#server.commitIndex
  }

  /** Runs `read` as soon as `state` is the result of the applied entries. */
  whenRestored(read: () => void): void {
    if (this.isRestoring) this.#afterRestoring.push(read)
    else read()
  }

  /** Decodes the next slices of an installed snapshot, if there is one. */
  restore(): void {
    for (let n = 0; n < slicesPerTurn && this.#restoring !== undefined; n++) {
      const slice = this.#restoring.next()
      if (slice.done === true) this.#restored(slice.value)
    }
  }

  #restored(state: State): void {
    this.state = state
    this.#restoring = undefined
    this.#options.onInstalled()
    for (const read of this.#afterRestoring.splice(0)) read()
  }

  /** A newer snapshot replaces one that is still being decoded. */
  #install(): void {
    const { data } = this.#server.snapshot
    this.#restoring = data.length === 0 ? undefined : this.#options.machine.restore?.(data)
    if (this.#restoring === undefined) this.#restored(this.#decodeSnapshot())
    else this.restore()
  }

  /**
   * Takes the step, if there is one, and returns whether there was. `consumed`: the message that caused the step.
   * `only`: the servers whose messages are sent; by default all.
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
    const step = this.#options.sendWhileSaving ? Uncounted(before, given) : given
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
    if (action === "FinishChangeAction" && server.role !== "leader")
      this.hasLeft ||= !server.members.includes(server.id)
    for (const m of step.sends) {
      if (m.type === "AppendEntriesRequest" && only?.includes(m.dest) !== false)
        this.#announced.set(m.dest, m.leaderCommit)
    }
    const taken = { number: ++this.#number, action, before, step, consumed }
    this.#options.held.add(step === given ? taken : { ...taken, uncounted: true }, answers, only)
    if (server.snapshot !== before.snapshot && action !== "SnapshotAction") this.#install()
    return true
  }

  /** Queues replies that belong to no step. They wait until the steps taken so far are on this server's disk. */
  aside(...answers: ReadonlyArray<PreparedReply>): void {
    this.#options.held.addAside(answers, true)
  }

  /** Queues replies that show only committed entries. They wait as the replies of a step do, and for earlier asides. */
  report(...answers: ReadonlyArray<PreparedReply>): void {
    this.#options.held.addAside(answers, false)
  }
}

/** Whether the message is of a type that only a leader sends. */
const fromLeader = ({ type }: Message): boolean => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
