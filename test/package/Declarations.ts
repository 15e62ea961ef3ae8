/** Reads declaration files, to find the types that a declaration needs. `FILE#NAME` is a name in a module's scope. */
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { parseSync } from "rolldown/utils"

const targetOf = (file, { value }) => join(dirname(file), value.replace(/\.[jt]s$/, ".d.ts"))

/** The names that a node mentions. The names of fields and parameters are not among them. */
const mentionedIn = (file, node): Array<string> => {
  if (typeof node !== "object" || node === null) return []
  const inner = Object.values(node).flatMap((child) => mentionedIn(file, child))
  if (node.type === "TSImportType") return [`${targetOf(file, node.source)}#${node.qualifier?.name}`, ...inner]
  const named = node.typeName ?? node.exprName ?? node.superClass ?? node.expression
  return named ? [`${file}#${(named.left ?? named).name}`, ...inner] : inner
}

export class Declarations {
  /** The source of each import and re-export. */
  readonly #sources = new Map<string, string>()
  readonly #mentions = new Map<string, Array<string>>()
  readonly #exports = new Map<string, Array<string>>()

  constructor(files: ReadonlyArray<string>) {
    for (const file of files) {
      this.#exports.set(file, [])
      for (const statement of parseSync(file, readFileSync(file, "utf8")).program.body) this.#add(file, statement)
    }
  }

  #add(file, statement): void {
    // An entry point must list its names, so `export *` counts as a name that no page shows.
    if (statement.type === "ExportAllDeclaration") this.#exports.get(file)!.push(statement.exported?.name ?? "*")
    for (const { exported, imported, local } of statement.source ? statement.specifiers ?? [] : []) {
      const source = `${targetOf(file, statement.source)}#${(imported ?? local).name}`
      this.#sources.set(`${file}#${(exported ?? local).name}`, source)
      if (exported) this.#exports.get(file)!.push(exported.name)
    }
    const declaration = statement.declaration ?? statement
    for (const node of declaration.declarations ?? [declaration]) {
      if (!node.id) continue
      const key = `${file}#${node.id.name}`
      this.#mentions.set(key, [...this.#mentions.get(key) ?? [], ...mentionedIn(file, node)])
      if (statement.declaration) this.#exports.get(file)!.push(node.id.name)
    }
  }

  #declarationOf(key: string): string {
    const source = this.#sources.get(key)
    return source === undefined ? key : this.#declarationOf(source)
  }

  exportsOf(file: string): ReadonlyArray<string> {
    return this.#exports.get(file)!
  }

  /** The exports of `file` that are not among `roots`, and that their declarations do not mention, even indirectly. */
  unneededBy(file: string, roots: ReadonlyArray<string>): ReadonlyArray<string> {
    const needed = new Set(roots.map((name) => this.#declarationOf(`${file}#${name}`)))
    for (const key of needed) for (const next of this.#mentions.get(key) ?? []) needed.add(this.#declarationOf(next))
    return this.exportsOf(file).filter((name) => !needed.has(this.#declarationOf(`${file}#${name}`)))
  }
}
