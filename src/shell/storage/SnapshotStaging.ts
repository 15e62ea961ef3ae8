/**
 * The staging area for the chunks of a snapshot, which are written before its record. Only the latest snapshot is
 * staged. Other records are saved meanwhile, so heartbeats do not wait for a large state. SQLite writes the rows a few
 * at a time, and deletes those of the previous snapshot likewise. A received snapshot is written with its record.
 */
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import type { Snapshot } from "../../raft/Server.ts"
import type { StorageError } from "../Storage.ts"

type Data = Snapshot["data"]

export class Staging<Written> {
  readonly #write: (data: Data, isWanted: () => boolean) => Effect.Effect<Written, StorageError>
  readonly #writing = Semaphore.makeUnsafe(1)
  /** The snapshot whose chunks are being written, and the one whose chunks are complete. */
  #wanted: Data | undefined
  #staged: { readonly data: Data; readonly written: Written } | undefined

  /** `write` starts from the first chunk each time, and may stop early once `isWanted` is false. */
  constructor(write: (data: Data, isWanted: () => boolean) => Effect.Effect<Written, StorageError>) {
    this.#write = write
  }

  stage(data: Data): Effect.Effect<void, StorageError> {
    this.#wanted = data
    return this.#writing.withPermit(Effect.suspend(() => {
      this.#staged = undefined
      return Effect.map(this.#write(data, () => this.#wanted === data), (written) => {
        if (this.#wanted === data) this.#staged = { data, written }
      })
    }))
  }

  /** Stores the snapshot with these chunks, staged or not, and cancels any staging in progress. */
  store<A>(data: Data, store: (written: Written) => Effect.Effect<A, StorageError>): Effect.Effect<A, StorageError> {
    this.#wanted = undefined
    return this.#writing.withPermit(Effect.suspend(() => {
      const staged = this.#staged
      this.#staged = undefined
      return staged?.data === data ? store(staged.written) : Effect.flatMap(this.#write(data, () => true), store)
    }))
  }
}
