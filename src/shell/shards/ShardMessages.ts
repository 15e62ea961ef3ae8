/** The control messages between processes for shard migration. A message may be lost, delayed or duplicated. */
import type { Config, GroupId } from "../../shards/Configs.ts"
import { pieceText } from "../../shards/Encoding.ts"
import type { Arrival, Piece } from "../../shards/Group.ts"
import type { Readiness } from "../../shards/MigrationChunks.ts"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import { controlMessages } from "../control/ControlMessages.ts"
import type { Enrolled } from "../GroupMembership.ts"
import type { Load } from "./Capacity.ts"
import type { Owner, Tenure, TenureClaim } from "./TenureRecords.ts"

/** The target group's reply to an offer or to a chunk. */
export type MigrationReply =
  /** The target has the shard, or had it. */
  | { readonly type: "arrived" }
  /** The target has the first `offset` chunks of this copy. */
  | {
    readonly type: "expects"
    readonly copy: Term
    readonly offset: number
    readonly readiness: Readiness
    /** In a reply to a chunk: the target served no client while it stored the chunk. */
    readonly idle?: boolean
    /** In a reply to an offer: its `sentAt`. */
    readonly echo?: number | undefined
  }
  /**
   * The target cannot use the last chunk before it applies the migration's configuration, or the target has no room.
   */
  | {
    readonly type: "notYet"
    /** Why the group takes no shard at all: its tenure belongs to another log. */
    readonly refusal?: string | undefined
  }
  /** The server is not the group's leader. */
  | { readonly type: "notLeader"; readonly leader: ServerId | null }

export type ShardMessage =
  /** A request for the configurations after `num`. `witnessed`: see `ConfigCache`. */
  | { readonly type: "configsAfter"; readonly num: number; readonly witnessed: number }
  | { readonly type: "configs"; readonly configs: ReadonlyArray<Config> }
  /** A request for later membership changes. `indices`: the latest entry that the sender knows of each group. */
  | { readonly type: "membersAfter"; readonly indices: Readonly<Record<string, Index>> }
  | { readonly type: "members"; readonly groups: ReadonlyArray<readonly [group: string, Enrolled]> }
  /** A group's leader claims a tenure, and the controller's leader replies. */
  | { readonly type: "claim" } & TenureClaim
  | { readonly type: "owner"; readonly owner: Owner } & Tenure
  /** Group `from` asks how much of this shard group `to` has received. */
  | {
    readonly type: "offer"
    readonly from: GroupId
    readonly to: GroupId
    readonly arrival: Arrival
    readonly copy: Term
    /** The time on the sender's clock. Absent in the controller's probe. */
    readonly sentAt?: number
  }
  | { readonly type: "piece"; readonly from: GroupId; readonly to: GroupId; readonly piece: Piece }
  /** The reply of group `to` to group `from`. */
  | {
    readonly type: "opinion"
    readonly from: GroupId
    readonly to: GroupId
    readonly arrival: Arrival
    readonly opinion: MigrationReply
    /** In a reply to the controller's probe. */
    readonly load?: Load | undefined
  }

const { chunks, sharding } = controlMessages

/** Encodes a chunk in the log's format, because it may be large, and every other message as JSON. */
export const encodeShardMessage = (message: ShardMessage): string =>
  message.type === "piece"
    ? `${chunks.prefix}${message.from} ${message.to} ${pieceText(message.piece)}`
    : JSON.stringify(message)

/** `undefined` for a malformed message, or one of a later version. `control/sharding.ts` checks the fields. */
export const decodeShardMessage = (text: string): ShardMessage | undefined =>
  chunks.decode(text) ?? sharding.decode(text)
