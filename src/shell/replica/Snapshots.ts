/**
 * Builds snapshots chunk by chunk, and yields to other work in between. The state machine's state is an immutable
 * value, so it does not change meanwhile (7).
 */
import type * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Machine } from "../../raft/Machine.ts"
import type { Index, Server, Snapshot } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import type { Storage, StorageError } from "../Storage.ts"
import type { CatchUp } from "./CatchUp.ts"
import { isAwaited, LogMeter, logLimit, postponedLogLimit, snapshotIsDue, snapshotPays } from "./Compaction.ts"
import { tell } from "./Requests.ts"
import type { Told } from "./Requests.ts"

/** Characters of a snapshot in a piece of it. V8 moves texts that are shorter than this about in its memory while they are new. */
const pieceSize = 2 ** 17

interface LogLimits {
  readonly snapshot: Snapshot
  readonly bytes: number
  /** The limit while a follower receives the snapshot. */
  readonly postponed: number
}

const logLimits = (configuration: Configuration, server: Server): LogLimits => ({
  snapshot: server.snapshot,
  bytes: logLimit(configuration, server),
  postponed: postponedLogLimit(configuration.maxRaftStateBytes, server.snapshot)
})

export class Snapshots<State> {
  readonly #machine: Pick<Machine<State, never, unknown>, "piecesOf" | "size">
  readonly #configuration: Configuration
  readonly #meter: LogMeter
  /** The limit for the log after this snapshot. */
  #limit: LogLimits
  /** What a snapshot is being made of. */
  #source: { readonly index: Index; readonly state: State } | undefined
  readonly #making = Latch.makeUnsafe(false)
  /** Where callers wait for it. */
  readonly #wanted: Array<Deferred.Deferred<Index>> = []

  constructor(machine: Pick<Machine<State, never, unknown>, "piecesOf" | "size">, configuration: Configuration, server: Server) {
    this.#machine = machine
    this.#configuration = configuration
    this.#meter = new LogMeter(server.log)
    this.#limit = logLimits(configuration, server)
  }

  /** What the log measures, in bytes. */
  logBytes({ log }: Server): number {
    return this.#meter.measure(log)
  }

  isDue(server: Server, state: State, catchUp: Pick<CatchUp, "isTransferring">): boolean {
    const { lastApplied, log, snapshot } = server
    if (snapshot !== this.#limit.snapshot) this.#limit = logLimits(this.#configuration, server)
    const size = this.logBytes(server)
    if (snapshotIsDue(server, this.#limit.bytes, size)) return size >= this.#limit.postponed || !catchUp.isTransferring(server)
    const { maxRaftStateBytes } = this.#configuration
    return lastApplied > log.lastIncludedIndex && snapshotPays(maxRaftStateBytes, size, this.#machine.size?.bytes(state) ?? Infinity) && isAwaited(server)
  }

  /** A snapshot begins to be made, unless one is under way or there is nothing new; whether one is under way now. */
  begin({ lastApplied, log }: Server, state: State): boolean {
    if (this.#source === undefined && lastApplied > log.lastIncludedIndex) {
      this.#source = { index: lastApplied, state }
      this.#making.openUnsafe()
    }
    return this.#source !== undefined
  }

  /** This one waits for the snapshot under way. */
  want(answer: Deferred.Deferred<Index>): void {
    this.#wanted.push(answer)
  }

  /** It is made, and what it is made of isn't needed any more. */
  made(): void {
    this.#source = undefined
  }

  /** Callers that wait for a snapshot hear what the latest one stands for. */
  tell(index: Index): ReadonlyArray<Told> {
    return this.#wanted.splice(0).map((answer) => tell(answer, index))
  }

  /** What makes them, and has most of them on disk before any step refers to it; `made` hears what the state was at an index. */
  run(
    { stage }: Pick<Storage["Service"], "stage">,
    made: (index: Index, pieces: ReadonlyArray<string>) => Effect.Effect<unknown>
  ): Effect.Effect<never, StorageError> {
    return this.#making.await.pipe(
      Effect.andThen(Effect.gen({ self: this }, function*() {
        this.#making.closeUnsafe()
        const { index, state } = this.#source!
        const pieces: Array<string> = []
        for (const piece of this.#machine.piecesOf(state, pieceSize)) {
          pieces.push(piece)
          yield* Effect.yieldNow
        }
        yield* stage(pieces)
        yield* made(index, pieces)
      })),
      Effect.forever
    )
  }
}
