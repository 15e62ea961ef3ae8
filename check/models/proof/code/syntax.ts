/** Parses TypeScript, and refuses a piece of it with its file and line. */
import { tsPlugin } from "@sveltejs/acorn-typescript"
import { Parser } from "acorn"
import type { AnyNode, Node } from "acorn"
import { Untranslatable } from "../tla/index.ts"
import type { Place } from "../tla/index.ts"

export type { AnyNode }
export type NodeOf<Type extends AnyNode["type"]> = Extract<AnyNode, { type: Type }>

export const placeOf = ({ loc }: Node): Place => ({ file: loc?.source ?? "", line: loc?.start.line ?? 1 })

export function refuse(node: Node, reason: string): never {
  const { file, line } = placeOf(node)
  throw new Untranslatable(file, line, `${reason} (see docs/internals/changing-a-rule.md)`)
}

/** Refuses a kind of syntax by its name, such as "try statement". */
export function unsupported(node: Node): never {
  const construct = node.type.replace(/^TS/, "").replaceAll(/(?<=.)[A-Z]/g, " $&").toLowerCase()
  refuse(node, `this ${construct} is not supported`)
}

/** The result of `action`. An operation on values of the wrong kind is refused at the innermost node around it. */
export const located = <T>(node: Node, action: () => T): T => {
  try {
    return action()
  } catch (error) {
    if (error instanceof Untranslatable && error.file === "") refuse(node, error.reason)
    throw error
  }
}

const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value

export const childrenOf = (node: Node): Array<AnyNode> => Object.values(node).flat().filter(isNode)

const annotations = new Set(["typeAnnotation", "typeParameters", "typeArguments", "returnType"])

const isType = (node: Node): boolean =>
  /^TS((Interface|TypeAlias)Declaration|DeclareFunction)$/.test(node.type)
  || ("importKind" in node && node.importKind === "type")
  || ("exportKind" in node && node.exportKind === "type")

const mentions = (node: AnyNode, name: string): boolean =>
  nameOf(node) === name || childrenOf(node).some((child) => mentions(child, name))

/**
 * `function` as an arrow function, and its declaration as a constant. The readers refuse all that tells them apart:
 * `this`, `arguments`, `new`, and a use of a local function before its declaration.
 */
const asArrow = (node: AnyNode): unknown => {
  if (node.type !== "FunctionDeclaration" && node.type !== "FunctionExpression") return node
  const { end, id, loc, start } = node
  if (node.generator || nameOf(node.params[0]) === "this") return node
  const init = { ...node, type: "ArrowFunctionExpression", id: null }
  if (node.type === "FunctionExpression" || !id) return id && mentions({ ...node, id: null }, id.name) ? node : init
  const declarations = [{ type: "VariableDeclarator", start, end, loc, id, init }]
  return { type: "VariableDeclaration", start, end, loc, kind: "const", declarations }
}

/** The tree without types. Syntax of TypeScript that has an effect at run time, such as `enum`, remains. */
const withoutTypes = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.filter((item) => !(isNode(item) && isType(item))).map(withoutTypes)
  if (!isNode(value)) return value
  if (/^TS(As|Satisfies|NonNull)Expression$/.test(value.type) && "expression" in value) {
    return withoutTypes(value.expression)
  }
  const fields = Object.entries(value).filter(([name]) => !annotations.has(name))
  return asArrow(Object.fromEntries(fields.map(([name, field]) => [name, withoutTypes(field)])) as unknown as AnyNode)
}

const parser = Parser.extend(tsPlugin())

/** The last tree of each file. A mutant changes one file, so the others are parsed once. */
const parsed = new Map<string, { readonly text: string; readonly statements: ReadonlyArray<AnyNode> }>()

/** The statements of a module, without types. */
export const parse = (file: string, text: string): ReadonlyArray<AnyNode> => {
  const known = parsed.get(file)
  if (known?.text === text) return known.statements
  try {
    const { body } = parser.parse(text, { sourceType: "module", ecmaVersion: 2024, locations: true, sourceFile: file })
    const statements = withoutTypes(body) as Array<AnyNode>
    parsed.set(file, { text, statements })
    return statements
  } catch (error) {
    const { loc, message } = error as SyntaxError & { readonly loc?: { readonly line: number } }
    throw new Untranslatable(file, loc?.line ?? 1, message.replace(/ \(\d+:\d+\)$/, ""))
  }
}

/** The name of a variable; `undefined` for any other node. */
export const nameOf = (node: AnyNode | null | undefined): string | undefined =>
  node?.type === "Identifier" ? node.name : undefined

/** `object.name`, taken apart. */
export const propertyIn = (node: AnyNode): { readonly object: AnyNode; readonly name: string } | undefined =>
  node.type === "MemberExpression" && !node.computed && node.property.type === "Identifier"
    ? { object: node.object, name: node.property.name }
    : undefined

/** The variables that a parameter or the left side of a declaration introduces. */
export const boundBy = (pattern: AnyNode | null): Array<string> => {
  switch (pattern?.type) {
    case undefined:
      return []
    case "Identifier":
      return [pattern.name]
    case "AssignmentPattern":
      return boundBy(pattern.left)
    case "RestElement":
      return boundBy(pattern.argument)
    case "Property":
      return boundBy(pattern.value)
    case "ArrayPattern":
      return pattern.elements.flatMap(boundBy)
    case "ObjectPattern":
      return pattern.properties.flatMap(boundBy)
    default:
      return unsupported(pattern!)
  }
}

/** The variables that these statements declare. */
export const declaredIn = (statements: ReadonlyArray<AnyNode>): Array<string> =>
  statements
    .flatMap((node) => node.type === "VariableDeclaration" ? node.declarations : [])
    .flatMap(({ id }) => boundBy(id))

export const statementsOf = (node: AnyNode): ReadonlyArray<AnyNode> =>
  node.type === "BlockStatement" ? node.body : [node]

/** The operands of a chain of `&&`. */
export const conjunctsOf = (node: AnyNode): ReadonlyArray<AnyNode> =>
  node.type === "LogicalExpression" && node.operator === "&&" ? [node.left, node.right].flatMap(conjunctsOf) : [node]

/** The assignment to a variable with which a test such as `(n += x) <= y` begins. */
export const assignmentIn = (test: AnyNode): NodeOf<"AssignmentExpression"> | undefined =>
  test.type === "BinaryExpression" && test.left.type === "AssignmentExpression" && test.left.left.type === "Identifier"
    ? test.left
    : undefined
