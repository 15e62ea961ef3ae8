/** Which top-level definitions of `src` mention which. An id is `path:name`. A local name may add a false mention. */
import { posix } from "node:path"
import { boundBy, childrenOf, nameOf, parse, propertyIn } from "./code/syntax.ts"
import type { AnyNode } from "./code/syntax.ts"
import type { Sources } from "./obligations/index.ts"

export interface Definition {
  /** All nodes of its syntax. */
  readonly nodes: ReadonlyArray<AnyNode>
  readonly mentions: ReadonlyArray<string>
}

const nodesOf = (node: AnyNode): Array<AnyNode> => [node, ...childrenOf(node).flatMap(nodesOf)]

/** The variables that a piece of syntax reads, each with the property that it takes, if any. */
const usesIn = (node: AnyNode): Array<readonly [variable: string, property?: string]> => {
  if (node.type === "Identifier") return [[node.name]]
  const property = propertyIn(node)
  if (property?.object.type === "Identifier") return [[property.object.name, property.name]]
  if (property !== undefined) return usesIn(property.object)
  if ("key" in node && "computed" in node && !node.computed) return node.value ? usesIn(node.value) : []
  return childrenOf(node).flatMap(usesIn)
}

type Named = readonly [name: string, syntax: AnyNode]

/** An object literal with `apply` is a state machine, and each of its fields is a definition. */
const withMembers = (name: string, value: AnyNode): ReadonlyArray<Named> => {
  const parts = value.type === "ObjectExpression" ? value.properties : []
  const members = parts.map((part): Named => [`${name}.${"key" in part && nameOf(part.key) || part.start}`, part])
  return members.some(([member]) => member === `${name}.apply`) ? members : [[name, value]]
}

const declaredBy = (statement: AnyNode): ReadonlyArray<Named> => {
  if ("source" in statement && statement.source || statement.type === "EmptyStatement") return []
  if (statement.type === "ExportNamedDeclaration") return statement.declaration ? declaredBy(statement.declaration) : []
  if (statement.type !== "VariableDeclaration") {
    return [["id" in statement && nameOf(statement.id) || `line ${statement.loc!.start.line}`, statement]]
  }
  return statement.declarations.flatMap(({ id, init }) => boundBy(id).flatMap((name) => withMembers(name, init ?? id)))
}

/** `name` stands for the export `as` of the file `from`. `*` stands for all. */
interface Alias {
  readonly name: string
  readonly from: string
  readonly as: string
}

const sourceOf = (path: string, node: AnyNode): string | undefined =>
  "source" in node && node.source?.type === "Literal" ? posix.join(path, "..", String(node.source.value)) : undefined

const aliasesOf = (path: string, statement: AnyNode): ReadonlyArray<Alias> => {
  const from = sourceOf(path, statement) ?? path
  if (statement.type === "ExportAllDeclaration") return [{ name: nameOf(statement.exported) ?? "*", from, as: "*" }]
  if (!("specifiers" in statement)) return []
  return statement.specifiers.map((part) =>
    part.type === "ExportSpecifier"
      ? { name: nameOf(part.exported)!, from, as: nameOf(part.local)! }
      : { name: part.local.name, from, as: part.type === "ImportSpecifier" ? nameOf(part.imported)! : "*" }
  ).filter(({ as, name }) => from !== path || as !== name)
}

export const definitionsIn = (sources: Sources, files: ReadonlyArray<string>): ReadonlyMap<string, Definition> => {
  const modules = new Map(files.map((path) => {
    const statements = parse(path, sources.read(path))
    return [path, { own: statements.flatMap(declaredBy), aliases: statements.flatMap((s) => aliasesOf(path, s)) }]
  }))
  const resolve = (path: string, variable: string, property = "*"): ReadonlyArray<string> => {
    const { aliases = [], own = [] } = modules.get(path) ?? {}
    return [
      ...own.filter(([name]) => variable === "*" || name.split(".")[0] === variable).map(([name]) => `${path}:${name}`),
      ...aliases.flatMap(({ as, from, name }) => {
        if (name === "*") return resolve(from, variable, property)
        if (name !== variable) return []
        return as === "*" ? resolve(from, property) : resolve(from, as, property)
      })
    ]
  }
  return new Map([...modules].flatMap(([path, { own }]) =>
    own.map(([name, syntax]) => {
      const nodes = nodesOf(syntax)
      const loaded = nodes.flatMap((node) => sourceOf(path, node) ?? []).flatMap((from) => resolve(from, "*"))
      const used = usesIn(syntax).flatMap(([variable, property]) => resolve(path, variable, property))
      return [`${path}:${name}`, { nodes, mentions: [...new Set([...used, ...loaded])] }] as const
    })
  ))
}
