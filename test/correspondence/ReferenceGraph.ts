/**
 * Which top-level declaration refers to which, across modules. An import alone is no reference, and neither is a type.
 * A class or an object is one declaration: a reference to it reaches all of its methods.
 */
import { posix } from "node:path"
import { parseSync } from "rolldown/utils"
import type { ESTree } from "rolldown/utils"

/** `FILE#NAME`. The name `*` stands for all exports of the file. */
export type Declaration = string

interface Module {
  /** The targets of the references in each declaration, import and re-export, by its name. */
  readonly references: Map<string, ReadonlyArray<Declaration>>
  readonly exported: Set<string>
  /** Files of `export * from`. */
  readonly starred: Array<string>
  readonly functions: Array<string>
}

const typeFields = new Set(["typeAnnotation", "typeArguments", "typeParameters", "returnType", "implements"])

const childrenOf = (node: ESTree.Node): ReadonlyArray<ESTree.Node> =>
  Object.entries(node)
    .filter(([field]) => !typeFields.has(field))
    // The `b` of `a.b` and of `{ b: 1 }` is no variable.
    .filter(([field]) => !["key", "property"].includes(field) || Reflect.get(node, "computed") === true)
    .flatMap(([, value]): unknown => value)
    .filter((value): value is ESTree.Node => typeof value === "object" && value !== null && "type" in value)

/** The names that a pattern or a declaration binds. */
const namesOf = (node: ESTree.Node | null): ReadonlyArray<string> => {
  switch (node?.type) {
    case "Identifier":
      return [node.name]
    case "AssignmentPattern":
      return namesOf(node.left)
    case "VariableDeclarator":
    case "FunctionDeclaration":
    case "ClassDeclaration":
      return namesOf(node.id)
    case "VariableDeclaration":
    case "ObjectPattern":
    case "ArrayPattern":
    case "Property":
    case "RestElement":
      return childrenOf(node).flatMap(namesOf)
    default:
      return []
  }
}

/** The local names of a function, a block or a loop. */
const localsOf = (node: ESTree.Node): ReadonlyArray<string> => [
  ...("params" in node ? node.params.flatMap(namesOf) : []),
  ...childrenOf(node).filter(({ type }) => type.endsWith("Declaration")).flatMap(namesOf)
]

const isFunction = (node: ESTree.Node | null): boolean =>
  node !== null && (/Function(Expression|Declaration)$/.test(node.type) || node.type === "ClassDeclaration")

const nameOf = (name: ESTree.ModuleExportName): string => name.type === "Literal" ? name.value : name.name

const parseModule = (file: string, text: string): Module => {
  const { body } = parseSync(file, text).program
  const module: Module = { references: new Map(), exported: new Set(), starred: [], functions: [] }
  const resolve = (path: string): string => path.startsWith(".") ? posix.join(posix.dirname(file), path) : path
  const namespaces = new Map<string, string>()

  const referencesIn = (node: ESTree.Node, outer: ReadonlyArray<string>): ReadonlyArray<Declaration> => {
    if (/^TS(Interface|TypeAlias)Declaration$/.test(node.type)) return []
    if (node.type === "Identifier") return outer.includes(node.name) ? [] : [`${file}#${node.name}`]
    if (node.type === "ImportExpression" && node.source.type === "Literal") {
      return [`${resolve(String(node.source.value))}#*`]
    }
    if (node.type === "MemberExpression" && !node.computed && node.object.type === "Identifier") {
      const from = outer.includes(node.object.name) ? undefined : namespaces.get(node.object.name)
      if (from !== undefined) return [`${from}#${node.property.name}`]
    }
    const locals = [...outer, ...localsOf(node)]
    return childrenOf(node).flatMap((child) => referencesIn(child, locals))
  }

  for (const { source, specifiers } of body.filter((statement) => statement.type === "ImportDeclaration")) {
    for (const specifier of specifiers) {
      const from = resolve(source.value)
      const name = specifier.type === "ImportSpecifier" ? nameOf(specifier.imported) : "*"
      if (specifier.type === "ImportNamespaceSpecifier") namespaces.set(specifier.local.name, from)
      module.references.set(specifier.local.name, [`${from}#${name}`])
    }
  }

  const declare = (node: ESTree.Node, isExported: boolean): void => {
    if (node.type === "VariableDeclaration") return node.declarations.forEach((one) => declare(one, isExported))
    for (const name of namesOf(node)) {
      module.references.set(name, referencesIn(node, []))
      if (isExported) module.exported.add(name)
      if (isFunction(node.type === "VariableDeclarator" ? node.init : node)) module.functions.push(name)
    }
  }
  const reexport = (name: string, target: Declaration): void => {
    module.exported.add(name)
    if (target !== `${file}#${name}`) module.references.set(name, [...module.references.get(name) ?? [], target])
  }

  for (const statement of body) {
    if (statement.type === "ExportAllDeclaration") {
      if (statement.exportKind === "type") continue
      if (statement.exported === null) module.starred.push(resolve(statement.source.value))
      else reexport(nameOf(statement.exported), `${resolve(statement.source.value)}#*`)
    } else if (statement.type === "ExportNamedDeclaration") {
      if (statement.exportKind === "type") continue
      if (statement.declaration !== null) declare(statement.declaration, true)
      const from = statement.source === null ? file : resolve(statement.source.value)
      for (const { exported, local } of statement.specifiers) reexport(nameOf(exported), `${from}#${nameOf(local)}`)
    } else declare(statement, false)
  }
  return module
}

export class ReferenceGraph {
  readonly #read: (file: string) => string | undefined
  readonly #modules = new Map<string, Module>()

  /** `read` returns `undefined` for a module that is not part of the project. */
  constructor(read: (file: string) => string | undefined) {
    this.#read = read
  }

  /** The top-level functions and classes of a file, exported or not. */
  functionsOf(file: string): ReadonlyArray<Declaration> {
    return this.#module(file).functions.map((name) => `${file}#${name}`)
  }

  reachableFrom(...entries: ReadonlyArray<Declaration>): ReadonlySet<Declaration> {
    const reached = new Set(entries)
    // A set's iterator also visits what is added during the loop.
    for (const declaration of reached) for (const target of this.#targetsOf(declaration)) reached.add(target)
    return reached
  }

  #targetsOf(declaration: Declaration): ReadonlyArray<Declaration> {
    const at = declaration.indexOf("#")
    const [file, name] = [declaration.slice(0, at), declaration.slice(at + 1)]
    const { exported, references, starred } = this.#module(file)
    const inStarred = starred.map((other) => `${other}#${name}`)
    if (name === "*") return [...[...exported].map((one) => `${file}#${one}`), ...inStarred]
    return references.get(name) ?? inStarred
  }

  #module(file: string): Module {
    const module = this.#modules.get(file) ?? parseModule(file, this.#read(file) ?? "")
    this.#modules.set(file, module)
    return module
  }
}
