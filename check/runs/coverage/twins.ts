/**
 * The twins in src/raft, src/kv and src/shards, with their branches. A function is the twin of an operator if it has
 * the operator's name, and the first comment of the operator's module names a file that defines or imports it. A helper
 * in such a file, or in the twin's own, counts as a part of each twin that uses it.
 */
import { parse } from "acorn"
import type { AnyNode } from "acorn"
import { posix } from "node:path"
import { withoutTypes } from "../../tools/pages/withoutTypes.ts"
import { childrenOf, Instrumenter } from "./branches.ts"
import { readModule } from "./operators.ts"
import type { OperatorId } from "./operators.ts"

export interface TwinBranch {
  readonly file: string
  readonly line: number
  /** The twin or helper that has the branch. */
  readonly function: string
  /** The source and its outcome in one line, such as `s.role === "leader" is false`. */
  readonly text: string
  /** A model compares the branch only if its steps in TLA+ use one of these operators. */
  readonly operators: ReadonlyArray<OperatorId>
}

export interface Twins {
  /** In the order of their numbers in the instrumented sources. */
  readonly branches: ReadonlyArray<TwinBranch>
  /** JavaScript that reports each branch to the recorder, by file. */
  readonly instrumented: ReadonlyMap<string, string>
}

interface SourceFile {
  /** Whether the first comment of a module names the file. */
  readonly isNamed: boolean
  readonly source: string
  /** The source without its types, at the same offsets. */
  readonly script: string
  readonly functions: ReadonlyMap<string, AnyNode>
  /** The file from which each name is imported. */
  readonly imports: ReadonlyMap<string, string>
  /** The operators that may have a twin here, by their names. */
  readonly operators: Map<string, OperatorId>
}

const functionsIn = (statement: AnyNode | null | undefined): ReadonlyArray<readonly [string, AnyNode]> => {
  if (statement?.type === "ExportNamedDeclaration") return functionsIn(statement.declaration)
  if (statement?.type === "FunctionDeclaration") return [[statement.id!.name, statement]]
  if (statement?.type !== "VariableDeclaration") return []
  return statement.declarations.flatMap(({ id, init }) =>
    id.type === "Identifier" && init?.type === "ArrowFunctionExpression" ? [[id.name, init] as const] : []
  )
}

const parseFile = (file: string, source: string, isNamed: boolean): SourceFile => {
  const script = withoutTypes(source)
  const { body } = parse(script, { ecmaVersion: "latest", sourceType: "module" })
  const imports = body.filter((statement) => statement.type === "ImportDeclaration").flatMap((statement) => {
    const from = posix.join(posix.dirname(file), String(statement.source.value))
    return statement.specifiers.map(({ local }) => [local.name, from] as const)
  })
  return {
    isNamed,
    source,
    script,
    functions: new Map(body.flatMap(functionsIn)),
    imports: new Map(imports),
    operators: new Map()
  }
}

/** The files that the first comments of the modules name, and those from which they import a twin. */
const filesOf = (modules: ReadonlyMap<string, string>, read: (file: string) => string): Map<string, SourceFile> => {
  const files = new Map<string, SourceFile>()
  for (const [module, text] of modules) {
    for (const [file] of text.split(/^EXTENDS /m)[0]!.matchAll(/\bsrc\/(?:raft|kv|shards)\/\w+\.ts/g)) {
      const { operators } = files.getOrInsertComputed(file, () => parseFile(file, read(file), true))
      for (const name of readModule(module, text).definitions.keys()) operators.set(name, `${module}!${name}`)
    }
  }
  const imported = [...files.values()].flatMap(({ imports, operators }) =>
    [...imports].flatMap(([name, file]) => operators.has(name) ? [{ file, name, operator: operators.get(name)! }] : [])
  )
  for (const { file, name, operator } of imported) {
    const { operators } = files.getOrInsertComputed(file, () => parseFile(file, read(file), false))
    operators.getOrInsert(name, operator)
  }
  return files
}

const namesIn = (node: AnyNode): ReadonlyArray<string> =>
  node.type === "Identifier" ? [node.name] : childrenOf(node).flatMap(namesIn)

/** The operators of each twin, and of each helper that a twin uses. */
const ownersOf = (files: ReadonlyMap<string, SourceFile>): ReadonlyMap<AnyNode, ReadonlyArray<OperatorId>> => {
  const owners = new Map<AnyNode, ReadonlyArray<OperatorId>>()
  const own = (operator: OperatorId, file: SourceFile, name: string): void => {
    const node = file.functions.get(name)
    if (node === undefined || owners.get(node)?.includes(operator)) return
    owners.set(node, [...owners.get(node) ?? [], operator])
    for (const used of namesIn(node)) {
      const from = file.imports.has(used) ? files.get(file.imports.get(used)!) : file
      if (from !== undefined && (from.isNamed || from === file) && !from.operators.has(used)) own(operator, from, used)
    }
  }
  for (const file of files.values()) for (const [name, operator] of file.operators) own(operator, file, name)
  return owners
}

const maxTextLength = 100

/** `modules` has the text of each module of the specification by its name. `read` returns the text of a source file. */
export const twinsOf = (modules: ReadonlyMap<string, string>, read: (file: string) => string): Twins => {
  const files = filesOf(modules, read)
  const owners = ownersOf(files)
  const branches: Array<TwinBranch> = []
  const instrumented = new Map<string, string>()
  for (const file of [...files.keys()].sort()) {
    const { functions, script, source } = files.get(file)!
    const instrumenter = new Instrumenter(branches.length)
    for (const [name, node] of functions) {
      if (!owners.has(node)) continue
      const known = instrumenter.branches.length
      instrumenter.visit(node)
      branches.push(
        ...instrumenter.branches.slice(known).map(({ end, outcome, start }): TwinBranch => ({
          file,
          line: source.slice(0, start).split("\n").length,
          function: name,
          text: `${source.slice(start, end).replace(/\s+/g, " ").slice(0, maxTextLength)} is ${outcome}`,
          operators: owners.get(node)!
        }))
      )
    }
    instrumented.set(file, instrumenter.instrumented(script))
  }
  return { branches, instrumented }
}
