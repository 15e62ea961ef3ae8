/**
 * The sender's side of one shard's migration: go-back-N over the chunks of one leader's copy. Replies are cumulative
 * acknowledgements. When none brings progress in time, the sender probes the target with an offer, and resends from the
 * offset in the reply. The caller passes the time, in milliseconds.
 */
import type { Term } from "../../raft/Server.ts"
import type { Arrival, Departure, Piece } from "../../shards/Group.ts"
import { Copy } from "../../shards/MigrationChunks.ts"
import type { Acknowledge, Pacer } from "./Pacer.ts"
import type { RetransmissionTimeout } from "./RetransmissionTimeout.ts"
import type { MigrationReply } from "./ShardMessages.ts"

/** The time between the starts of two rounds, once little is left to copy. */
const roundIntervalMs = 500

/**
 * The delay before the last chunk is resent to a target that is not in the configuration yet. It doubles up to `maxMs`.
 */
const notYetDelay = { minMs: 10, maxMs: 80 }

/** The delay before the next probe of a transfer that should be over. */
const finishedDelayMs = 1000

/** The fixed cost of a chunk, in characters: a log entry, and a message each way. */
const minWeight = 16 * 1024

/** How much of a window the chunk takes. */
export const weightOf = (text: string): number => Math.max(minWeight, text.length)

/** A chunk that is not acknowledged yet. */
interface Chunk {
  readonly text: string
  /** `undefined` after a probe: the round trip is then unknown. */
  sentAt: number | undefined
  /** Present if the chunk is paced. */
  readonly acknowledge: Acknowledge | undefined
}

export interface TransferOptions {
  readonly encode: (piece: Piece) => string
  readonly pacer: Pacer
  readonly timeout: RetransmissionTimeout
  /** The chunk size of `Copy`. */
  readonly pieceSize?: number | undefined
}

export class ShardTransfer {
  readonly arrival: Arrival
  readonly term: Term
  /** The shard as the source group last applied it. */
  departure: Departure
  readonly #options: TransferOptions
  readonly #copy: Copy
  /** The number of chunks that the target has. */
  #acknowledged = 0
  /** The chunks after those. The first `#inFlight` of them have been sent. */
  readonly #chunks: Array<Chunk> = []
  #inFlight = 0
  /** When the latest chunk was sent. */
  #sentAt = -Infinity
  /** Whether the target must report its offset before more chunks are sent. */
  #isProbing = true
  /** When the retransmission timer expires; `Infinity` while no reply is awaited. */
  #deadline = Infinity
  #retries = 0
  #pausedUntil = -Infinity
  #nextRoundAt = -Infinity
  #isNear = false

  constructor(departure: Departure, term: Term, options: TransferOptions) {
    this.arrival = { shard: departure.shard, num: departure.num }
    this.departure = departure
    this.term = term
    this.#options = options
    this.#copy = new Copy(term, options.pieceSize)
  }

  get kind(): "frozen" | "served" {
    return this.departure.frozen ? "frozen" : "served"
  }

  /** The weight of the chunks in flight. */
  get weightInFlight(): number {
    return this.#chunks.slice(0, this.#inFlight).reduce((sum, { text }) => sum + weightOf(text), 0)
  }

  /** Whether little is left to copy. It stays true, or many shards under steady writes would never be near at once. */
  get isNear(): boolean {
    return this.#isNear
  }

