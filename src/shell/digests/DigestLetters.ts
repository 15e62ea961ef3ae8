/** The letters with which servers compare their states. Earlier releases ignore them. */
import * as Option from "effect/Option"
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

const prefix = "#"
const decode = Schema.decodeUnknownOption(Schema.fromJsonString(DigestLetter))

export const encodeDigestLetter = (letter: DigestLetter): string => prefix + JSON.stringify(letter)

/** `undefined` for a letter of another kind, or one that this release cannot read. */
export const decodeDigestLetter = (text: string): DigestLetter | undefined =>
  text.startsWith(prefix) ? Option.getOrUndefined(decode(text.slice(prefix.length))) : undefined
