/** The moves of the stage `shards`. With `commits`, the group then commits its proposals. */
import type { Operation } from "../service/Client.ts"

export type ShardsMove =
  | { readonly move: "call"; readonly call: number; readonly client: number; readonly operation: Operation }
  /** Delivers a request of the call. `age` counts from the newest, which is 0, and for which the client may time out. */
  | { readonly move: "ask"; readonly call: number; readonly age: number; readonly commits: boolean }
  /** Delivers a reply to the call. */
  | { readonly move: "hear"; readonly call: number; readonly age: number }
  /** The controller makes a configuration. */
  | { readonly move: "assign"; readonly owners: ReadonlyArray<readonly [shard: number, group: number]> }
  /** The group ticks until it proposes a configuration. */
  | { readonly move: "pull"; readonly group: number; readonly commits: boolean }
  /** The group ticks until it sends the shard. */
  | { readonly move: "push"; readonly group: number; readonly shard: number }
  /** Delivers a message about the shard to the group. `age` counts the configurations of such messages. */
  | {
    readonly move: "migration" | "confirmation"
    readonly group: number
    readonly shard: number
    readonly age: number
    readonly commits: boolean
  }
  | { readonly move: "commit" | "compact" | "replace" | "reelect" | "restart"; readonly group: number }
  /** Nothing is lost until all goals are reached, except the messages of a group that is down. */
  | { readonly move: "calm"; readonly down?: number }

/** A move that commits has more events than one that does not, and is still easier to follow. */
export const weightOf = (move: ShardsMove): number =>
  move.move === "assign" ? move.owners.length : "down" in move || "commits" in move && !move.commits ? 4 : 1

/** Variations that the shrinker tries, besides deleting moves. */
export function* simpler(best: () => ReadonlyArray<ShardsMove>): Generator<ReadonlyArray<ShardsMove>> {
  for (let at = best().length - 1; at >= 0; at--) {
    const moves = best()
    const move = moves[at]
    if (move?.move === "calm" && move.down !== undefined) yield moves.with(at, { move: "calm" })
    if (move !== undefined && "commits" in move && !move.commits) yield moves.with(at, { ...move, commits: true })
    if (move?.move !== "assign" || move.owners.length < 2) continue
    for (const n of move.owners.keys()) yield moves.with(at, { ...move, owners: move.owners.toSpliced(n, 1) })
  }
}
