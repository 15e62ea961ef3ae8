/**
 * The chunks that a leader sends to migrate a shard to another group. The migration starts while the source group still
 * serves the shard: a full copy first, then repeated rounds of changes. Little data therefore remains when the group
 * stops serving the shard, regardless of the shard's size.
 */
import * as Table from "../kv/Table.ts"
import type { Term } from "../raft/Server.ts"
import { partsOf } from "./ShardDiff.ts"
import { holderOf } from "./Configs.ts"
import type { Config, GroupId } from "./Configs.ts"
import { InitShard } from "./Group.ts"
import type { Group, Leaving, Piece } from "./Group.ts"

/** What keys, values and answers of a piece measure, in UTF-16 units: it ends with the one that makes it so large. */
const pieceSize = 256 * 1024

/** A shard that another group is to have. */
export interface Departure extends Leaving {
  /** Whether the group has stopped to serve it, so that the content stays as it is. */
  readonly frozen: boolean
}

/** What group `i` hands on, and what it will by the next configuration, if that is known. */
export const departuresOf = (g: Group, i: GroupId, next?: Config): ReadonlyArray<Departure> => [
  ...g.leaving.map((l) => ({ ...l, frozen: true })),
  ...next === undefined ? [] : Table.entries(g.shards).flatMap(([shard, content]) => {
    const dest = holderOf(next, shard)!
    return dest === i ? [] : [{ shard, num: next.num, dest, content, frozen: false }]
  })
]

/**
 * A shard as one leader copies it, in rounds: everything, what has changed meanwhile, what has changed meanwhile … A leader has one
 * copy of a shard for each configuration by which it leaves, and keeps it for as long as it leads: the next leader begins anew.
 */
export class Copy {
  readonly #term: Term
  readonly #size: number
  /** What the shard was when the round began: what all pieces of it and before it amount to. */
  #sent = InitShard
  /** The rest of the round; none: it has ended. */
  #parts: ReturnType<typeof partsOf> | undefined
  /** Whether the round is the last one. */
  #isLast = false
  /** How many pieces were taken, and how many of them before the round. */
  #taken = 0
  #before = 0
  /** How long the round before was, in pieces; and whether rounds won't get shorter. */
  #length = Infinity
  #isShort = false

  constructor(term: Term, size = pieceSize) {
    this.#term = term
    this.#size = size
  }

  /** Whether pieces are left of what has changed when the round began. */
  get isInRound(): boolean {
    return this.#parts !== undefined
  }

  /** Whether all that was there at first is still on its way: by far the most of a large shard. */
  get isInBulk(): boolean {
    return this.#before === 0
  }

  /**
   * The next piece, the shard being like this by now; none: for the moment nothing has changed, or there will never be another.
   * Whoever takes a piece keeps it until the target has it.
   */
  next(now: Departure): Piece | undefined {
    if (this.#parts === undefined && !this.#begin(now)) return undefined
    const { change, last } = this.#parts!.next().value!
    const { num, shard } = now
    const piece = { shard, num, copy: this.#term, offset: this.#taken++, done: last && this.#isLast, change }
    if (last) this.#end()
    return piece
  }

  /** Another round, if there is one. */
  #begin({ content, frozen }: Departure): boolean {
    if (this.#isLast) return false
    this.#before = this.#taken
    if (!frozen && content === this.#sent) {
      this.#isShort = true
      return false
    }
    this.#parts = partsOf(this.#sent, content, this.#size)
    this.#sent = content
    this.#isLast = frozen
    return true
  }

  #end(): void {
    const length = this.#taken - this.#before
    this.#isShort = length === 1 || length >= this.#length
    this.#length = length
    this.#parts = undefined
  }

  /**
   * Whether little is left once the target has so many pieces. Then the group can take the next configuration: to wait longer
   * wouldn't make the time shorter in which nobody serves the shard.
   */
  isNear(pieces: number): boolean {
    return this.#isShort && pieces >= this.#before
  }
}

/** How a group is doing with its configurations, as it tells those that hand shards to it. */
export interface Readiness {
  /** The configuration that it is in; or the next one, if it could take that at once. */
  readonly num: number
  /** Whether it isn't there yet only because it copies what leaves by the next one. */
  readonly copies: boolean
}

/**
 * When a group takes configuration `num`, in which shards of it go to these groups (`undefined`: it says nothing). Whoever freezes a
 * shard before its target is ready lengthens the pause, and two groups that exchange shards are each other's targets.
 *
 * - `now`
 * - `later`: once more is copied, here or there
 * - `soon`: after a while, for a target that is down or waits for others must not hold up everybody
 */
export const turn = (num: number, isNear: boolean, targets: ReadonlyArray<Readiness | undefined>): "now" | "later" | "soon" => {
  const behind = targets.filter((target) => target === undefined || target.num < num)
  if (!isNear || behind.some((target) => target?.copies === true)) return "later"
  return behind.length > 0 ? "soon" : "now"
}
