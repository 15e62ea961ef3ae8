/** The values that can be stored without a Schema of their own. */
import * as Schema from "effect/Schema"

const part = Schema.suspend((): Schema.Codec<unknown, unknown> => AnyData)

/** The order of the members is part of the stored format, so a new member goes last. */
export const AnyData: Schema.Codec<unknown, unknown> = Schema.Union([
  Schema.String,
  Schema.Number,
  Schema.Boolean,
  Schema.Null,
  Schema.Undefined,
  // Effect would try a bare BigInt first, and decode a JSON string of digits as one.
  Schema.suspend(() => Schema.BigInt),
  Schema.Array(part),
  Schema.Date,
  Schema.Uint8Array,
  Schema.ReadonlyMap(part, part),
  Schema.ReadonlySet(part),
  Schema.HashMap(part, part),
  Schema.HashSet(part),
  Schema.Option(part),
  Schema.Chunk(part),
  Schema.Record(Schema.String, part)
])
