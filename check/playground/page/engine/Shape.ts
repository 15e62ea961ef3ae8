/** Reads a TypeScript type of the rule files as data, against which a value can be checked. */
import type { AnyNode } from "acorn"

/** One alternative of a type. */
export type Alternative =
  | { readonly kind: "any" | "boolean" | "number" | "string" | "undefined" }
  | { readonly kind: "literal"; readonly value: unknown }
  | { readonly kind: "array"; readonly item: Shape }
  | { readonly kind: "object"; readonly fields: Readonly<Record<string, Shape>> }

export type Shape = ReadonlyArray<Alternative>

/** The parts of the parser's nodes for types that are read here. The parser does not declare them. */
export interface TypeNode {
  readonly type: string
  readonly name?: string
  readonly value?: unknown
  readonly optional?: boolean
  readonly id?: TypeNode
  readonly key?: TypeNode
  readonly literal?: TypeNode
  readonly typeName?: TypeNode
  readonly typeAnnotation?: TypeNode
  readonly returnType?: TypeNode
  readonly declaration?: TypeNode
  readonly typeArguments?: { readonly params: ReadonlyArray<TypeNode> }
  readonly types?: ReadonlyArray<TypeNode>
  readonly members?: ReadonlyArray<TypeNode>
  readonly body?: { readonly body: ReadonlyArray<TypeNode> }
}

/** The top-level statements of a file. None, if it is not a rule file. */
export type Statements = (file: string) => ReadonlyArray<AnyNode>

const anything: Shape = [{ kind: "any" }]

const keywords: Readonly<Record<string, Shape>> = {
  TSBooleanKeyword: [{ kind: "boolean" }],
  TSNumberKeyword: [{ kind: "number" }],
  TSStringKeyword: [{ kind: "string" }],
  TSUndefinedKeyword: [{ kind: "undefined" }],
  TSNullKeyword: [{ kind: "literal", value: null }]
}

/** The declaration of a type that `file` declares or imports, with the file that has it. */
const declarationOf = (name: string, file: string, statementsOf: Statements): [TypeNode, string] | undefined => {
  for (const node of statementsOf(file)) {
    if (node.type === "ImportDeclaration" && node.specifiers.some(({ local }) => local.name === name)) {
      return declarationOf(name, new URL(`${node.source.value}`, `file:///${file}`).pathname.slice(1), statementsOf)
    }
    const declared = (node as TypeNode).declaration ?? node as TypeNode
    if (declared.type.startsWith("TS") && declared.id?.name === name) return [declared, file]
  }
  return undefined
}

/** The declared result of a function in `file`. A part of the type that this reader does not know allows any value. */
export const resultShapeOf = (rule: AnyNode, file: string, statementsOf: Statements): Shape => {
  const shapeOf = (node: TypeNode | undefined, home: string, around: ReadonlyArray<TypeNode>): Shape => {
    if (node === undefined || around.includes(node)) return anything
    const inner = (part: TypeNode | undefined, at = home): Shape => shapeOf(part, at, [...around, node])
    switch (node.type) {
      case "TSTypeAnnotation":
      case "TSTypeAliasDeclaration":
        return inner(node.typeAnnotation)
      case "TSUnionType":
        return node.types!.flatMap((each) => inner(each))
      case "TSLiteralType":
        return node.literal!.type === "Literal" ? [{ kind: "literal", value: node.literal!.value }] : anything
      case "TSInterfaceDeclaration":
      case "TSTypeLiteral": {
        const required = (node.members ?? node.body!.body).filter(({ key, optional }) => key?.name && !optional)
        const fields = required.map(({ key, typeAnnotation }) => [key!.name, inner(typeAnnotation)])
        return [{ kind: "object", fields: Object.fromEntries(fields) }]
      }
      case "TSTypeReference": {
        const name = node.typeName!.name ?? ""
        if (/^(Readonly)?Array$/.test(name)) return [{ kind: "array", item: inner(node.typeArguments?.params[0]) }]
        const found = declarationOf(name, home, statementsOf)
        return found === undefined ? anything : inner(...found)
      }
      default:
        return keywords[node.type] ?? anything
    }
  }
  return shapeOf((rule as TypeNode).returnType, file, [])
}
