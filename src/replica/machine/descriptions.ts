/**
 * A Schema as a JSON Schema document, with which a server judges commands by a program that it does not run.
 *
 * A description has the structure of the encoded form, and Effect's built-in checks on that form. It lacks custom
 * filters, the logic of transformations, and checks on a decoded value such as a `Date`.
 */
import type { JsonSchema } from "effect/JsonSchema"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaRepresentation from "effect/SchemaRepresentation"
import { codeOf } from "./lineage.ts"
import { Migrating } from "./Migrations.ts"
import type { AnyMachine } from "./StateMachine.ts"
import { reasonOf } from "./reasons.ts"
import { standardDescriptions, undescribed } from "./standardSchema.ts"
import type { Program } from "./Versions.ts"

const strict = { onExcessProperty: "error" } as const

export const describe = (schema: Schema.Constraint): string => {
  if (standardDescriptions.has(schema)) return standardDescriptions.get(schema)!
  const document = Schema.toJsonSchemaDocument(schema, strict)
  // `simulate` makes the command Schema a field of a Struct.
  for (const [name, field] of Object.entries<object>(Reflect.get(schema, "fields") ?? {})) {
    const description = standardDescriptions.get(field)
    if (description === undefined) continue
    if (description === undescribed) return undescribed
    const part = JSON.parse(description)
    Object.assign(document.schema["properties"] as object, { [name]: part.schema })
    Object.assign(document.definitions, part.definitions)
  }
  return JSON.stringify(document)
}

/**
 * What servers must agree on beside the version and the command Schema. The traits are further fields of the program's
 * description, so earlier releases store and compare them without knowing them.
 */
export interface Traits {
  /** The versions that have a `previous`. */
  readonly migrating?: ReadonlyArray<number>
  /** Commands may have the exact form (`commands.ts`), and a command that changes a typed array in place fails. */
  readonly exact?: true
}

export const programOf = (machine: AnyMachine): Program => {
  const traits: Traits = { ...machine.previous && { migrating: Migrating(codeOf(machine)) }, exact: true }
  return { version: machine.version, commands: JSON.stringify({ ...JSON.parse(describe(machine.command)), ...traits }) }
}

type Parts = Traits & { readonly commands: string }

const parsed = new WeakMap<Program, Parts>()

/** Both parts of a program's description. `commands` is the text that `describe` gave for the command Schema. */
export const partsOf = (program: Program): Parts => {
  if (!parsed.has(program)) {
    const { exact, migrating, ...document } = JSON.parse(program.commands)
    parsed.set(program, { exact, migrating, commands: JSON.stringify(document) })
  }
  return parsed.get(program)!
}

/** Tells why a JSON text does not fit a description; `undefined`: it fits. */
export type Judge = (text: string) => string | undefined

/** Effect describes an empty Struct as "not null", which it cannot read back. */
const withoutNotNull = (node: JsonSchema): JsonSchema => {
  const { not, ...rest } = node
  return JSON.stringify(not) === JSON.stringify({ type: "null" }) ? rest : node
}

const decoderOf = (description: string): (json: unknown) => unknown => {
  if (description === undescribed) throw new Error("it has no JSON Schema, so name its machine in previous")
  const schema = SchemaRepresentation.fromJsonSchemaDocument(JSON.parse(description), {
    patterns: "apply",
    onEnter: withoutNotNull
  })
  return Schema.decodeUnknownSync(schema as Schema.Codec<unknown>, strict)
}

/** No text fits a description that cannot be read. */
export const judgeBy = (description: string): Judge => {
  const decoder = Result.try({ try: () => decoderOf(description), catch: reasonOf })
  return (text) => {
    if (Result.isFailure(decoder)) return `the description of its Schema cannot be read: ${decoder.failure}`
    try {
      decoder.success(JSON.parse(text))
      return undefined
    } catch (error) {
      return reasonOf(error)
    }
  }
}
