/**
 * The top-level definitions of src/kv and src/shards, by ids such as `kv/Table.get`. The reader evaluates only the
 * constants that a rule uses, and assumes that the other initializers change no value in place.
 */
import { posix } from "node:path"
import { refuse } from "../../tla/index.ts"
import type { Sources } from "../Program.ts"
import { nameOf, parse, placeOf, refuse as refuseAt } from "../syntax.ts"
import type { AnyNode, NodeOf } from "../syntax.ts"
import type { Datum } from "./data.ts"
import { evaluate } from "./expressions.ts"
import { globalSet } from "./loops.ts"
import { mergedStores } from "./states.ts"
import type { Place } from "./variables.ts"

export const pathOf = (module: string): string => `src/${module}.ts`

/** The module and the name. A name may select a field, as in `kv/Machine.mapMachine.apply`. */
export const partsOf = (id: string): readonly [module: string, name: string] => {
  const [, module, name] = /^(\w+\/\w+)\.(\w+(?:\.\w+)?)$/.exec(id) ?? refuse(`${id} is not supported`)
  return [module!, name!]
}

/** The member `name` of an object literal. */
const memberOf = (object: AnyNode, name: string): AnyNode => {
  if (object.type !== "ObjectExpression") refuseAt(object, `an object literal with the field ${name} is expected`)
  const members = object.properties.map((part) =>
    part.type === "Property" && part.kind === "init" && !part.computed && nameOf(part.key) !== undefined
      ? part
      : refuseAt(part, "an object may have only plain fields")
  )
  return members.findLast(({ key }) => nameOf(key) === name)?.value ?? refuseAt(object, `the field ${name} is missing`)
}

/** The imported module; `undefined` for src/raft/Machine.ts, whose values the reader refuses where they are used. */
const importedBy = (module: string, node: NodeOf<"ImportDeclaration">): string | undefined => {
  const path = String(node.source.value)
  const from = path.startsWith(".") ? posix.join(module, "..", path) : ""
  const [, imported, directory] = /^((kv|shards)\/\w+)\.ts$/.exec(from) ?? []
  if (directory === "kv" || (directory === "shards" && module.startsWith("shards/"))) return imported
  if (from === "raft/Machine.ts") return undefined
  return refuseAt(node, "the module may import values only from its directory, src/kv and src/raft/Machine.ts")
}

/** A module's constants by name, and the id or the module behind each name that it imports. */
const namesOf = (module: string, sources: Sources): Map<string, AnyNode | string> => {
  const names = new Map<string, AnyNode | string>()
  for (const statement of parse(pathOf(module), sources.read(pathOf(module)))) {
    const node = statement.type === "ExportNamedDeclaration" ? statement.declaration ?? statement : statement
    if (node.type === "ImportDeclaration") {
      const from = importedBy(module, node)
      for (const part of node.specifiers) {
        if (part.type === "ImportDefaultSpecifier") refuseAt(part, "a default import is not supported")
        if (from === undefined) names.set(part.local.name, node)
        else names.set(part.local.name, part.type === "ImportSpecifier" ? `${from}.${nameOf(part.imported)}` : from)
      }
    } else if (node.type === "VariableDeclaration" && node.kind === "const") {
      for (const { id, init } of node.declarations) {
        names.set(nameOf(id) ?? refuseAt(id, "a top-level constant must have a plain name"), init!)
      }
    } else if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration") names.set(node.id!.name, node)
    else refuseAt(node, "the module may contain only imports, types, constants, functions and classes")
  }
  return names
}

/** These functions branch on the optional fields of a store. Merging their paths saves time, and changes no meaning. */
const yieldStores = new Set(["kv/Sessions.Advance", "kv/expiringKeys.withEnds"])

export class Definitions {
  readonly #sources: Sources
  readonly #replaced: ReadonlyMap<string, Datum>
  readonly #read: Set<string>
  readonly #modules = new Map<string, ReadonlyMap<string, AnyNode | string>>()
  readonly #place: Place = {
    resolve: (name, node) => this.#constant(placeOf(node).file.slice("src/".length, -".ts".length), name),
    evaluate,
    decide: () => refuse("a constant may not branch"),
    owner: {},
    variables: new Map()
  }

  /** `replaced` has values for ids and for globals. `read` collects the ids of the definitions that are evaluated. */
  constructor(sources: Sources, replaced: ReadonlyMap<string, Datum>, read = new Set<string>()) {
    this.#sources = sources
    this.#replaced = new Map([...replaced, ["undefined", undefined], ["Set", globalSet]])
    this.#read = read
  }

  value(id: string): Datum {
    return this.#replaced.has(id) ? this.#replaced.get(id) : this.#constant(...partsOf(id))
  }

  /** The syntax of a definition that its module has itself. */
  syntax(id: string): AnyNode {
    const [module, name] = partsOf(id)
    const meaning = this.#namesIn(module).get(name)
    return typeof meaning === "object" ? meaning : refuse(`${name} is not defined`, { file: pathOf(module), line: 1 })
  }

  #namesIn(module: string): ReadonlyMap<string, AnyNode | string> {
    return this.#modules.get(module) ?? this.#modules.set(module, namesOf(module, this.#sources)).get(module)!
  }

  #constant(module: string, name: string): Datum {
    const [first, member] = name.split(".") as [string, string?]
    const meaning = this.#namesIn(module).get(first)
    if (typeof meaning === "string") return this.value(member === undefined ? meaning : `${meaning}.${member}`)
    const id = meaning === undefined ? name : `${module}.${name}`
    if (this.#replaced.has(id)) return this.#replaced.get(id)
    if (meaning === undefined) refuse(`${name} is not supported`)
    this.#read.add(id)
    const datum = evaluate(member === undefined ? meaning : memberOf(meaning, member), this.#place)
    return typeof datum === "function" && yieldStores.has(id) ? mergedStores(datum) : datum
  }
}
