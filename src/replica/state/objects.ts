/** The shape of structs and records. It keeps the order of the keys, which `apply` can observe. */
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import type { Container } from "./tokens.ts"
import { containerIn, expected, isUnfit, Misfit, misfitAt } from "./walk.ts"
import type { Branch } from "./walk.ts"

/** Stands for a key that is not there. A transformation may turn it into a value, such as a default. */
export const absent: Container = { kind: "absent", items: [] }

export const isPlain = (value: unknown): value is Record<string, unknown> => {
  if (typeof value !== "object" || value === null) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

const assign = (object: Record<string, unknown>, key: string, value: unknown): void => {
  if (value === absent) return
  if (key !== "__proto__") object[key] = value
  else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true })
}

const keyTest = (parameter: AST): (key: string) => boolean => {
  const is = Schema.is(Schema.make<Schema.Codec<unknown>>(SchemaAST.toType(parameter)))
  return (key) => is(key) || (`${Number(key)}` === key && is(Number(key)))
}

export const objectShape = ({ indexSignatures, propertySignatures }: SchemaAST.Objects): Branch => {
  const fields = new Map(propertySignatures.map(({ name, type }) => [String(name), type]))
  const required = [...fields].filter(([, ast]) => !SchemaAST.isOptional(ast))
  const tags = required.flatMap(([key, ast]) => SchemaAST.isLiteral(ast) ? [{ key, literal: ast.literal }] : [])
  const records = indexSignatures.map(({ parameter, type }) => ({ has: keyTest(parameter), type }))
  const astOf = (key: string): AST | undefined => fields.get(key) ?? records.find(({ has }) => has(key))?.type
  return {
    // A tag alone selects a member, so that a missing field gets a precise message.
    accepts: (value) =>
      isPlain(value)
      && (tags.length > 0
        ? tags.every(({ key, literal }) => value[key] === literal)
        : required.every(([key]) => Object.hasOwn(value, key))),
    *write(object, out) {
      if (!isPlain(object)) throw expected("a plain object", object)
      const missing = required.filter(([key]) => !Object.hasOwn(object, key))
      if (missing.length > 0 && !out.keepsUnfit) throw misfitAt(missing[0]![0], "the field is missing")
      for (const symbol of Object.getOwnPropertySymbols(object)) {
        if (Object.prototype.propertyIsEnumerable.call(object, symbol))
          throw new Misfit(`the key ${String(symbol)} cannot be stored`)
      }
      const keys = Object.keys(object)
      if (out.isCanonical && (records.length === 0 || out.unfitDepth > 0)) keys.sort()
      out.open(Object.getPrototypeOf(object) === null ? "bare" : "object")
      for (const key of keys) {
        const ast = astOf(key)
        if (ast === undefined && !out.keepsUnfit) throw misfitAt(key, "the Schema has no such field")
        out.primitive(key)
        yield { ast: ast ?? SchemaAST.never, value: object[key], key }
      }
      for (const [key] of missing) {
        out.primitive(key)
        yield { ast: SchemaAST.never, value: absent, key }
      }
      out.close()
    },
    *read(tree, dropsFields) {
      const { items, kind } = containerIn(tree, "object", "bare")
      const object: Record<string, unknown> = kind === "bare" ? Object.create(null) : {}
      for (let at = 0; at < items.length; at += 2) {
        const key = items[at] as string
        const ast = isUnfit(items[at + 1]) ? SchemaAST.never : astOf(key)
        if (ast !== undefined) assign(object, key, yield { ast, value: items[at + 1], key })
        else if (records.length > 0) throw misfitAt(key, "the key does not fit")
        else if (dropsFields !== true) throw misfitAt(key, "the Schema has no such field")
      }
      for (const [key, ast] of required) {
        if (Object.hasOwn(object, key)) continue
        if (ast.encoding === undefined || !SchemaAST.isOptional(SchemaAST.toEncoded(ast))) {
          if (items.some((item, at) => item === key && isUnfit(items[at + 1]))) continue
          throw misfitAt(key, "the field is missing")
        }
        assign(object, key, yield { ast, value: absent, key })
      }
      return object
    }
  }
}
