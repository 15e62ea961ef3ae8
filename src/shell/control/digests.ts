/** The decoder of the messages with which servers compare their states (`digests/Comparisons.ts`). */
import * as Schema from "effect/Schema"

const DigestLetter = Schema.Struct({
  index: Schema.Int.check(Schema.isGreaterThan(0)),
  /** The release and the `Digest.format` of the sender. An answer adds the coverage of its digest (`Outline.ts`). */
  format: Schema.String,
  /** The incarnation of the server that asks. The answer repeats it, so no answer to an earlier process counts. */
  life: Schema.String,
  /** Absent: the letter is a question. A question from the leader also names the index of the next comparison. */
  digest: Schema.optionalKey(Schema.String),
  /** In a question: the outline of the sender's state, and the parts that its comparison leaves out. */
  outline: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  omitted: Schema.optionalKey(Schema.Array(Schema.String))
})
export type DigestLetter = typeof DigestLetter.Type

const decodeJson = Schema.decodeUnknownSync(Schema.fromJsonString(DigestLetter))

export const decodeDigest = (body: string): DigestLetter => decodeJson(body)
