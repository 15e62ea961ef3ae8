/**
 * The messages and replies that wait for the disk. They leave in the order of their steps, each once its step is saved.
 * With `sendWhileSaving`, the output of a leader need not wait for the entries that the leader has appended.
 */
import { lastIndex, lastTerm, Size, sizeOf } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import { MaySendUnsaved } from "../../raft/Unsaved.ts"
import type { Persistent, StorageRecord } from "../Storage.ts"
import { weight } from "../Transport.ts"
import type { Parcel } from "../Transport.ts"
import { logSize, snapshotSize } from "./Compaction.ts"
import type { TakenStep, Watching } from "./Observer.ts"
import { perform, samePersistent } from "./Perform.ts"
import type { PreparedReply } from "./Requests.ts"

/** A persistent state, and the number of the step that led to it. The state of the start has the number 0. */
export interface Version {
  readonly state: Persistent
  readonly sequence: number
}

interface HeldStep {
  readonly taken: TakenStep
  readonly parcels: ReadonlyArray<Parcel>
  readonly replies: ReadonlyArray<PreparedReply>
  /** The version that the output depends on. */
  readonly sequence: number
}

/** Replies that wait until the step `after` is released, and the version `sequence` is saved. */
interface HeldAsides {
  readonly replies: ReadonlyArray<PreparedReply>
  readonly after: number
  readonly sequence: number
}

/** The group pauses while this many steps wait. Each keeps a state of the Raft core, of under a kilobyte. */
const maxSteps = 8192

/** Removes and returns the longest prefix whose items all pass the test. */
const takeWhile = <A>(items: Array<A>, test: (item: A) => boolean): ReadonlyArray<A> => {
  const end = items.findIndex((item) => !test(item))
  return items.splice(0, end < 0 ? items.length : end)
}

export class HeldOutput {
  readonly #sendWhileSaving: boolean
  readonly #observer: Watching
  readonly #steps: Array<HeldStep> = []
  readonly #asides: Array<HeldAsides> = []
  readonly #unobserved: Array<TakenStep> = []
  /** The replies of the released steps. */
  readonly #replies: Array<PreparedReply> = []
  /** The version on disk. */
  saved: Version
  /** The version in memory. It subsumes all earlier ones, so one fsync saves them together (group commit). */
  latest: Version
  /** The size of the messages that the waiting steps have consumed. */
  receivedBytes = 0

  constructor(state: Persistent, sendWhileSaving: boolean, observer: Watching) {
    this.saved = this.latest = { state, sequence: 0 }
    this.#sendWhileSaving = sendWhileSaving
    this.#observer = observer
  }

  get isFull(): boolean {
    return this.#steps.length >= maxSteps
  }

  /** Whether everything is saved and released. */
  get isSettled(): boolean {
    return this.saved === this.latest && this.#steps.length === 0 && this.#asides.length === 0
  }

  /** Whether the output of a new step would wait for an fsync. */
  get isBlocked(): boolean {
    return !this.#steps.every(this.#isFree)
  }

