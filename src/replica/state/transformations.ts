/** The shapes of Schemas whose values are stored as other values: declarations, classes and transformations. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import * as SchemaGetter from "effect/SchemaGetter"
import type { Transformation } from "effect/SchemaTransformation"
import { isTooDeep, tooDeep } from "./nesting.ts"
import { absent } from "./objects.ts"
import { isContainer } from "./tokens.ts"
import { expected, Misfit } from "./walk.ts"
import type { Branch } from "./walk.ts"

export const schemaOf = (ast: AST): Schema.Codec<unknown, unknown> => Schema.make(ast)

/** The result of one of Effect's parsers, or its message as a `Misfit`. */
export const fitting = <A>(result: Result.Result<A, { readonly message: string }>): A => {
  if (Result.isSuccess(result)) return result.success
  throw new Misfit(result.failure.message.replace('at ["value"]', "at ").replace(/\s+at $/, "").replace(/\s+/g, " "))
}

/** Returns the encoded form if it can be decoded. A snapshot replaces the log, so it must be readable. */
const decodable = <A>(encoded: A, decode: (encoded: A) => Result.Result<unknown, { readonly message: string }>): A => {
  fitting(
    Result.mapError(decode(encoded), ({ message }) => ({ message: `its encoded form cannot be decoded: ${message}` }))
  )
  return encoded
}

export const changed = (ast: AST, changes: object): AST =>
  Object.assign(Object.create(Object.getPrototypeOf(ast)), ast, changes)

/** What a declaration says that it is stored as. The link holds the type parameters, so they are walked in slices. */
const linkOf = ({ annotations, typeParameters }: SchemaAST.Declaration): SchemaAST.Link | undefined => {
  const toCodec = annotations?.["toCodecJson"] ?? annotations?.["toCodec"]
  return typeof toCodec === "function" ? toCodec(typeParameters.map(schemaOf)) : undefined
}

const declaresClass = ({ annotations }: AST): boolean => annotations?.["~constructor"] !== undefined

/** Whether the Schema is that of a `Schema.Class`, whose encoding is the link of its declaration. */
export const isClass = (ast: AST): boolean =>
  SchemaAST.isDeclaration(ast) && declaresClass(ast) && ast.encoding?.length === 1
  && ast.encoding[0].transformation === linkOf(ast)?.transformation

/** `Option`, `Date`, `Chunk`, a class and the like. A declaration without a link is stored as plain data. */
export const declarationShape = (ast: SchemaAST.Declaration): Branch => {
  const outside = new SchemaAST.Declaration(ast.typeParameters.map(() => SchemaAST.unknown), ast.run)
  const accepts = Schema.is(schemaOf(outside))
  const name = String(ast.annotations?.["expected"] ?? ast.annotations?.["identifier"] ?? "the declared type")
  const link = linkOf(ast)
  const stored = link?.to ?? SchemaAST.unknown
  const conversion = link === undefined
    ? Schema.Unknown
    : Schema.Unknown.pipe(Schema.decodeTo(Schema.Unknown, link.transformation as Transformation<unknown, unknown>))
  const [encode, decode] = [Schema.encodeUnknownResult(conversion), Schema.decodeUnknownResult(conversion)]
  const ownPrototypes = new Set<unknown>()
  const fieldsOf = (instance: object): object => {
    const prototype: unknown = Object.getPrototypeOf(instance)
    // An instance of a subclass would come back without the subclass's methods.
    if (!ownPrototypes.has(prototype) && Object.getPrototypeOf(fitting(decode({ ...instance }))) !== prototype)
      throw expected(`${name} itself`, instance)
    ownPrototypes.add(prototype)
    return { ...instance }
  }
  const storedFormOf = declaresClass(ast) ? fieldsOf : (value: object) => decodable(fitting(encode(value)), decode)
  return {
    accepts,
    *write(value, out) {
      if (!accepts(value)) throw expected(name, value)
      // A custom constructor may refuse unfit fields when they are read.
      if (out.keepsUnfit && declaresClass(ast)) fitting(decode({ ...value as object }))
      yield { ast: stored, value: storedFormOf(value as object) }
    },
    *read(tree) {
      const value = fitting(decode(yield { ast: stored, value: tree }))
      if (!accepts(value)) throw expected(name, value)
      return value
    }
  }
}

/** A Schema with a transformation. Effect runs it on the whole value, in one slice. */
const wholeShape = (ast: AST): Branch => {
  // Only within a struct can a transformation drop a key or supply one.
  const field = Schema.Struct({ value: schemaOf(ast) })
  const encode = Schema.encodeUnknownResult(field, { onExcessProperty: "error" })
  const decode = Schema.decodeUnknownResult(field)
  const decodeStrictly = Schema.decodeUnknownResult(field, { onExcessProperty: "error" })
  const stored = SchemaAST.toEncoded(ast)
  return {
    accepts: Schema.is(schemaOf(ast)),
    *write(value, out) {
      const encoded = fitting(encode({ value }))
      if (isTooDeep(encoded.value)) throw new Misfit(`${tooDeep} within a transformation`)
      decodable(encoded, decodeStrictly)
      if ("value" in encoded) return yield { ast: stored, value: encoded.value }
      out.open("absent")
      return out.close()
    },
    *read(tree, dropsFields) {
      const isAbsent = isContainer(tree) && tree.kind === "absent"
      const encoded = isAbsent ? {} : { value: yield { ast: stored, value: tree } }
      const decoded = fitting((dropsFields === true ? decode : decodeStrictly)(encoded))
      return "value" in decoded ? decoded.value : absent
    }
  }
}

/** A default for a missing key, such as `withDecodingDefaultKey` gives. It leaves a value that is there as it is. */
export const isDefault = ({ encoding }: AST): boolean =>
  encoding!.every(({ transformation }) => transformation.encode === SchemaGetter.passthrough())
  && SchemaAST.isOptional(encoding!.at(-1)!.to)

export const transformationShape = (ast: AST): Branch => {
  const whole = wholeShape(ast)
  // The default of a class comes after the class's own link.
  const own = ast.encoding!.length > 1 ? changed(ast, { encoding: ast.encoding!.slice(0, 1) }) : undefined
  if (!isDefault(ast) || (own !== undefined && !isClass(own))) return whole
  const present = own ?? changed(ast, { encoding: undefined })
  return {
    accepts: () => true,
    *write(value) {
      yield { ast: present, value }
    },
    *read(tree, dropsFields) {
      try {
        return yield { ast: present, value: tree }
      } catch (error) {
        if (!(error instanceof Misfit)) throw error
        return yield* whole.read(tree, dropsFields)
      }
    }
  }
}