  /** The next time after `now` at which the transfer may have something to send without having received a reply. */
  dueAfter(now: number): number {
    return Math.min(this.#deadline, ...[this.#pausedUntil, this.#nextRoundAt].filter((time) => time > now))
  }

  /** Makes a probe due if the retransmission timer has expired, and returns whether it has. */
  expire(now: number): boolean {
    if (now < this.#deadline) return false
    this.#retries++
    this.probe()
    return true
  }

  /** Makes a probe due: the chunks in flight may be lost. */
  probe(): void {
    for (const chunk of this.#chunks) chunk.sentAt = undefined
    this.#isProbing = true
    this.#deadline = Infinity
  }

  /** Makes a probe due, without backoff: a reply has shown that the target can be reached. */
  redirect(): void {
    this.#retries = 0
    this.probe()
  }

  /** Whether a probe is due. If so, the caller sends it. */
  offer(now: number): boolean {
    if (!this.#isProbing || this.#deadline < Infinity || now < this.#pausedUntil) return false
    this.#startTimer(now)
    return true
  }

  hear(now: number, reply: Exclude<MigrationReply, { readonly type: "notLeader" }>): void {
    if (reply.type === "notYet") {
      this.#rewind()
      this.#pausedUntil = now + Math.min(notYetDelay.minMs * 2 ** this.#retries++, notYetDelay.maxMs)
    } else if (reply.type === "arrived" || reply.copy > this.term) {
      // The source's log is about to record the arrival, or a later leader has begun its own copy.
      this.#rewind()
      this.probe()
      this.#pausedUntil = now + finishedDelayMs
    } else if (reply.copy === this.term && reply.offset > this.#acknowledged) {
      this.#advance(now, reply.offset, reply.idle === true)
    } else if (reply.copy === this.term && reply.offset === this.#acknowledged && this.#isProbing) {
      this.#resend(reply.echo)
    }
    // Any other reply is a duplicate or stale. It must not restart the timer, or it would delay the retransmission.
  }

  /** The next chunk to send, if one is due. */
  next(now: number): string | undefined {
    if (this.#isProbing || now < this.#pausedUntil) return undefined
    const chunk = this.#chunks[this.#inFlight] ?? this.#take(now)
    this.#isNear ||= this.#copy.isNear(this.#acknowledged)
    if (chunk === undefined) return undefined
    this.#inFlight++
    this.#sentAt = now
    if (this.#deadline === Infinity) this.#startTimer(now)
    return chunk.text
  }

  #startTimer(now: number): void {
    this.#deadline = now + this.#options.timeout.after(this.#retries)
  }

  /** All unacknowledged chunks are to be sent again. */
  #rewind(): void {
    this.#inFlight = 0
    this.#deadline = Infinity
  }

  /** The target lacks the chunks in flight, according to its reply to a probe that was sent at time `echo`. */
  #resend(echo: number | undefined): void {
    // A probe that left before the chunks says nothing about them.
    if (echo !== undefined && echo < this.#sentAt) return
    if (echo === undefined && this.#inFlight > 0) this.#options.timeout.lengthen()
    this.#isProbing = false
    this.#retries = 0
    this.#rewind()
  }

  #advance(now: number, offset: number, isTargetIdle: boolean): void {
    const stored = this.#chunks.splice(0, offset - this.#acknowledged)
    for (const { acknowledge } of stored) acknowledge?.(now, isTargetIdle)
    const sentAt = stored.at(-1)?.sentAt
    if (this.#isProbing) this.#options.timeout.lengthen()
    else if (sentAt !== undefined) this.#options.timeout.sample(now - sentAt)
    this.#acknowledged = offset
    this.#inFlight = Math.max(0, this.#inFlight - stored.length)
    this.#isProbing = false
    this.#retries = 0
    this.#deadline = Infinity
    if (this.#inFlight > 0) this.#startTimer(now)
  }

  /** Takes a new chunk from the copy. A frozen shard is unavailable until it arrives, so its chunks never wait. */
  #take(now: number): Chunk | undefined {
    const { encode, pacer } = this.#options
    const { frozen, shard } = this.departure
    const isFirstRound = this.#copy.isInRound ? this.#copy.isInBulk : this.#acknowledged + this.#chunks.length === 0
    const isPaced = !frozen && isFirstRound
    if (isPaced && now < pacer.restsUntil) return undefined
    if (!frozen && !this.#copy.isInRound) {
      // Under steady writes, rounds that do not wait for the previous one keep the window full for ever.
      if (this.#chunks.length > 0 || now < this.#nextRoundAt) return undefined
      if (this.#isNear) this.#nextRoundAt = now + roundIntervalMs
    }
    const piece = this.#copy.next(this.departure)
    if (piece === undefined) return undefined
    const chunk = { text: encode(piece), sentAt: now, acknowledge: isPaced ? pacer.send(now, shard) : undefined }
    this.#chunks.push(chunk)
    return chunk
  }
}