  /** Whether some output is free to leave. */
  get isReady(): boolean {
    const [step, aside] = [this.#steps[0], this.#asides[0]]
    return (step !== undefined && this.#isFree(step)) || (aside !== undefined && this.#isAsideFree(aside))
  }

  /** Whether `s` may act on what it has committed, and send its entries, before they are on its own disk. */
  mayRunAhead(s: Server): boolean {
    return this.#sendWhileSaving && MaySendUnsaved(s, lastTerm(this.saved.state.log))
  }

  /** About how many bytes the record of `latest` writes. The server's own snapshot is already staged on disk. */
  bytesOf({ log, snapshot }: StorageRecord): number {
    if (snapshot === undefined) return log.append.reduce((bytes, entry) => bytes + Size(entry), 0)
    const { state } = this.latest
    const isStaged = this.#steps.some(({ taken: { action, step } }) =>
      action === "SnapshotAction" && step.server.snapshot === state.snapshot
    )
    return logSize(state.log) + (isStaged ? 0 : snapshotSize(snapshot))
  }

  /** Holds a step's output. With `only`, the messages to other servers are dropped: any message may be lost. */
  add(taken: TakenStep, replies: ReadonlyArray<PreparedReply>, only: ReadonlyArray<ServerId> | undefined): void {
    const { consumed, number } = taken
    const parcels: Array<Parcel> = []
    let position = 0
    let sequence: number | undefined
    for (const effect of perform(taken.step)) {
      if (effect.type === "send") {
        sequence ??= this.latest.sequence
        position++
        if (only?.includes(effect.message.dest) ?? true) parcels.push({ number, position, message: effect.message })
      } else if (!samePersistent(this.latest.state, effect.state)) {
        this.latest = { state: effect.state, sequence: number }
      }
    }
    if (consumed !== undefined) this.receivedBytes += weight(consumed.message)
    this.#unobserved.push(taken)
    this.#steps.push({ taken, parcels, replies, sequence: sequence ?? this.latest.sequence })
  }

  /** Holds replies behind the steps so far and, with `needsDisk`, until those steps are on this server's disk. */
  addAside(replies: ReadonlyArray<PreparedReply>, needsDisk: boolean): void {
    if (replies.length === 0) return
    const after = this.#steps.at(-1)?.taken.number ?? 0
    this.#asides.push({ replies, after, sequence: needsDisk ? this.latest.sequence : 0 })
  }

  /** Shows the new steps to the observer, which must see each before it is saved or released. */
  observe(): void {
    if (this.#unobserved.length > 0) this.#observer.taken(this.#unobserved.splice(0))
  }

  /**
   * A new snapshot waits for its save, so others never see more of an unsaved state than its new entries. New entries
   * also wait behind a backlog of more than one batch: fast followers would otherwise commit ever more than a slow disk
   * takes, and the next wait would be for one very long save.
   */
  readonly #isFree = ({ sequence, taken: { before, step: { server } } }: HeldStep): boolean => {
    if (sequence <= this.saved.sequence) return true
    const { log, snapshot } = this.saved.state
    if (!this.mayRunAhead(server) || server.snapshot !== snapshot) return false
    if (server.log === before.log) return true
    const { maxBatchBytes, maxUncommittedBytes } = server.settings
    return sizeOf(server.log, lastIndex(log) + 1, lastIndex(before.log)) <= Math.min(maxBatchBytes, maxUncommittedBytes)
  }

  readonly #isAsideFree = (aside: HeldAsides): boolean =>
    aside.after < (this.#steps[0]?.taken.number ?? Infinity) && aside.sequence <= this.saved.sequence

  #release(test: (step: HeldStep) => boolean): ReadonlyArray<HeldStep> {
    this.observe()
    const free = takeWhile(this.#steps, test)
    if (free.length > 0) this.#observer.durable(free.map(({ taken }) => taken))
    for (const { replies, taken: { consumed } } of free) {
      for (const reply of replies) this.#replies.push(reply)
      if (consumed !== undefined) this.receivedBytes -= weight(consumed.message)
    }
    return free
  }

  /** Removes and returns the messages that are free to leave. */
  release(): ReadonlyArray<Parcel> {
    const free = this.#release(this.#isFree)
    const parcels: Array<Parcel> = []
    for (const held of free) for (const parcel of held.parcels) parcels.push(parcel)
    return parcels
  }

  /** Delivers the replies that are free to leave. A step with messages waits for `release`. */
  deliverReplies(): void {
    this.#release((step) => step.parcels.length === 0 && this.#isFree(step))
    const asides = takeWhile(this.#asides, this.#isAsideFree)
    for (const reply of this.#replies.splice(0)) reply()
    for (const { replies } of asides) for (const reply of replies) reply()
  }
}
