/**
 * The decoders of the messages that `shards/ShardMessages.ts` describes. The Schema only checks a message, and does not
 * rebuild it, so a field that it does not list reaches the handler unchecked.
 */
import * as Schema from "effect/Schema"
import type { GroupId } from "../../shards/Configs.ts"
import { pieceIn } from "../../shards/Encoding.ts"
import type { Piece } from "../../shards/Group.ts"

const Natural = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
const Servers = Schema.Array(Schema.String)

const typed = <const Type extends string, const Fields extends Schema.Struct.Fields>(type: Type, fields: Fields) =>
  Schema.Struct({ type: Schema.Literal(type), ...fields })

const Config = Schema.Struct({
  num: Natural,
  groups: Schema.Array(Natural),
  holder: Schema.Array(Schema.NullOr(Natural))
})

const Enrolled = Schema.Struct({
  configuration: Schema.Struct({
    voters: Schema.Array(Servers),
    learners: Servers,
    places: Schema.optionalKey(Schema.Record(Schema.String, Schema.String))
  }),
  index: Natural
})

const MigrationReply = Schema.Union([
  typed("arrived", {}),
  typed("expects", {
    copy: Natural,
    offset: Natural,
    readiness: Schema.Struct({ num: Natural }),
    idle: Schema.optionalKey(Schema.Boolean),
    echo: Schema.optionalKey(Schema.Finite)
  }),
  typed("notYet", { refusal: Schema.optionalKey(Schema.String) }),
  typed("notLeader", { leader: Schema.NullOr(Schema.String) })
])

const Load = Schema.Struct({
  shards: Schema.Array(Schema.Struct({ shard: Natural, bytes: Natural, heap: Natural })),
  limits: Schema.Struct({ bytes: Schema.optionalKey(Natural), heap: Schema.optionalKey(Natural) })
})

const tenure = { group: Natural, num: Natural }
const migration = { from: Natural, to: Natural, arrival: Schema.Struct({ shard: Natural, num: Natural }) }

const Message = Schema.Union([
  typed("configsAfter", { num: Natural, witnessed: Natural }),
  typed("configs", { configs: Schema.Array(Config) }),
  typed("membersAfter", { indices: Schema.Record(Schema.String, Natural) }),
  typed("members", { groups: Schema.Array(Schema.Tuple([Schema.String, Enrolled])) }),
  typed("claim", { ...tenure, identity: Natural, inherited: Schema.Boolean }),
  typed("owner", { ...tenure, owner: Schema.Union([Natural, Schema.Literal("unlisted")]) }),
  typed("offer", { ...migration, copy: Natural, sentAt: Schema.optionalKey(Schema.Finite) }),
  typed("opinion", { ...migration, opinion: MigrationReply, load: Schema.optionalKey(Load) })
])

const isMessage = Schema.is(Message)

export const decodeSharding = (text: string): typeof Message.Type | undefined => {
  const message: unknown = JSON.parse(text)
  return isMessage(message) ? message : undefined
}

/** A chunk follows the numbers of its two groups. It is in the log's format, because it may be large. */
export const decodeChunk = (
  body: string
): { readonly type: "piece"; readonly from: GroupId; readonly to: GroupId; readonly piece: Piece } | undefined => {
  const [head, from, to] = /^(\d+) (\d+) /.exec(body) ?? []
  const piece = head === undefined ? undefined : pieceIn(body.slice(head.length))
  return piece && { type: "piece", from: Number(from), to: Number(to), piece }
}
