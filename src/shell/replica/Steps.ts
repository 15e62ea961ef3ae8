/**
 * The server's in-memory state: the Raft core steps here, ahead of the disk, and entries are applied to the state
 * machine.
 */
import type { Machine } from "../../raft/Machine.ts"
import type { Message, Step } from "../../raft/Message.ts"
import type { Index, Server, ServerId } from "../../raft/Server.ts"
import type { Parcel } from "../Transport.ts"
import type { TakenStep } from "./Observer.ts"
import type { Told } from "./Requests.ts"
import type { Timers } from "./Timers.ts"

/** A step in memory, and the answers that come of it. */
export interface UnderWay extends TakenStep {
  readonly answers: ReadonlyArray<Told>
  /** Of its messages, none but those to these servers leave: any may get lost. Absent: all. */
  readonly only?: ReadonlyArray<ServerId>
}

/** What has been taken, and answers that come of no step. */
export interface Work {
  readonly steps: ReadonlyArray<UnderWay>
  readonly asides: ReadonlyArray<Told>
}

export interface StepsOptions<State> {
  readonly server: Server
  /** Of the last step before this life. */
  readonly number: number
  readonly machine: Pick<Machine<State, never, unknown>, "init" | "fromPieces" | "restore">
  readonly timers: Timers
  /** The server doesn't lead any more: what its clients are told. */
  readonly deposed: (leader: ServerId | null) => ReadonlyArray<Told>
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
  #taken: Array<UnderWay> = []
  #asides: Array<Told> = []
  readonly #announced = new Map<ServerId, Index>()

  constructor(options: StepsOptions<State>) {
    this.#options = options
    this.#server = options.server
    this.#number = options.number
    this.state = this.#installed()
  }

  get server(): Server {
    return this.#server
  }

  /** Of the last step. */
  get number(): number {
    return this.#number
  }

  /** Who leads this term, as far as the server knows. */
  get leader(): ServerId | null {
    return this.#leader
  }

  /** How much this server has last told `j` to be committed. */
  announced(j: ServerId): Index {
    return this.#announced.get(j) ?? 0
  }

  /** Nobody will say who leads; this one is to, as far as the server knows. */
  expect(leader: ServerId | null): void {
    this.#leader = leader
  }

  /** The state that the server's snapshot stands for. */
  #installed(): State {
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
    if (this.#restoring === undefined) this.state = this.#installed()
    else this.restore()
  }

  /** Takes the step, if there is one; whether there was. `consumed`: the message that it comes of; `only`: as in `UnderWay`. */
  take(
    action: string,
    step: Step | undefined,
    answers: ReadonlyArray<Told> = [],
    consumed?: Parcel,
    only?: ReadonlyArray<ServerId>
  ): boolean {
    if (step === undefined) return false
    const before = this.#server
    const server = this.#server = step.server
    const led = before.role === "leader" && action !== "RestartAction"
    this.#options.timers.follow(led, step)
    if (before.currentTerm !== server.currentTerm) this.#leader = null
    if (server.role === "leader") this.#leader = server.id
    else if (this.#leader === server.id) this.#leader = null
    // A leader of this term, whatever became of the message: it may be an old one of the term.
    if (consumed !== undefined && fromLeader(consumed.message) && consumed.message.term === server.currentTerm) {
      this.#leader = consumed.message.source
    }
    if (server.snapshot !== before.snapshot && action !== "SnapshotAction") this.#install()
    for (const m of step.sends) {
      if (m.type === "AppendEntriesRequest" && only?.includes(m.dest) !== false) this.#announced.set(m.dest, m.leaderCommit)
    }
    const deposed = led && server.role !== "leader" ? this.#options.deposed(this.#leader) : []
    const all = deposed.length === 0 ? answers : [...answers, ...deposed]
    this.#taken.push({
      number: ++this.#number,
      action,
      before,
      step,
      answers: all,
      ...consumed === undefined ? {} : { consumed },
      ...only === undefined ? {} : { only }
    })
    return true
  }

  /** Answers that come of no step; they wait for those taken so far. */
  aside(...answers: ReadonlyArray<Told>): void {
    this.#asides.push(...answers)
  }

  /** Whether something is to be handed over. */
  get isWaiting(): boolean {
    return this.#taken.length > 0 || this.#asides.length > 0
  }

  /** What has come together since the last time. */
  handOver(): Work {
    const work = { steps: this.#taken, asides: this.#asides }
    this.#taken = []
    this.#asides = []
    return work
  }
}

/** Only a leader says these. */
const fromLeader = ({ type }: Message): boolean => type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
