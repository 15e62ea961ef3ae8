/** The modules of src/raft that the rules import, and the definition to which each top-level name refers. */
import { nameOf, parse, placeOf, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"

export interface Sources {
  read(path: string): string
}

/** A top-level constant. Its `id` is `Module.name`, such as `Server.compact`. */
export interface Definition {
  readonly id: string
  readonly value: AnyNode
}

interface Module {
  /** The id of each constant that the module defines or imports. */
  readonly names: Map<string, string>
  /** The module behind each `import * as`. */
  readonly namespaces: Map<string, string>
}

/** The globals that the code may use. No declaration may hide one of them. */
export const globals: ReadonlySet<string> = new Set([
  "undefined",
  "Math",
  "Object",
  "JSON",
  "Set",
  "WeakMap",
  "Error",
  "RangeError"
])

export const pathOf = (module: string): string => `src/raft/${module}.ts`

export class Program {
  readonly definitions = new Map<string, Definition>()
  readonly #modules = new Map<string, Module>()
  readonly #sources: Sources

  /** Reads these modules, and all that they import. */
  constructor(sources: Sources, modules: Iterable<string>) {
    this.#sources = sources
    for (const module of modules) this.#load(module)
  }

  /** The definition that `name` or `Namespace.name` refers to, provided that no local variable hides it. */
  resolve(node: AnyNode): Definition | undefined {
    const { names, namespaces } = this.#modules.get(placeOf(node).file)!
    const property = propertyIn(node)
    if (property === undefined) return this.definitions.get(names.get(nameOf(node) ?? "") ?? "")
    return this.definitions.get(`${namespaces.get(nameOf(property.object) ?? "") ?? ""}.${property.name}`)
  }

  #load(name: string): void {
    const path = pathOf(name)
    if (this.#modules.has(path)) return
    const module: Module = { names: new Map(), namespaces: new Map() }
    this.#modules.set(path, module)
    const declare = (table: Map<string, string>, node: AnyNode, meaning: string): void => {
      const local = nameOf(node) ?? refuse(node, "a top-level constant must have a plain name")
      if (globals.has(local)) refuse(node, `the declaration hides the global ${local}`)
      if (module.names.has(local) || module.namespaces.has(local)) refuse(node, `${local} is declared twice`)
      table.set(local, meaning)
    }
    for (const statement of parse(path, this.#sources.read(path))) {
      const node = statement.type === "ExportNamedDeclaration" ? statement.declaration ?? statement : statement
      if (node.type === "ImportDeclaration") {
        const from = this.#import(node)
        for (const specifier of node.specifiers) {
          if (specifier.type === "ImportDefaultSpecifier") refuse(specifier, "a default import is not supported")
          if (specifier.type === "ImportNamespaceSpecifier") declare(module.namespaces, specifier.local, from)
          else declare(module.names, specifier.local, `${from}.${nameOf(specifier.imported) ?? ""}`)
        }
      } else if (node.type === "VariableDeclaration" && node.kind === "const") {
        for (const { id, init } of node.declarations) {
          if (!init) refuse(id, "the constant has no value")
          const definition = { id: `${name}.${nameOf(id) ?? ""}`, value: init }
          declare(module.names, id, definition.id)
          this.definitions.set(definition.id, definition)
        }
      } else refuse(node, "a module of rules may contain only imports, types, constants and functions")
    }
  }

  #import(node: NodeOf<"ImportDeclaration">): string {
    const from = /^\.\/(\w+)\.ts$/.exec(String(node.source.value))?.[1]
      ?? refuse(node, "a module of rules may import values only from src/raft")
    try {
      this.#sources.read(pathOf(from))
    } catch {
      refuse(node, `${pathOf(from)} cannot be read`)
    }
    this.#load(from)
    return from
  }
}
