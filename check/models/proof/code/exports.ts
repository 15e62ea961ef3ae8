/** What the modules of src/raft export, and which of that another module imports. An id is `Module.name`. */
import { pathOf } from "./Program.ts"
import type { Sources } from "./Program.ts"
import { childrenOf, nameOf, parse, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"

/** A mention of an exported value. */
export interface Mention {
  readonly id: string
  readonly node: AnyNode
}

export const moduleIn = (id: string): string => id.slice(0, id.lastIndexOf("."))
export const nameIn = (id: string): string => id.slice(id.lastIndexOf(".") + 1)

/** The module of src/raft that a path names, if any. */
export const moduleAt = (path: string): string | undefined =>
  path === "lockstep/raft" ? "index" : /(?:^|\/)raft\/(.+)\.\w+$/.exec(path)?.[1]

const declaredBy = (statement: AnyNode): ReadonlyArray<AnyNode> => {
  if (!statement.type.startsWith("Export")) return []
  const declaration = statement.type === "ExportNamedDeclaration" ? statement.declaration : undefined
  if (declaration?.type === "VariableDeclaration") return declaration.declarations.map(({ id }) => id)
  return [declaration?.id ?? refuse(statement, "a module of rules must export each value where it declares it")]
}

/** The exported values of a module. Those of the index have the ids of the modules that declare them. */
export const exportsOf = (sources: Sources, module: string): ReadonlyArray<Mention> =>
  parse(pathOf(module), sources.read(pathOf(module))).flatMap((statement) => {
    if (module !== "index") {
      return declaredBy(statement).map((node) => ({
        id: `${module}.${nameOf(node) ?? refuse(node, "an exported constant must have a plain name")}`,
        node
      }))
    }
    const path = statement.type === "ExportAllDeclaration" && !statement.exported ? String(statement.source.value) : ""
    const from = /^\.\/(?!index\.)(\w+)\.ts$/.exec(path)?.[1]
    return exportsOf(sources, from ?? refuse(statement, "the index may contain only `export * from`"))
  })

/** The properties that are read of a variable; `undefined` stands for any other use of it. */
const usesOf = (variable: string, node: AnyNode): ReadonlyArray<string | undefined> => {
  if (node.type === "ImportDeclaration") return []
  const property = propertyIn(node)
  if (property !== undefined) {
    return nameOf(property.object) === variable ? [property.name] : usesOf(variable, property.object)
  }
  return nameOf(node) === variable ? [undefined] : childrenOf(node).flatMap((child) => usesOf(variable, child))
}

/** The names that an import or a re-export takes; `undefined` stands for all. */
const takenBy = (node: AnyNode, statements: ReadonlyArray<AnyNode>): ReadonlyArray<string | undefined> => {
  if (node.type === "ExportNamedDeclaration") return node.specifiers.map(({ local }) => nameOf(local))
  if (node.type !== "ImportDeclaration") return [undefined]
  return node.specifiers.flatMap((specifier) =>
    specifier.type === "ImportSpecifier"
      ? [nameOf(specifier.imported)]
      : statements.flatMap((statement) => usesOf(specifier.local.name, statement))
  )
}

/** The values of src/raft that a file outside it imports, exports again, or loads with `import()`. */
export const importsOf = (sources: Sources, path: string): ReadonlyArray<Mention> => {
  const text = sources.read(path)
  if (!/\/raft\b/.test(text)) return []
  const statements = parse(path, text)
  const within = (node: AnyNode): ReadonlyArray<Mention> => {
    const from = "source" in node && node.source?.type === "Literal" ? moduleAt(String(node.source.value)) : undefined
    if (from === undefined) return childrenOf(node).flatMap(within)
    const names = takenBy(node, statements)
    const taken = exportsOf(sources, from).filter(({ id }) => names.includes(undefined) || names.includes(nameIn(id)))
    return taken.map(({ id }) => ({ id, node }))
  }
  return statements.flatMap(within)
}
