/** Checks JSON from a file or another process against a Schema. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"
import { printable } from "../pages/text.ts"

/** The first place at which a document differs from its Schema. */
export interface Mismatch {
  /** A path such as `actions[0].op`. It is empty for the whole document. */
  readonly field: string
  /** The value at that path; `undefined` if it is missing. */
  readonly found: unknown
  readonly reason: string
}

const format = SchemaIssue.makeFormatterStandardSchemaV1()

/** Succeeds with `json` itself, so the order of its fields and the unknown fields of other versions are kept. */
export const checkJson = <A>(schema: Schema.Codec<A>, json: unknown): Result.Result<A, Mismatch> =>
  Result.mapBoth(Schema.decodeUnknownResult(schema)(json), {
    onSuccess: () => json as A,
    onFailure: ({ issue }) => {
      const { message, path = [] } = format(issue).issues[0]!
      const keys = path.map((step) => typeof step === "object" ? step.key : step)
      const steps = keys.map((key, n) => typeof key === "number" ? `[${key}]` : `${n === 0 ? "" : "."}${String(key)}`)
      const found = keys.reduce((value, key) => (value as Record<PropertyKey, unknown>)[key], json)
      return { field: steps.join(""), found, reason: message }
    }
  })

/** One line, such as `term: Expected number`. */
export const mismatchText = ({ field, reason }: Mismatch): string =>
  printable(field === "" ? reason : `${field}: ${reason}`)
