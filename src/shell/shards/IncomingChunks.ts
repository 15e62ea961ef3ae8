/**
 * The chunks that a target group's leader has received and its log has not accepted yet. The log accepts chunks only in
 * order, so one that overtook another is kept, and proposed again in its turn. The senders' windows bound their number.
 */
import type { Shard } from "../../shards/Configs.ts"
import type { Arrival, Piece } from "../../shards/Group.ts"
import type { MigrationReply } from "./ShardMessages.ts"

export class IncomingChunks {
  readonly #proposed = new Set<Piece>()
  readonly #early = new Map<Shard, ReadonlyArray<Piece>>()

  /** Whether a chunk of this migration is in the log and not applied yet. */
  isPending({ num, shard }: Arrival): boolean {
    return [...this.#proposed].some((piece) => piece.num === num && piece.shard === shard)
  }

  proposed(piece: Piece): void {
    this.#proposed.add(piece)
  }

  /** Records the log's reply to a proposed chunk. Returns the kept chunk that is next in order, if there is one. */
  replied(piece: Piece, reply: MigrationReply): Piece | undefined {
    const { num, shard } = piece
    this.#proposed.delete(piece)
    const kept = this.#early.get(shard) ?? []
    this.#early.delete(shard)
    if (reply.type !== "expects") return undefined
    const useful = [piece, ...kept.filter(({ copy, offset }) => copy !== piece.copy || offset !== piece.offset)]
      .filter((chunk) => chunk.num === num && chunk.copy === reply.copy && chunk.offset >= reply.offset)
    this.#early.set(shard, useful.filter(({ offset }) => offset > reply.offset))
    return useful.find((chunk) => chunk !== piece && chunk.offset === reply.offset)
  }

  /** The server no longer leads. */
  dropEarly(): void {
    this.#early.clear()
  }
}
