/**
 * The chunks that a leader sends to migrate a shard to another group. The migration starts while the source group still
 * serves the shard: a full copy first, then repeated rounds of changes. Little data therefore remains when the group
 * stops serving the shard, regardless of the shard's size.
 */
import type { Term } from "../raft/Server.ts"
import { partsOf } from "./ShardDiff.ts"
import { InitShard } from "./Group.ts"
import type { Departure, Piece } from "./Group.ts"

/**
 * The target size of a chunk's keys, values and cached replies, in UTF-16 units. The item that reaches this size is the
 * chunk's last.
 */
const defaultChunkSize = 256 * 1024

/**
 * One leader's copy of a shard, sent in rounds: first the full content, then in each round the changes since the
 * previous one. A leader has one copy for each configuration that migrates the shard, and keeps the copy for as long as
 * it leads. The next leader starts over.
 */
export class Copy {
  readonly #term: Term
  readonly #size: number
  /** The shard's content at the start of the round: the result of all chunks of this round and of earlier rounds. */
  #sent = InitShard
  /** The remaining chunks of the round; `undefined`: the round has ended. */
  #roundChunks: ReturnType<typeof partsOf> | undefined
  /** Whether the round is the last one. */
  #isLast = false
  /** The number of chunks produced in total, and before this round. */
  #chunkCount = 0
  #chunksBeforeRound = 0
  /** The length of the previous round in chunks, and whether rounds have stopped getting shorter. */
  #previousRoundLength = Infinity
  #hasConverged = false

  constructor(term: Term, size = defaultChunkSize) {
    this.#term = term
    this.#size = size
  }

  /** Whether the current round has chunks left. */
  get isInRound(): boolean {
    return this.#roundChunks !== undefined
  }

  /** Whether the initial full copy is still in flight. That round carries most of a large shard's data. */
  get isInBulk(): boolean {
    return this.#chunksBeforeRound === 0
  }

  /**
   * The next chunk, given the shard's current state; `undefined` if nothing has changed for now, or the copy is
   * complete. The caller keeps each chunk until the target has it.
   */
  next(now: Departure): Piece | undefined {
    if (this.#roundChunks === undefined && !this.#beginRound(now)) return undefined
    const { change, last } = this.#roundChunks!.next().value!
    const { num, shard } = now
    const piece = { shard, num, copy: this.#term, offset: this.#chunkCount++, done: last && this.#isLast, change }
    if (last) this.#endRound()
    return piece
  }

  /** Starts another round, and returns whether there is one. */
  #beginRound({ content, frozen }: Departure): boolean {
    if (this.#isLast) return false
    this.#chunksBeforeRound = this.#chunkCount
    if (!frozen && content === this.#sent) {
      this.#hasConverged = true
      return false
    }
    this.#roundChunks = partsOf(this.#sent, content, this.#size)
    this.#sent = content
    this.#isLast = frozen
    return true
  }

  #endRound(): void {
    const length = this.#chunkCount - this.#chunksBeforeRound
    this.#hasConverged = length === 1 || length >= this.#previousRoundLength
    this.#previousRoundLength = length
    this.#roundChunks = undefined
  }

  /**
   * Whether little data remains once the target has this many chunks. The group can then apply the next configuration:
   * a longer wait would not shorten the time for which the shard is unavailable.
   */
  isNear(pieces: number): boolean {
    return this.#hasConverged && pieces >= this.#chunksBeforeRound
  }
}

/** A group's progress through the configurations, as reported to the groups that migrate shards to it. */
export interface Readiness {
  /** The group's current configuration, or the next one if the group has nearly finished its own copies for that. */
  readonly num: number
}
