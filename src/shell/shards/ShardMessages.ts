/** The control messages between processes for shard migration. A message may be lost, delayed or duplicated. */
import type { Config, GroupId } from "../../shards/Configs.ts"
import { pieceIn, pieceText } from "../../shards/Encoding.ts"
import type { Arrival, Piece } from "../../shards/Group.ts"
import type { Readiness } from "../../shards/MigrationChunks.ts"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import type { Enrolled } from "../GroupMembership.ts"
import type { Owner, Tenure, TenureClaim } from "./TenureRecords.ts"

/** What a group makes of a shard that is offered to it, or of a piece. */
export type Opinion =
  /** It has the shard, or had it. */
  | { readonly type: "arrived" }
  /** It has so many pieces of this copy. */
  | {
    readonly type: "expects"
    readonly copy: Term
    readonly offset: number
    readonly readiness: Readiness
    /** The target served no client while it stored the chunk. Older versions omit the field, and count as busy. */
    readonly idle?: boolean
    /** In a reply to an offer: its `sentAt`. Older versions omit the field. */
    readonly echo?: number | undefined
  }
  /** It isn't in the configuration by which it gets the shard, and so can't use the last piece; or it has no room. */
  | {
    readonly type: "notYet"
    /** Why the group takes no shard at all: its tenure belongs to another log. */
    readonly refusal?: string | undefined
  }
  /** The server that was asked doesn't lead the group. */
  | { readonly type: "notLeader"; readonly leader: ServerId | null }

export type ShardMessage =
  /** Which configurations follow this one? `witnessed`: as `ConfigCache` has it; older versions omit the field. */
  | { readonly type: "configsAfter"; readonly num: number; readonly witnessed?: number }
  | { readonly type: "configs"; readonly configs: ReadonlyArray<Config> }
  /** Which changes of groups' members follow these? By group, the entries that are known. */
  | { readonly type: "membersAfter"; readonly indices: Readonly<Record<string, Index>> }
  | { readonly type: "members"; readonly groups: ReadonlyArray<readonly [group: string, Enrolled]> }
  /** A group's leader claims a tenure, and the controller's leader answers. Older versions ignore both. */
  | { readonly type: "claim" } & TenureClaim
  | { readonly type: "owner"; readonly owner: Owner } & Tenure
  /** How much has group `to` of this shard of group `from`? */
  | {
    readonly type: "offer"
    readonly from: GroupId
    readonly to: GroupId
    readonly arrival: Arrival
    readonly copy: Term
    /** By the sender's clock. Older versions omit the field. */
    readonly sentAt?: number
  }
  | { readonly type: "piece"; readonly from: GroupId; readonly to: GroupId; readonly piece: Piece }
  /** Group `to` says so to group `from`. */
  | { readonly type: "opinion"; readonly from: GroupId; readonly to: GroupId; readonly arrival: Arrival; readonly opinion: Opinion }

/** Encodes a chunk in the log's format, because it may be large, and every other message as JSON. */
export const encodeShardMessage = (word: ShardMessage): string =>
  word.type === "piece" ? `piece ${word.from} ${word.to} ${pieceText(word.piece)}` : JSON.stringify(word)

/** Decodes a message, which only a server of the cluster can have sent; `undefined` if it is from a newer version. */
export const decodeShardMessage = (text: string): ShardMessage | undefined => {
  const [head, from, to] = /^piece (\d+) (\d+) /.exec(text) ?? []
  if (head === undefined) {
    const word = JSON.parse(text) as ShardMessage
    return types.has(word.type) ? word : undefined
  }
  const piece = pieceIn(text.slice(head.length))
  return piece && { type: "piece", from: Number(from), to: Number(to), piece }
}

const types: ReadonlySet<string> = new Set<ShardMessage["type"]>(["configsAfter", "configs", "membersAfter", "members", "claim", "owner", "offer", "opinion"])
