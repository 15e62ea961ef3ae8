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
import type { PreparedReply } from "./Requests.ts"
import type { PendingStep, Work } from "./Steps.ts"

/** The maximum number of steps that wait for the disk. */
const maxPendingSteps = 8192

/** Steps and their outgoing messages. */
interface Output {
  readonly steps: Array<PendingStep>
  readonly parcels: Array<Parcel>
}

interface GroupCommit {
  /** The output that precedes the first change of persistent state, and so need not wait for the fsync. */
  readonly atOnce: Output
  /** `undefined`: there is nothing to save. */
  readonly record: StorageRecord | undefined
  /** The persistent state after the save. */
  readonly saved: Persistent
  readonly afterwards: Output
}

/**
 * The effects of several steps under one fsync (group commit): the last state that they save subsumes the earlier ones,
 * so a crash loses all of them or none.
 */
const groupCommit = (before: Persistent, steps: ReadonlyArray<PendingStep>): GroupCommit => {
  const atOnce: Output = { steps: [], parcels: [] }
  const afterwards: Output = { steps: [], parcels: [] }
  let saved = before
  let sequence = 0
  for (const taken of steps) {
    const { number } = taken
    let position = 0
    for (const effect of perform(taken.step)) {
      if (effect.type === "send") {
        const { parcels } = saved === before ? atOnce : afterwards
        position++
        if (taken.only?.includes(effect.message.dest) ?? true)
          parcels.push({ number, position, message: effect.message })
      } else if (!samePersistent(saved, effect.state)) {
        saved = effect.state
        sequence = number
      }
    }
    ;(saved === before ? atOnce : afterwards).steps.push(taken)
  }
  return { atOnce, record: recordBetween(before, saved, sequence), saved, afterwards }
}

/**
 * About how many bytes the record writes. A snapshot rewrites the log, and the server's own snapshot is already staged.
 */
const bytesOf = ({ log, snapshot }: StorageRecord, saved: Persistent, steps: ReadonlyArray<PendingStep>): number => {
  if (snapshot === undefined) return log.append.reduce((bytes, entry) => bytes + Size(entry), 0)
  const isStaged = steps.some(({ action, step }) =>
    action === "SnapshotAction" && step.server.snapshot === saved.snapshot
  )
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
  /** The state on disk. */
  #saved: Persistent
  /** The next batch. */
  #next: { readonly steps: Array<PendingStep>; readonly asides: Array<PreparedReply> } = { steps: [], asides: [] }
  readonly #work = Latch.makeUnsafe(false)
  readonly #room = Latch.makeUnsafe(true)
  readonly #idle = Latch.makeUnsafe(true)
  readonly #heartbeats = new Heartbeats()
  readonly #probes = new ProbeThrottle()
  #isSaving = false

  constructor(
    saved: Persistent,
    storage: Storage["Service"],
    transport: Transport["Service"],
    observer: Watching,
    disk: DiskWatch
  ) {
    this.#disk = disk
    this.#saved = saved
    this.#storage = storage
    this.#transport = transport
    this.#observer = observer
  }

  get saved(): Persistent {
    return this.#saved
  }

  /** Waits until all work is done. */
  get idle(): Effect.Effect<void> {
    return this.#idle.await
  }

  /** Queues work, and waits while the queue is full. */
  add({ asides, steps }: Work): Effect.Effect<void> {
    for (const step of steps) this.#next.steps.push(step)
    for (const reply of asides) this.#next.asides.push(reply)
    if (this.#next.steps.length >= maxPendingSteps) this.#room.closeUnsafe()
    this.#idle.closeUnsafe()
    this.#work.openUnsafe()
    const heartbeat = steps.findLast(({ action, only }) => action === "HeartbeatTimeoutAction" && only === undefined)
    // Repeated heartbeats would keep a leader in office that can commit nothing.
    const resent = heartbeat === undefined || this.#disk.isStalled
      ? []
      : this.#heartbeats.again(heartbeat.step.server, this.#isSaving)
    return resent.length === 0 ? this.#room.await : Effect.andThen(this.#transport.send(resent), this.#room.await)
  }

  /** The writer's fiber, which fails when the disk fails. */
  readonly run: Effect.Effect<never, StorageError> = this.#work.await.pipe(
    Effect.andThen(Effect.suspend(() => {
      const all = this.#next
      this.#next = { steps: [], asides: [] }
      this.#work.closeUnsafe()
      this.#room.openUnsafe()
      return this.#commit(all)
    })),
    Effect.tap(() =>
      Effect.sync(() => {
        if (this.#next.steps.length === 0 && this.#next.asides.length === 0) this.#idle.openUnsafe()
      })
    ),
    Effect.forever
  )

  /** Output that need not wait is sent during the fsync, such as the replies to one batch while the next is saved. */
  readonly #commit = Effect.fnUntraced({ self: this }, function*({ asides, steps }: Work) {
    const { afterwards, atOnce, record, saved } = groupCommit(this.#saved, steps)
    if (record === undefined) yield* this.#emit(atOnce)
    else {
      this.#isSaving = true
      const start = startTime()
      const save = this.#disk.watch(bytesOf(record, saved, steps), this.#storage.save(record))
      if (isEmpty(atOnce)) yield* save
      else {
        const saving = yield* Effect.forkChild(save, { startImmediately: true })
        // The save goes first.
        yield* Effect.yieldNow
        yield* this.#emit(atOnce)
        yield* Fiber.join(saving)
      }
      this.#isSaving = false
      this.count.saves++
      this.fsync.observeSince(start)
      this.#saved = saved
      yield* this.#emit(afterwards)
    }
    for (const reply of asides) reply()
  })

  /** Client replies come last, because a client that gets one continues at once. */
  readonly #emit = Effect.fnUntraced({ self: this }, function*({ parcels, steps }: Output) {
    if (steps.length > 0) yield* this.#observer.durable(steps)
    // The write that hangs may be a snapshot's, which does not hold up the writer.
    const outgoing = this.#disk.isStalled
      ? []
      : this.#probes.leave(
        parcels,
        (step) => steps.some(({ action, number }) => number === step && action === "HeartbeatTimeoutAction")
      )
    this.count.sent += outgoing.length
    this.#heartbeats.leave(outgoing)
    if (outgoing.length > 0) yield* this.#transport.send(outgoing)
    for (const { answers } of steps) for (const reply of answers) reply()
  })
}

const isEmpty = ({ parcels, steps }: Output): boolean => steps.length === 0 && parcels.length === 0
