/**
 * The writer saves the accumulated steps with one fsync, and sends the messages and client replies that `HeldOutput`
 * releases. Each of the two jobs has a fiber, so output that is free to leave never waits for a running fsync.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { Size } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"
import { Histogram, startTime } from "../Histogram.ts"
import type { Persistent, Storage, StorageError, StorageRecord } from "../Storage.ts"
import type { Transport } from "../Transport.ts"
import { logSize, snapshotSize } from "./Compaction.ts"
import type { DiskWatch } from "./DiskWatch.ts"
import { Heartbeats } from "./Heartbeats.ts"
import type { HeldOutput } from "./HeldOutput.ts"
import type { Watching } from "./Observer.ts"
import { recordBetween } from "./Perform.ts"
import { ProbeThrottle } from "./ProbeThrottle.ts"
import type { Work } from "./Steps.ts"

/** The maximum number of steps that wait for the disk. */
const maxPendingSteps = 8192

export interface WriterOptions {
  readonly held: HeldOutput
  readonly storage: Storage["Service"]
  readonly transport: Transport["Service"]
  readonly observer: Watching
  readonly disk: DiskWatch
  readonly clock: Clock.Clock
  /** Runs after each save, with its duration on `clock`. */
  readonly onSaved: (milliseconds: number) => void
}

/** About how many bytes the record writes. A snapshot rewrites the log. */
const bytesOf = ({ log, snapshot }: StorageRecord, held: HeldOutput): number =>
  snapshot === undefined
    ? log.append.reduce((bytes, entry) => bytes + Size(entry), 0)
    : logSize(held.latest.state.log) + (held.isSnapshotStaged ? 0 : snapshotSize(snapshot))

/** Runs the job whenever the latch has opened. */
const onDemand = <E>(latch: Latch.Latch, job: () => Effect.Effect<void, E>): Effect.Effect<never, E> =>
  Effect.forever(Effect.flatMap(latch.await, () => {
    latch.closeUnsafe()
    return job()
  }))

export class Writer {
  readonly #options: WriterOptions
  readonly count = { saves: 0, sent: 0 }
  /** How long each save took, with its fsync. */
  readonly fsync: Histogram = new Histogram()
  readonly #toSave = Latch.makeUnsafe(false)
  readonly #toSend = Latch.makeUnsafe(false)
  readonly #room = Latch.makeUnsafe(true)
  readonly #idle = Latch.makeUnsafe(true)
  readonly #heartbeats = new Heartbeats()
  readonly #probes = new ProbeThrottle()

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /** The state on disk. */
  get saved(): Persistent {
    return this.#options.held.saved.state
  }

  /** Waits until all work is saved and sent. */
  get idle(): Effect.Effect<void> {
    return this.#idle.await
  }

  /** Queues work, and waits while the queue is full. */
  add(work: Work): Effect.Effect<void> {
    const { disk, held, transport } = this.#options
    held.add(work)
    if (held.size >= maxPendingSteps) this.#room.closeUnsafe()
    this.#idle.closeUnsafe()
    // The save goes first.
    if (held.latest !== held.saved) this.#toSave.openUnsafe()
    this.#toSend.openUnsafe()
    const heartbeat = work.steps.findLast(({ action, only }) =>
      action === "HeartbeatTimeoutAction" && only === undefined
    )
    // Repeated heartbeats would keep a leader in office that can commit nothing.
    const resent = heartbeat === undefined || disk.isStalled
      ? []
      : this.#heartbeats.again(heartbeat.step.server, held.isBlocked)
    return resent.length === 0 ? this.#room.await : Effect.andThen(transport.send(resent), this.#room.await)
  }

  readonly #save = Effect.fnUntraced({ self: this }, function*() {
    const { clock, disk, held, onSaved, storage } = this.#options
    const { latest, saved } = held
    const record = recordBetween(saved.state, latest.state, latest.sequence)
    if (record === undefined) return
    const start = startTime()
    const startedAt = now(clock)
    yield* disk.watch(bytesOf(record, held), storage.save(record))
    this.count.saves++
    this.fsync.observeSince(start)
    const milliseconds = now(clock) - startedAt
    held.saved = latest
    this.#toSend.openUnsafe()
    onSaved(milliseconds)
  })

  /** Client replies come last, because a client that gets one continues at once. */
  readonly #send = Effect.fnUntraced({ self: this }, function*() {
    const { disk, held, observer, transport } = this.#options
    const { asides, parcels, steps } = held.release()
    if (held.size < maxPendingSteps) this.#room.openUnsafe()
    if (steps.length > 0) yield* observer.durable(steps)
    // A stalled disk silences the server, also if the write that hangs is not one that this output waits for.
    const outgoing = disk.isStalled
      ? []
      : this.#probes.leave(
        parcels,
        (step) => steps.some(({ action, number }) => number === step && action === "HeartbeatTimeoutAction")
      )
    this.count.sent += outgoing.length
    this.#heartbeats.leave(outgoing)
    if (outgoing.length > 0) yield* transport.send(outgoing)
    for (const { answers } of steps) for (const reply of answers) reply()
    for (const reply of asides) reply()
    if (held.isSettled) this.#idle.openUnsafe()
  })

  /** The writer's fibers, which fail when the disk fails. */
  readonly run: Effect.Effect<never, StorageError> = Effect.raceFirst(
    onDemand(this.#toSave, this.#save),
    onDemand(this.#toSend, this.#send)
  )
}
