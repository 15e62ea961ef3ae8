/**
 * The rule that opens, continues and ends a watch of one shard. A watch is a linearizable read, followed by later
 * applied states of the same replica. Twin of spec/Watch.tla.
 */
import * as Table from "../kv/Table.ts"
import type { Index } from "../raft/Server.ts"
import type { GroupId, Shard } from "./Configs.ts"
import { serves } from "./Group.ts"
import type { Content, Group } from "./Group.ts"

/**
 * The mode of the read that opens a watch (Watch.Open). It is linearizable on any server, so it sees all that the
 * client has seen elsewhere.
 */
export const OpeningRead = "follower"

/** The mode of the periodic read that shows whether the replica still follows its group (Watch.Probe). */
export const ProbeRead = "follower"

/** What a watch may show of a group's state; `undefined` unless the group serves the shard (Watch.Served). */
export const Visible = (g: Group, i: GroupId, s: Shard): Content | undefined =>
  serves(g, i, s) ? Table.get(g.shards, s) : undefined

/** The state of a replica after `index` entries. `content` is `Visible` of it, or the store if there are no shards. */
export interface Sighting<C> {
  readonly index: Index
  readonly content: C | undefined
}

/** `show`: the state is the next view. `keep`: the view stays. `end`: the client must open the watch again. */
export type Decision = "show" | "keep" | "end"

/**
 * What a watch does with a state, whether a read or the subscription reports it. `index` is that of the watch's view.
 * A read may see a state before the subscription reports an earlier one (Watch.Later).
 */
export const Continue = <C>(index: Index, seen: Sighting<C>): Decision => {
  if (seen.index <= index) return "keep"
  return seen.content === undefined ? "end" : "show"
}

/** What a watch without a view does with a state, after its opening read has seen the state at index `read`. */
export const Open = <C>(read: Index, seen: Sighting<C>): Decision => Continue(read - 1, seen)

/** Whether the watches of a replica go on when no probe has succeeded for `silence` (Watch.Probe). */
export const Survives = (silence: number, patience: number): boolean => silence < patience
