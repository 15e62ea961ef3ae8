/**
 * The writer persists the accumulated steps with one fsync, and only then sends their messages and client replies.
 * Memory may therefore run ahead of the disk, but no other process can observe that.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import { Size } from "../../raft/Server.ts"
import { Histogram, startTime } from "../Histogram.ts"
import type { Storage, StorageError, StorageRecord, Persistent } from "../Storage.ts"
import type { Parcel, Transport } from "../Transport.ts"
import { logSize, snapshotSize } from "./Compaction.ts"
import type { DiskWatch } from "./DiskWatch.ts"
import { Heartbeats } from "./Heartbeats.ts"
import type { Watching } from "./Observer.ts"
import { perform, recordBetween, samePersistent } from "./Perform.ts"
import { ProbeThrottle } from "./ProbeThrottle.ts"
import type { Told } from "./Requests.ts"
import type { UnderWay, Work } from "./Steps.ts"

/** Steps that may wait for the disk. */
const underWayLimit = 8192

/** What steps have to say. */
interface Speech {
  readonly steps: Array<UnderWay>
  readonly parcels: Array<Parcel>
}

interface Together {
  /** What comes before the first save that changes anything has nothing to wait for. */
  readonly atOnce: Speech
  /** `undefined`: there is nothing to save. */
  readonly record: StorageRecord | undefined
  /** What the disk holds then. */
  readonly saved: Persistent
  readonly afterwards: Speech
}

/**
 * The effects of several steps under one sync (group commit): the last state that they save stands for those before it, so a
 * crash loses all of them or none.
 */
const together = (before: Persistent, steps: ReadonlyArray<UnderWay>): Together => {
  const atOnce: Speech = { steps: [], parcels: [] }
  const afterwards: Speech = { steps: [], parcels: [] }
  let saved = before
  let sequence = 0
  for (const taken of steps) {
    const { number } = taken
    let position = 0
    for (const effect of perform(taken.step)) {
      if (effect.type === "send") {
        const { parcels } = saved === before ? atOnce : afterwards
        position++
        if (taken.only?.includes(effect.message.dest) ?? true) parcels.push({ number, position, message: effect.message })
      } else if (!samePersistent(saved, effect.state)) {
        saved = effect.state
        sequence = number
      }
    }
    (saved === before ? atOnce : afterwards).steps.push(taken)
  }
  return { atOnce, record: recordBetween(before, saved, sequence), saved, afterwards }
}

/** About how many bytes the record writes. A snapshot rewrites the log, and the server's own snapshot is already staged. */
const bytesOf = ({ log, snapshot }: StorageRecord, saved: Persistent, steps: ReadonlyArray<UnderWay>): number => {
  if (snapshot === undefined) return log.append.reduce((bytes, entry) => bytes + Size(entry), 0)
  const isStaged = steps.some(({ action, step }) => action === "SnapshotAction" && step.server.snapshot === saved.snapshot)
  return logSize(saved.log) + (isStaged ? 0 : snapshotSize(snapshot))
}

export class Writer {
  readonly #disk: DiskWatch
  readonly #storage: Storage["Service"]
  readonly #transport: Transport["Service"]
  readonly #observer: Watching
  readonly count = { saves: 0, sent: 0 }
  /** How long each save took, with its fsync. */
  readonly fsync: Histogram = new Histogram()
  /** What the disk holds. */
  #saved: Persistent
  /** What is carried out next. */
  #next: { readonly steps: Array<UnderWay>; readonly asides: Array<Told> } = { steps: [], asides: [] }
  readonly #work = Latch.makeUnsafe(false)
  readonly #room = Latch.makeUnsafe(true)
  readonly #idle = Latch.makeUnsafe(true)
  readonly #heartbeats = new Heartbeats()
  readonly #questions = new ProbeThrottle()
  #isSaving = false

  constructor(saved: Persistent, storage: Storage["Service"], transport: Transport["Service"], observer: Watching, disk: DiskWatch) {
    this.#disk = disk
    this.#saved = saved
    this.#storage = storage
    this.#transport = transport
    this.#observer = observer
  }

  get saved(): Persistent {
    return this.#saved
  }

  /** Waits until nothing is left to carry out. */
  get idle(): Effect.Effect<void> {
    return this.#idle.await
  }

  /** Takes over what is to be carried out. Waits while there is too much of it. */
  add({ asides, steps }: Work): Effect.Effect<void> {
    for (const step of steps) this.#next.steps.push(step)
    for (const told of asides) this.#next.asides.push(told)
    if (this.#next.steps.length >= underWayLimit) this.#room.closeUnsafe()
    this.#idle.closeUnsafe()
    this.#work.openUnsafe()
    const beat = steps.findLast(({ action, only }) => action === "HeartbeatTimeoutAction" && only === undefined)
    // Repeated heartbeats would keep a leader in office that can commit nothing.
    const again = beat === undefined || this.#disk.isStalled ? [] : this.#heartbeats.again(beat.step.server, this.#isSaving)
    return again.length === 0 ? this.#room.await : Effect.andThen(this.#transport.send(again), this.#room.await)
  }

  /** What carries it out; fails with the disk. */
  readonly run: Effect.Effect<never, StorageError> = this.#work.await.pipe(
    Effect.andThen(Effect.suspend(() => {
      const all = this.#next
      this.#next = { steps: [], asides: [] }
      this.#work.closeUnsafe()
      this.#room.openUnsafe()
      return this.#carryOut(all)
    })),
    Effect.tap(() =>
      Effect.sync(() => {
        if (this.#next.steps.length === 0 && this.#next.asides.length === 0) this.#idle.openUnsafe()
      })
    ),
    Effect.forever
  )

  /** What has nothing to wait for is said during the sync: answers to one batch while the next is on its way. */
  readonly #carryOut = Effect.fnUntraced({ self: this }, function*({ asides, steps }: Work) {
    const { afterwards, atOnce, record, saved } = together(this.#saved, steps)
    if (record === undefined) yield* this.#speak(atOnce)
    else {
      this.#isSaving = true
      const start = startTime()
      const save = this.#disk.watch(bytesOf(record, saved, steps), this.#storage.save(record))
      if (isSilent(atOnce)) yield* save
      else {
        const saving = yield* Effect.forkChild(save, { startImmediately: true })
        // The save goes first.
        yield* Effect.yieldNow
        yield* this.#speak(atOnce)
        yield* Fiber.join(saving)
      }
      this.#isSaving = false
      this.count.saves++
      this.fsync.observeSince(start)
      this.#saved = saved
      yield* this.#speak(afterwards)
    }
    for (const told of asides) told()
  })

  /** The answers are last, since a client that hears one goes on at once. */
  readonly #speak = Effect.fnUntraced({ self: this }, function*({ parcels, steps }: Speech) {
    if (steps.length > 0) yield* this.#observer.durable(steps)
    // The write that hangs may be a snapshot's, which does not hold up the writer.
    const leaving = this.#disk.isStalled ? [] : this.#questions.leave(parcels, (step) =>
      steps.some(({ action, number }) => number === step && action === "HeartbeatTimeoutAction"))
    this.count.sent += leaving.length
    this.#heartbeats.leave(leaving)
    if (leaving.length > 0) yield* this.#transport.send(leaving)
    for (const { answers } of steps) for (const told of answers) told()
  })
}

const isSilent = ({ parcels, steps }: Speech): boolean => steps.length === 0 && parcels.length === 0
