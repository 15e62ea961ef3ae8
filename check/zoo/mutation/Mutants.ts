/** Mutants from the instrumenter of StrykerJS, with ids and a sample that unrelated edits do not change. */
import * as Schema from "effect/Schema"
import { createRequire } from "node:module"
import { pathToFileURL } from "node:url"
import { parseSync, Visitor } from "rolldown/utils"
import type { ESTree } from "rolldown/utils"
import { digest } from "./Project.ts"

const Mutant = Schema.Struct({
  /** A digest of the file, the function, the original text and its replacement. No line number enters it. */
  id: Schema.String,
  file: Schema.String,
  line: Schema.Number,
  /** The offsets of the original text in the file. */
  start: Schema.Number,
  end: Schema.Number,
  /** The named functions around the mutant, outermost first, joined by dots. */
  within: Schema.String,
  original: Schema.String,
  replacement: Schema.String
})
export type Mutant = typeof Mutant.Type

export const Instrumented = Schema.Struct({
  /** The source with all of its mutants, each behind a switch that an environment variable selects. */
  text: Schema.String,
  mutants: Schema.Array(Mutant)
})
export type Instrumented = typeof Instrumented.Type

/** Both numbers count from 0. */
interface Position {
  readonly line: number
  readonly column: number
}

interface StrykerMutant {
  readonly id: string
  readonly location: { readonly start: Position; readonly end: Position }
  readonly replacement: string
  readonly status?: "Ignored"
}

interface Stryker {
  readonly Instrumenter: new(logger: object) => {
    instrument(
      files: ReadonlyArray<{ name: string; content: string; mutate: true }>,
      options: object
    ): Promise<{ files: [{ content: string }]; mutants: ReadonlyArray<StrykerMutant> }>
  }
}

/** `just mutate` installs the instrumenter in a package of its own. It is loaded on first use, which takes a second. */
const instrumenter = (): string =>
  pathToFileURL(
    createRequire(new URL("../../../.ci/stryker/", import.meta.url)).resolve("@stryker-mutator/instrumenter")
  ).href
const silent = { debug: () => {}, info: () => {}, warn: () => {}, isDebugEnabled: () => false }

/** Nearly all mutants of these kinds change the wording of a message, or are rejected by the type checker. */
export const excludedMutations: ReadonlyArray<string> = ["StringLiteral", "ObjectLiteral"]

interface NamedRange extends ESTree.Span {
  readonly name: string
}

/** Top-level declarations, and the named functions and methods in them, in source order. */
const namedRanges = (file: string, source: string): ReadonlyArray<NamedRange> => {
  const { program } = parseSync(file, source)
  const topLevel = new Set<ESTree.Node>(program.body.flatMap((statement) => {
    const declaration = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement
    return declaration?.type === "VariableDeclaration" ? declaration.declarations : []
  }))
  const ranges: Array<NamedRange> = []
  const add = ({ end, start }: ESTree.Span, name: ESTree.Span | null): void => {
    if (name !== null) ranges.push({ name: source.slice(name.start, name.end), start, end })
  }
  const isFunction = (node: ESTree.Node | null): boolean => node?.type.endsWith("FunctionExpression") === true
  new Visitor({
    ClassDeclaration: (node) => add(node, node.id),
    FunctionDeclaration: (node) => add(node, node.id),
    MethodDefinition: (node) => add(node, node.key),
    PropertyDefinition: (node) => add(node, node.key),
    Property: (node) => add(node, isFunction(node.value) ? node.key : null),
    VariableDeclarator: (node) => {
      if (node.id.type !== "Identifier" || !(topLevel.has(node) || isFunction(node.init))) return
      ranges.push({ name: node.id.name, start: node.start, end: node.end })
    }
  }).visit(program)
  return ranges
}

const oneLine = (text: string): string => text.replaceAll(/\s+/g, " ")

export const instrument = async (file: string, source: string): Promise<Instrumented> => {
  const { Instrumenter } = await import(instrumenter()) as Stryker
  const { files: [{ content }], mutants: found } = await new Instrumenter(silent).instrument(
    [{ name: file, content: source, mutate: true }],
    { plugins: null, excludedMutations, ignorers: [] }
  )
  const lineStarts = [0, ...Array.from(source.matchAll(/\n/g), ({ index }) => index + 1)]
  const offsetOf = ({ column, line }: Position): number => lineStarts[line]! + column
  const ranges = namedRanges(file, source)
  const occurrences = new Map<string, number>()
  const mutants = new Map<string, Mutant>()
  for (const { id: number, location, replacement: text, status } of found) {
    if (status === "Ignored") continue
    const [start, end] = [offsetOf(location.start), offsetOf(location.end)]
    const within = ranges.filter((range) => range.start <= start && end <= range.end).map(({ name }) => name).join(".")
    const [original, replacement] = [oneLine(source.slice(start, end)), oneLine(text)]
    const change = digest(file, within, original, replacement)
    const occurrence = occurrences.get(change) ?? 0
    occurrences.set(change, occurrence + 1)
    const id = digest(change, occurrence).slice(0, 10)
    mutants.set(number, { id, file, line: location.start.line + 1, start, end, within, original, replacement })
  }
  // Stryker numbers the mutants of each file from 0. The switches and the coverage counters get our ids instead.
  const text = content.replaceAll(
    /\bstry(?:MutAct|Cov)_\w+\("[\d", ]+\)/g,
    (call) => call.replaceAll(/"(\d+)"/g, (_, number: string) => `"${mutants.get(number)!.id}"`)
  )
  return { text, mutants: [...mutants.values()] }
}

/** The `size` mutants of the lowest rank. A rank depends only on the seed and the mutant's own id. */
export const sample = <M extends Mutant>(mutants: ReadonlyArray<M>, seed: number, size: number): ReadonlyArray<M> =>
  mutants
    .map((mutant) => ({ mutant, rank: digest(seed, mutant.id) }))
    .sort((a, b) => a.rank < b.rank ? -1 : 1)
    .slice(0, size)
    .map(({ mutant }) => mutant)
