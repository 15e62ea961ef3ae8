/**
 * The outline of a state Schema (`src/shell/digests/Outline.ts`). Its parts are the root, and each name of a struct's
 * field. A part's text says where the name occurs, and what decides how its values are hashed: collections, defaults
 * and transformations. Types of primitives and checks do not count, because equal values hash alike under any of them.
 */
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import { completed } from "../../raft/Machine.ts"
import { hashOf } from "../../shell/digests/hash.ts"
import type { Outline } from "../../shell/digests/Outline.ts"
import { isClass, isDefault } from "../state/transformations.ts"

export const rootPart = "state"

export const fieldPart = (name: string): string => `.${name}`

/** A function that builds a recursive Schema may give it endless nodes. */
const maxNodes = 20_000
const maxDepth = 200

/** `undefined` if the Schema is too large. */
export const outlineOf = (root: AST): Outline | undefined => {
  /** A field counts once for each member of a union that has it. */
  const fields = new Map<string, Array<string>>()
  const containers = new Map<string, Set<string>>([[rootPart, new Set()]])
  const ancestors = new Set<AST>()
  let isTooLarge = false
  let nodes = 0

  /** `isWhole`: a field cannot be left out of the value, so it belongs to the part around it. */
  const visit = (ast: AST, part: string, outer: string, isWhole: boolean): void => {
    isTooLarge ||= ++nodes > maxNodes || ancestors.size > maxDepth
    if (isTooLarge) return
    let path = outer
    const enter = (kind: string): void => void containers.get(part)!.add(path += `/${kind}`)
    if (ancestors.has(ast)) return enter("recursion")
    ancestors.add(ast)
    if (ast.encoding !== undefined && !isClass(ast)) {
      enter(isDefault(ast) ? "default" : "transformation")
      isWhole ||= !isDefault(ast)
      if (!isDefault(ast)) visit(SchemaAST.toEncoded(ast), part, `${path}/encoded`, true)
    }
    if (SchemaAST.isSuspend(ast)) visit(ast.thunk(), part, path, isWhole)
    else if (SchemaAST.isUnion(ast)) { for (const member of ast.types) visit(member, part, path, isWhole) }
    else if (SchemaAST.isArrays(ast)) {
      enter("array")
      for (const [n, item] of [...ast.elements, ...ast.rest].entries()) visit(item, part, `${path}/${n}`, isWhole)
    } else if (SchemaAST.isDeclaration(ast)) {
      const id = (ast.annotations?.["representation"] as { readonly id?: string } | undefined)?.id
      enter(isClass(ast) ? "class" : id ?? "declaration")
      const isOwn = isClass(ast) || id?.startsWith("effect/") === true
      // All fields of a key decide its place in a HashMap or a HashSet.
      const hasKeys = /Hash(Map|Set)$/.test(id ?? "")
      for (const [n, parameter] of ast.typeParameters.entries())
        visit(parameter, part, `${path}/${n}`, isWhole || !isOwn || (hasKeys && n === 0))
    } else if (SchemaAST.isObjects(ast)) {
      enter(ast.indexSignatures.length > 0 ? "record" : "struct")
      for (const { type } of ast.indexSignatures) visit(type, part, `${path}/values`, isWhole)
      for (const { name, type } of ast.propertySignatures) {
        const [owner, place] = [isWhole ? part : fieldPart(String(name)), `${path}/${JSON.stringify(String(name))}`]
        fields.getOrInsert(owner, []).push(place)
        containers.getOrInsertComputed(owner, () => new Set())
        visit(type, owner, place, isWhole)
      }
    } else if (SchemaAST.isUnknown(ast) || SchemaAST.isAny(ast) || SchemaAST.isObjectKeyword(ast)) enter("any")
    ancestors.delete(ast)
  }

  visit(root, rootPart, "", false)
  if (isTooLarge) return undefined
  return Object.fromEntries(Array.from(containers, ([part, paths]) => {
    const text = JSON.stringify([[...paths].sort(), fields.get(part)?.sort()])
    return [part, completed(hashOf([text])).slice(0, 12)]
  }))
}
