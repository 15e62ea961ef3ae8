/**
 * Builds snapshots chunk by chunk, and yields to other work in between. The state machine's state is an immutable
 * value, so it does not change meanwhile (7).
 */
import * as Clock from "effect/Clock"
import type * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Machine } from "../../raft/Machine.ts"
import type { Index, Server, ServerId, Snapshot } from "../../raft/Server.ts"
import { errorMessage } from "../../wire/errors.ts"
import { now } from "../../wire/Timer.ts"
import type { Configuration } from "../Configuration.ts"
import { SliceSizes } from "../SliceSizes.ts"
import type { Storage, StorageError } from "../Storage.ts"
import type { CatchUp } from "./CatchUp.ts"
import {
  isAwaited,
  LogMeter,
  logLimit,
  postponedLogLimit,
  snapshotIsDue,
  snapshotPays,
  snapshotSize
} from "./Compaction.ts"
import { tell } from "./Requests.ts"
import type { PreparedReply } from "./Requests.ts"

/** The pause after a snapshot that could not be encoded. */
export const snapshotRetryMs = 10_000

/** A log that takes this long to apply is compacted, whatever its size. */
const maxReplayMs = 2000

/** Such a log must also take this many times as long as a snapshot. */
const replayRatio = 4

/** The assumed speed of saving a snapshot, in bytes per millisecond. */
const savingSpeed = 10_000

interface LogLimits {
  readonly snapshot: Snapshot
  readonly bytes: number
  /** The limit while a follower receives the snapshot. */
  readonly postponed: number
  /** The estimated time to save a snapshot of this size. */
  readonly savingMs: number
}

const logLimits = (configuration: Configuration, server: Server): LogLimits => ({
  snapshot: server.snapshot,
  bytes: logLimit(configuration, server),
  postponed: postponedLogLimit(configuration.maxRaftStateBytes, server.snapshot),
  savingMs: snapshotSize(server.snapshot) / savingSpeed
})

export class Snapshots<State> {
  readonly #machine: Pick<Machine<State, never, unknown>, "piecesOf" | "size">
  readonly #configuration: Configuration
  readonly #id: ServerId
  readonly #meter: LogMeter
  /** The limit for the log after this snapshot. */
  #limit: LogLimits
  /** The state of the snapshot in progress. */
  #source: { readonly index: Index; readonly state: State } | undefined
  readonly #started = Latch.makeUnsafe(false)
  /** The callers that wait for that snapshot. */
  readonly #callers: Array<Deferred.Deferred<Index>> = []
  /** The message of the error that ended the latest attempt, if one did. */
  error: string | undefined
  /** Whether an attempt has failed recently. Only an operator starts the next one meanwhile. */
  isPaused = false
  /** The time spent on applying entries since the latest snapshot began. A restart would spend it again. */
  replayMs = 0
  /** The time spent on encoding that snapshot. */
  #encodingMs = 0

  constructor(
    machine: Pick<Machine<State, never, unknown>, "piecesOf" | "size">,
    configuration: Configuration,
    server: Server
  ) {
    this.#machine = machine
    this.#configuration = configuration
    this.#id = server.id
    this.#meter = new LogMeter(server.log)
    this.#limit = logLimits(configuration, server)
  }

  /** The size of the log in bytes. */
  logBytes({ log }: Server): number {
    return this.#meter.measure(log)
  }

  /** The store's machines, which have a `size`, go by bytes alone: their entries take time in proportion to those. */
  get #isSlowToReplay(): boolean {
    return this.#machine.size === undefined && this.#configuration.maxRaftStateBytes >= 0
      && this.replayMs >= Math.max(maxReplayMs, replayRatio * (this.#encodingMs + this.#limit.savingMs))
  }

  isDue(server: Server, state: State, catchUp: Pick<CatchUp, "isTransferring">): boolean {
    const { lastApplied, log, snapshot } = server
    if (snapshot !== this.#limit.snapshot) this.#limit = logLimits(this.#configuration, server)
    const size = this.logBytes(server)
    if (snapshotIsDue(server, this.#limit.bytes, size) || this.#isSlowToReplay)
      return size >= this.#limit.postponed || !catchUp.isTransferring(server)
    const { maxRaftStateBytes } = this.#configuration
    return lastApplied > log.lastIncludedIndex
      && snapshotPays(maxRaftStateBytes, size, this.#machine.size?.bytes(state) ?? Infinity) && isAwaited(server)
  }

  /**
   * Starts a snapshot, unless one is in progress or no new entry is applied. Returns whether one is in progress now.
   */
  begin({ lastApplied, log }: Server, state: State): boolean {
    if (this.#source === undefined && lastApplied > log.lastIncludedIndex) {
      this.#source = { index: lastApplied, state }
      this.replayMs = this.#encodingMs = 0
      this.#started.openUnsafe()
    }
    return this.#source !== undefined
  }

  /** Adds a caller that waits for the snapshot in progress. */
  want(caller: Deferred.Deferred<Index>): void {
    this.#callers.push(caller)
  }

  /** Records that the snapshot is complete, and releases its state. */
  made(): void {
    this.#source = undefined
  }

  /** The replies to the waiting callers: the last index that the latest snapshot covers. */
  tell(index: Index): ReadonlyArray<PreparedReply> {
    return this.#callers.splice(0).map((caller) => tell(caller, index))
  }

  /**
   * The fiber that builds snapshots, and writes most of each to disk before any step refers to it. `onBuilt` receives
   * the index and the chunks, or no chunks if the state could not be encoded.
   */
  run(
    stage: Storage["Service"]["stage"],
    onBuilt: (index: Index, chunks: ReadonlyArray<string> | undefined) => void
  ): Effect.Effect<never, StorageError> {
    return this.#started.await.pipe(
      Effect.andThen(Effect.gen({ self: this }, function*() {
        this.#started.closeUnsafe()
        const { index, state } = this.#source!
        const chunks: Array<string> = []
        const [clock, { snapshotChunk }] = [yield* Clock.Clock, yield* SliceSizes]
        try {
          let resumed = now(clock)
          for (const chunk of this.#machine.piecesOf(state, snapshotChunk)) {
            chunks.push(chunk)
            this.#encodingMs += now(clock) - resumed
            yield* Effect.yieldNow
            resumed = now(clock)
          }
        } catch (error) {
          return yield* this.#giveUp(error, () => onBuilt(index, undefined))
        }
        this.error = undefined
        yield* stage(chunks)
        onBuilt(index, chunks)
      })),
      Effect.forever
    )
  }

  /** The log still holds every entry, so the server goes on. A later state may be one that can be encoded. */
  readonly #giveUp = Effect.fnUntraced({ self: this }, function*(error: unknown, report: () => void) {
    const message = errorMessage(error)
    const warning = Effect.logWarning(`a snapshot failed, so the log keeps growing: ${message}`)
    if (message !== this.error) yield* Effect.annotateLogs(warning, { server: this.#id })
    this.error = message
    this.isPaused = true
    report()
    yield* Effect.timeoutOption(this.#started.await, snapshotRetryMs)
    this.isPaused = false
  })
}
