/**
 * Stable storage of one server: what Figure 2 calls persistent state, and the snapshot of Figure 13.
 *
 * The contract, which test/src/shell/storage holds every layer to:
 * - `save` has succeeded only when its record is durable. After a crash at any moment the disk holds all of a record or
 *   nothing of it, and never one without those saved before it.
 * - A caller starts a save only after its previous one has ended. The event loop goes on meanwhile.
 * - After a write or a sync has failed nobody knows what is durable: everything is refused from then on (`stopped`), and
 *   the server must end. The save that failed, or was interrupted, may be found on the disk after all, or not.
 * - What can't be read is an error and never left out, but for a tail that a crash has cut short, which no save waited for.
 */
import * as Context from "effect/Context"
import * as Data from "effect/Data"
import type * as Effect from "effect/Effect"
import * as Runtime from "effect/Runtime"
import type { Entry, Index, Log, ServerId, Snapshot, Term } from "../raft/Server.ts"

/** Figure 2, persistent state on all servers, and the snapshot that replaces what the log no longer holds (7). */
export interface Persistent {
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly log: Log
  readonly snapshot: Snapshot
}

/** What replaces the log up to and including `lastIncludedIndex`. */
export interface SnapshotChange extends Snapshot {
  readonly lastIncludedIndex: Index
  readonly lastIncludedTerm: Term
}

/** One batch's worth of change, saved as a whole. */
export interface StorageRecord {
  /** Of the last step that it covers, by the server's own count from 1: it grows from record to record. */
  readonly sequence: number
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  /** The new log is the old one up to and including index `keep`, then `append`. */
  readonly log: { readonly keep: Index; readonly append: ReadonlyArray<Entry> }
  /** Replaces what the log holds up to its last included index, before the change to the log. */
  readonly snapshot?: SnapshotChange
}

/** What the durable records amount to. */
export interface Durable extends Omit<Persistent, "snapshot"> {
  /** The last record's. */
  readonly sequence: number
  /** The last one, if there was any; its index and term are the log's `lastIncludedIndex` and `lastIncludedTerm`. */
  readonly snapshot: Snapshot | null
}

/** Where the durable records end. All numbers are 0 before the first record. */
export interface StoredEnd {
  /** The last record's. */
  readonly sequence: number
  /** The current term, and the last index of the log or its snapshot. */
  readonly term: Term
  readonly index: Index
}

export interface Fault {
  /**
   * `corrupt`: what is stored isn't what was written. `foreign`: it isn't ours, or of another version.
   * `locked`: another process has it. `failed`: the disk refused. `stopped`: closed, or something failed before.
   */
  readonly kind: "corrupt" | "foreign" | "locked" | "failed" | "stopped"
  readonly file: string
  /** In bytes, where the file can't be read. */
  readonly offset?: number
  readonly reason: string
}

/** The world failed, not the program. A server that meets one ends, and a person decides. */
export class StorageError extends Data.TaggedError("StorageError")<Fault> {
  override readonly message = this.offset === undefined
    ? `${this.file}: ${this.reason}`
    : `${this.file}, byte ${this.offset}: ${this.reason}`
  override readonly [Runtime.errorExitCode] = 2
}

export class Storage extends Context.Service<Storage, {
  /** What is durable now; `undefined` if nothing was ever saved here. */
  readonly load: Effect.Effect<Durable | undefined, StorageError>
  /** Completes when the record is durable. A record that doesn't follow from what is stored is a defect, and not written. */
  readonly save: (record: StorageRecord) => Effect.Effect<void, StorageError>
  /**
   * Writes the pieces of a snapshot ahead of the record that will have this very array, while other records are saved: theirs
   * needn't wait for a large state then. It promises nothing, and a record may have a snapshot that was never staged.
   */
  readonly stage: (data: Snapshot["data"]) => Effect.Effect<void, StorageError>
  /** Never ahead of what is durable, and never behind a save that has succeeded. It does not wait for the disk. */
  readonly end: Effect.Effect<StoredEnd>
  /**
   * Completes once a save has begun a new part of the storage since the last call, of which there is one at a time: the
   * first save after opening, a save with a snapshot, the save after that, or the first save in a segment.
   */
  readonly newSegment: Effect.Effect<void>
}>()("lockstep/shell/Storage") {}
