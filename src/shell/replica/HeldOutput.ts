/**
 * The messages and replies that wait for the disk. They leave in the order of their steps, each once its step is saved.
 * With `sendWhileSaving`, the output of a leader need not wait for the entries that the leader has appended.
 */
import { lastIndex, lastTerm, sizeOf } from "../../raft/Server.ts"
import type { Server } from "../../raft/Server.ts"
import { MaySendUnsaved } from "../../raft/Unsaved.ts"
import type { Persistent } from "../Storage.ts"
import type { Parcel } from "../Transport.ts"
import { perform, samePersistent } from "./Perform.ts"
import type { PreparedReply } from "./Requests.ts"
import type { PendingStep, Work } from "./Steps.ts"

/** A persistent state, and the number of the step that led to it. The state of the start has the number 0. */
export interface Version {
  readonly state: Persistent
  readonly sequence: number
}

interface HeldStep {
  readonly taken: PendingStep
  readonly parcels: ReadonlyArray<Parcel>
  /** The version that the output depends on. */
  readonly sequence: number
}

/** Replies that wait until the step `after` is released, and the version `sequence` is saved. */
interface HeldAsides {
  readonly replies: ReadonlyArray<PreparedReply>
  readonly after: number
  readonly sequence: number
}

/** Output that is free to leave. */
export interface Released {
  readonly steps: ReadonlyArray<PendingStep>
  readonly parcels: ReadonlyArray<Parcel>
  readonly asides: ReadonlyArray<PreparedReply>
}

/** Removes and returns the longest prefix whose items all pass the test. */
const takeWhile = <A>(items: Array<A>, test: (item: A) => boolean): ReadonlyArray<A> => {
  const end = items.findIndex((item) => !test(item))
  return items.splice(0, end < 0 ? items.length : end)
}

export class HeldOutput {
  readonly #sendWhileSaving: boolean
  readonly #steps: Array<HeldStep> = []
  readonly #asides: Array<HeldAsides> = []
  /** The version on disk. */
  saved: Version
  /** The version in memory. It subsumes all earlier ones, so one fsync saves them together (group commit). */
  latest: Version

  constructor(state: Persistent, sendWhileSaving: boolean) {
    this.saved = this.latest = { state, sequence: 0 }
    this.#sendWhileSaving = sendWhileSaving
  }

  /** The number of steps that wait. */
  get size(): number {
    return this.#steps.length
  }

  /** Whether everything is saved and released. */
  get isSettled(): boolean {
    return this.saved === this.latest && this.#steps.length === 0 && this.#asides.length === 0
  }

  /** Whether the output of a new step would wait for an fsync. */
  get isBlocked(): boolean {
    return !this.#steps.every(this.#isFree)
  }

  /** Whether the latest snapshot is unsaved and the server's own, so that most of it is already staged on disk. */
  get isSnapshotStaged(): boolean {
    return this.#steps.some(({ taken: { action, step } }) =>
      action === "SnapshotAction" && step.server.snapshot === this.latest.state.snapshot
    )
  }

  /** Whether `s` may act on what it has committed, and send its entries, before they are on its own disk. */
  mayRunAhead(s: Server): boolean {
    return this.#sendWhileSaving && MaySendUnsaved(s, lastTerm(this.saved.state.log))
  }

  add({ asides, needsDisk, steps }: Work): void {
    for (const taken of steps) this.#steps.push(this.#hold(taken))
    if (asides.length === 0) return
    const after = this.#steps.at(-1)?.taken.number ?? 0
    this.#asides.push({ replies: asides, after, sequence: needsDisk ? this.latest.sequence : 0 })
  }

  #hold(taken: PendingStep): HeldStep {
    const { number, only } = taken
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
    return { taken, parcels, sequence: sequence ?? this.latest.sequence }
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

  /** Removes and returns the output that is free to leave. */
  release(): Released {
    const free = takeWhile(this.#steps, this.#isFree)
    const next = this.#steps[0]?.taken.number ?? Infinity
    const asides = takeWhile(this.#asides, ({ after, sequence }) => after < next && sequence <= this.saved.sequence)
    const parcels: Array<Parcel> = []
    for (const held of free) for (const parcel of held.parcels) parcels.push(parcel)
    return { steps: free.map(({ taken }) => taken), parcels, asides: asides.flatMap(({ replies }) => replies) }
  }
}
