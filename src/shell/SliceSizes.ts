/**
 * The sizes at which a server cuts large data and long work into slices. No result depends on them. A simulation draws
 * tiny ones, so that a short run crosses many of these boundaries.
 */
import * as Context from "effect/Context"

export interface SliceSizes {
  /** A log segment of this many bytes is finished, and the next commit begins a new one. */
  readonly segmentBytes: number
  /** Messages to a peer share a frame up to this size, and a larger message is sent in fragments. */
  readonly largeMessageBytes: number
  /** The bytes of a frame in one fragment. */
  readonly fragmentBytes: number
  /** The characters in one chunk of a snapshot. */
  readonly snapshotChunk: number
  /** The same for a migrating shard. Absent: the default of `src/shards/MigrationChunks.ts`. */
  readonly shardChunk?: number
  /** The keys that expire in one turn of the loop. */
  readonly expiriesPerTurn: number
}

export const usualSliceSizes: SliceSizes = {
  segmentBytes: 16 * 2 ** 20,
  largeMessageBytes: 2 ** 18,
  // The size of one socket read.
  fragmentBytes: 2 ** 16,
  // V8's garbage collector copies shorter strings while they are young.
  snapshotChunk: 2 ** 17,
  // A few milliseconds of work.
  expiriesPerTurn: 4096
}

export const SliceSizes = Context.Reference<SliceSizes>("lockstep/shell/SliceSizes", {
  defaultValue: () => usualSliceSizes
})
