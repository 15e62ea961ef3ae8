/** The replies of a migration's target, as a part of the state. Twin of spec/ChunkReplies.tla. */
import { replyTo } from "../../../src/shards/Group.ts"
import { Actions, union } from "./ShardedKV.ts"
import type { Bounds, Left, Mail, ShardedWorld } from "./ShardedKV.ts"

const InquireAction = (bounds: Bounds, w: ShardedWorld, i: number): ReadonlyArray<ShardedWorld> => {
  const replies = w.messages.flatMap((m) => {
    if (m.type !== "Offer" || m.dest !== i) return []
    return [m.done, false].map((done): Mail => {
      const inquiry = { shard: m.shard, num: m.num, copy: m.copy, done }
      return { type: "ChunkReply", ...inquiry, reply: replyTo(w.groups[i - 1]!, i, inquiry) }
    })
  })
  return bounds.down.includes(i) || replies.length === 0 ? [] : [{ ...w, messages: union(w.messages, replies) }]
}

/** The module and the actions of a sharded model with these budgets. */
export const specificationFor = (left: Left): { readonly module: string; readonly actions: typeof Actions } =>
  left.inquiries === undefined ? { module: "ShardedKV", actions: Actions } : {
    module: "ChunkReplies",
    actions: [...Actions, { name: "InquireAction", of: "group", spends: "inquiries", outcomes: InquireAction }]
  }
