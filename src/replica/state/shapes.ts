/** Finds the shape of each node of a Schema. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { AST } from "effect/SchemaAST"
import { arrayShape, collections } from "./collections.ts"
import { isPlain, objectShape } from "./objects.ts"
import { isContainer, isPrimitive } from "./tokens.ts"
import {
  changed,
  declarationShape,
  fitting,
  isClass,
  representationOf,
  schemaOf,
  transformationShape
} from "./transformations.ts"
import { unionShape } from "./unions.ts"
import { expected, Misfit, unlabelled } from "./walk.ts"
import type { Branch, Leaf, Shape } from "./walk.ts"

const leafShape = (ast: AST): Leaf => {
  const is = Schema.is(schemaOf(ast))
  const decode = Schema.decodeUnknownResult(schemaOf(ast))
  return {
    isLeaf: true,
    accepts: (value) => isPrimitive(value) && is(value),
    refusal: (value) => {
      const result = decode(value)
      if (result._tag === "Success") return expected("a value that can be stored", value)
      return new Misfit(result.failure.message.replace(/\s+/g, " "))
    }
  }
}

const [anyArray, anyRecord] = [Schema.Array(Schema.Unknown).ast, Schema.Record(Schema.String, Schema.Unknown).ast]

/** `Unknown` and `Any` hold primitives, arrays and plain objects. Any other object needs a Schema to come back. */
const plainData: Branch = {
  accepts: () => true,
  *write(value, out) {
    if (isPrimitive(value)) return out.primitive(value)
    if (!Array.isArray(value) && !isPlain(value)) throw expected("plain data where the Schema names no type", value)
    return yield { ast: Array.isArray(value) ? anyArray : anyRecord, value }
  },
  *read(tree) {
    const value = unlabelled(tree)
    return isContainer(value) ? yield { ast: value.kind === "array" ? anyArray : anyRecord, value } : value
  }
}

/** The label of a value that is stored although it fails its check. */
const unchecked = "unchecked"

/** A check sees the whole value, after its parts have been found to fit. */
const checked = (shape: Branch, ast: AST): Branch => {
  const { checks } = ast
  if (checks === undefined) return shape
  const withoutChecks = changed(ast, { checks: undefined })
  const check = Schema.decodeUnknownResult(Schema.Unknown.check(...checks))
  return {
    accepts: shape.accepts,
    *write(value, out) {
      if (out.keepsUnfit && Result.isFailure(Result.try(() => fitting(check(value))))) {
        out.open("member")
        out.primitive(unchecked)
        yield { ast: withoutChecks, value }
        return out.close()
      }
      yield* shape.write(value, out)
      return fitting(check(value))
    },
    *read(tree, dropsFields) {
      if (isContainer(tree) && tree.kind === "member" && tree.items[0] === unchecked)
        return yield* shape.read(tree.items[1], dropsFields)
      return fitting(check(yield* shape.read(tree, dropsFields)))
    }
  }
}

const build = (ast: AST): Shape => {
  if (ast.encoding !== undefined && !isClass(ast)) return transformationShape(ast)
  switch (ast._tag) {
    case "Suspend":
      return shapeOf(ast.thunk())
    case "Arrays":
      return checked(arrayShape(ast), ast)
    case "Objects":
      return checked(objectShape(ast), ast)
    case "Union":
      return ast.types.every((type) => shapeOf(type).isLeaf) ? leafShape(ast) : checked(unionShape(ast, shapeOf), ast)
    case "Declaration":
      return checked(collections[representationOf(ast) ?? ""]?.(ast.typeParameters) ?? declarationShape(ast), ast)
    case "Any":
    case "Unknown":
    case "ObjectKeyword":
      return checked(plainData, ast)
    default:
      return leafShape(ast)
  }
}

const shapes = new WeakMap<AST, Shape>()

export const shapeOf = (ast: AST): Shape => {
  let shape = shapes.get(ast)
  if (shape === undefined) shapes.set(ast, shape = build(ast))
  return shape
}
