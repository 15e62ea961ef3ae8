/** A Standard Schema, such as zod's, as the Effect Schema of a machine's commands. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as SchemaGetter from "effect/SchemaGetter"
import * as SchemaIssue from "effect/SchemaIssue"
import type { StandardJSONSchemaV1, StandardSchemaV1 } from "effect/StandardSchema"
import { AnyData } from "../state/AnyData.ts"
import { changeOf } from "./changeOf.ts"
import { reasonOf } from "./reasons.ts"

/** The description of a Standard Schema that has no JSON Schema. */
export const undescribed = JSON.stringify({ undescribed: true })

/** The description of each Schema that `fromStandard` has made. */
export const standardDescriptions = new WeakMap<object, string>()

export const isStandard = (schema: unknown): schema is StandardSchemaV1 =>
  !Schema.isSchema(schema) && typeof Object(schema)["~standard"]?.validate === "function"

const descriptionOf = (standard: StandardSchemaV1): string => {
  const dialect = "draft-2020-12"
  try {
    const { jsonSchema } = standard["~standard"] as unknown as StandardJSONSchemaV1.Props
    const { $defs: definitions = {}, $schema: _, ...schema } = jsonSchema.output({ target: dialect })
    return JSON.stringify({ dialect, schema, definitions })
  } catch {
    return undescribed
  }
}

const issueText = ({ message, path = [] }: StandardSchemaV1.Issue): string => {
  const steps = Array.from(path, (step) => `[${JSON.stringify(typeof step === "object" ? step.key : step)}]`)
  return steps.length === 0 ? message : `${message} at ${steps.join("")}`
}

/** A validator may add defaults, which an old entry needs. It must not drop or alter a field. */
const validated = (standard: StandardSchemaV1, value: unknown): unknown => {
  const result = standard["~standard"].validate(value)
  if (result instanceof Promise) {
    result.catch(() => {})
    throw new TypeError("its validation must be synchronous, because every server repeats it before apply")
  }
  if (result.issues !== undefined) throw new TypeError(result.issues.map(issueText).join("; "))
  const change = changeOf(value, result.value, true)
  if (change !== undefined) throw new TypeError(`the Schema drops or alters command${change}`)
  return result.value
}

export const fromStandard = (standard: StandardSchemaV1): Schema.Codec<unknown, unknown> => {
  const decode = SchemaGetter.transformEffect((value: unknown) =>
    Effect.try({
      try: () => validated(standard, value),
      catch: (error) => new SchemaIssue.InvalidValue({ message: reasonOf(error) })
    })
  )
  const schema = AnyData.pipe(Schema.decodeTo(Schema.Unknown, { decode, encode: SchemaGetter.passthrough() }))
  standardDescriptions.set(schema, descriptionOf(standard))
  return schema
}
