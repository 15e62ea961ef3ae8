/**
 * The Schemas of the replies that `lockstep admin` reads. They list only the fields that a command uses. Unknown
 * fields are kept, so a command works during a rolling upgrade.
 */
import type * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { checkJson } from "../../check/tools/support/checkJson.ts"
import type { Mismatch } from "../../check/tools/support/checkJson.ts"
import type { ServerStatus } from "../../src/shell/admin/AwaitingAdmission.ts"
import type { Answered } from "../../src/shell/admin/MembersHttp.ts"
import type { ShardedStatus } from "../../src/shell/admin/ShardedHttp.ts"
import type { Outcome } from "../../src/shell/shards/ControllerRequests.ts"

export type ReplyDecoder<A> = (json: unknown) => Result.Result<A, Mismatch>

/** `A` is the server's type for the reply. The compiler checks that the Schema accepts each of its values. */
const decoder = <A extends Used, Used>(schema: Schema.Codec<Used>): ReplyDecoder<A> => (json) =>
  checkJson(schema, json) as Result.Result<A, Mismatch>

const Names = Schema.Array(Schema.String)
const Numbers = Schema.Array(Schema.Number)

const Membership = Schema.Struct({
  voters: Schema.Array(Names),
  learners: Names,
  places: Schema.optionalKey(Schema.Record(Schema.String, Schema.String))
})

const ShardConfiguration = Schema.Struct({
  num: Schema.Number,
  groups: Numbers,
  holder: Schema.Array(Schema.NullOr(Schema.Number))
})

const replica = {
  id: Schema.String,
  role: Schema.String,
  term: Schema.Number,
  leader: Schema.NullOr(Schema.String),
  commitIndex: Schema.Number,
  lastApplied: Schema.Number,
  lastIndex: Schema.Number,
  snapshotIndex: Schema.Number,
  logBytes: Schema.Number,
  keys: Schema.optionalKey(Schema.Number),
  sessions: Schema.Number,
  waiting: Schema.Number,
  configuration: Membership,
  origin: Schema.optionalKey(Names),
  changing: Schema.Boolean,
  caughtUp: Names,
  unresponsive: Schema.optionalKey(Names),
  replayingFollowers: Schema.optionalKey(Names),
  stalledMs: Schema.optionalKey(Schema.Number),
  writesRefused: Schema.optionalKey(Schema.String)
}

const Outgoing = Schema.Array(Schema.Struct({ shard: Schema.Number, to: Schema.Number }))

const Group = Schema.Struct({
  ...replica,
  config: Schema.Number,
  has: Numbers,
  awaits: Numbers,
  hands: Outgoing,
  copies: Schema.optionalKey(Outgoing),
  waitsForGroups: Schema.optionalKey(Numbers),
  sizes: Schema.optionalKey(
    Schema.Array(Schema.Struct({ shard: Schema.Number, keys: Schema.Number, bytes: Schema.Number }))
  ),
  refusal: Schema.optional(Schema.String)
})

const server = {
  id: Schema.String,
  machine: Schema.optionalKey(Schema.String),
  version: Schema.String,
  build: Schema.String,
  addresses: Schema.Record(Schema.String, Schema.String),
  problems: Schema.Array(Schema.Struct({ severity: Schema.String, text: Schema.String })),
  unreached: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  waitsFor: Schema.optionalKey(Names),
  directory: Schema.optionalKey(Schema.String),
  lost: Schema.optionalKey(Names),
  directories: Schema.optionalKey(Schema.Record(Schema.String, Schema.String))
}

/** `GET /status` of any server, sharded or not. */
export const identityReply: ReplyDecoder<Pick<ShardedStatus, "id" | "lost" | "waitsFor">> = decoder(
  Schema.Struct({ id: server.id, lost: server.lost, waitsFor: server.waitsFor })
)

/** `GET /status` of an unsharded server. */
export const statusReply: ReplyDecoder<ServerStatus> = decoder(Schema.Struct({ ...server, ...replica }))

/** `GET /status` in a sharded cluster. A server that still runs with an unsharded cluster file has no groups. */
export const shardedStatusReply: ReplyDecoder<ShardedStatus> = decoder(Schema.Union([
  Schema.Struct({
    ...server,
    groups: Schema.Record(Schema.String, Group),
    controller: Schema.optionalKey(Schema.Struct(replica)),
    config: ShardConfiguration
  }),
  Schema.Struct({ ...server, ...replica, groups: Schema.optionalKey(Schema.Never) })
]))

/** `POST /members` and `POST /transfer`. */
export const membershipReply: ReplyDecoder<Answered> = decoder(Schema.Union([
  Schema.Struct({ type: Schema.Literals(["done", "outdated", "notLeader"]) }),
  Schema.Struct({ type: Schema.Literals(["refused", "unknown"]), reason: Schema.String })
]))

/** `GET /config` and `POST /wish`. */
export const controllerReply: ReplyDecoder<Outcome> = decoder(Schema.Union([
  Schema.Struct({ type: Schema.Literal("done"), config: ShardConfiguration }),
  Schema.Struct({ type: Schema.Literal("notLeader") }),
  Schema.Struct({ type: Schema.Literals(["refused", "notDone", "unknown"]), reason: Schema.String })
]))

/** The last index that a server's snapshot covers, or that of each of its groups. */
export type Snapshots = { readonly index: number; readonly snapshotError?: string } | {
  readonly groups: Readonly<Record<string, number>>
}

/** `POST /snapshot`. */
export const snapshotReply: ReplyDecoder<Snapshots> = decoder(Schema.Union([
  Schema.Struct({ index: Schema.Number, snapshotError: Schema.optionalKey(Schema.String) }),
  Schema.Struct({ groups: Schema.Record(Schema.String, Schema.Number) })
]))

/** A step of a sharded backup, or any request that is forbidden. A reason is present if the server refuses. */
export const refusalReply: ReplyDecoder<{ readonly reason?: string; readonly kind?: string }> = decoder(
  Schema.Struct({ reason: Schema.optionalKey(Schema.String), kind: Schema.optionalKey(Schema.String) })
)
