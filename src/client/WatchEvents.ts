/** What a server sends to a watcher of one shard, or of the unsharded store. */
import type { Shard } from "../shards/Configs.ts"
import type { Answer } from "./Servers.ts"

/** A key and its new value; `null`: the key is gone. `expired`: its TTL ended. */
export type KeyChange = readonly [key: string, value: string | null, expired?: true]

/**
 * The parts up to one with `isLast` lead from one view to the next, and the first view is the whole listing. A later
 * view without changes is a keepalive. When a watch ends, the parts of an unfinished view are void.
 */
export interface ViewPart {
  readonly changes: ReadonlyArray<KeyChange>
  readonly isLast: boolean
  /** The epoch of the cluster, which a restore changes. */
  readonly epoch: number
}

export interface WatchRequest {
  readonly prefix: string
  /** Required in a sharded cluster, and absent otherwise. */
  readonly shard?: Shard | undefined
  /**
   * `false`: the first view is empty, and only marks the moment from which changes are sent. The watch reports the
   * events of each entry, so a key may repeat in a view. It does not pause for a full connection.
   */
  readonly lists: boolean
}

/** The receiver of a watch. `end` may be called before `Watch` returns; nothing follows `end` or `close`. */
export interface WatchSink {
  /** Takes the part. `false`: the connection is full now, and gets no further part until `resume`. */
  readonly send: (part: ViewPart) => boolean
  readonly end: (answer: Answer<never>) => void
}

export interface WatchHandle {
  /** Reports that the connection has room again. */
  readonly resume: () => void
  readonly close: () => void
}

export type Watch = (request: WatchRequest, sink: WatchSink) => WatchHandle

/** The longest time for which a healthy server sends nothing to a watcher that reads. */
export const keepaliveMs = 1000
