/** The engine, linked to one version of the rules: the correct ones, a mutant, or the user's edit. */
import { mutate } from "../../../zoo/mutants/Mutant.ts"
import type { Data, Texts } from "../../Data.ts"
import { modelLoader, ruleFiles } from "../../ruleFiles.ts"
import type { Change } from "../../search/Search.ts"
import { compile } from "./compile.ts"
import type { Compiled, Range, Sites } from "./compile.ts"
import { editChecks } from "./editChecks.ts"
import { link, tracer } from "./link.ts"
import type { Engine, Tracer } from "./link.ts"
import { refuseImpure } from "./refuseImpure.ts"

export type { Range, Site, Sites } from "./compile.ts"
export type { Call, Engine, Recorded } from "./link.ts"

export interface RuleChanges {
  /** The id of a mutant. */
  readonly mutant?: string | undefined
  /** Whole texts by file. They replace the mutant's. */
  readonly edits?: Texts | undefined
}

/** The rules as text and as code. Nothing of them has run yet. */
export interface CompiledRules {
  /** The TypeScript and the TLA+, with the changes. */
  readonly texts: Texts
  readonly sitesOf: (file: string) => Sites
  /** The places at which these rules differ from the correct ones. */
  readonly changes: ReadonlyArray<Change>
  /** The files that the edits change, each with its changed rules. A mutant's changes do not count. */
  readonly edited: () => ReadonlyArray<{ readonly file: string; readonly names: ReadonlyArray<string> }>
  /** For a worker: `link(plainCode)` is the engine at full speed. */
  readonly plainCode: Texts
  /** For a worker: `link(probedCode, tracer())` is the engine whose errors name their file and line. */
  readonly probedCode: Texts
}

export interface Rules extends CompiledRules {
  readonly engine: Engine
  /** Runs a function that uses `engine`, and lists the rules that it calls. */
  readonly record: Tracer["record"]
}

const cache = new Map<string, Compiled>()

const compiled = (file: string, text = ""): Compiled => {
  const key = `${file}\n${text}`
  const result = cache.get(key) ?? compile(file, text)
  cache.set(key, result)
  return result
}

const mutated = ({ mutants, texts }: Data, id: string): Texts => {
  const mutant = mutants.find((candidate) => candidate.id === id)
  if (mutant === undefined) throw new Error(`the playground has no mutant ${id}`)
  const edits = [mutant.given?.code, mutant.given?.spec, mutant.edits, mutant.spec].flatMap((some) => some ?? [])
  return Object.fromEntries(mutate(id, edits.filter(({ file }) => file in texts), (file) => texts[file] ?? ""))
}

interface Version extends Sites {
  readonly text: string
}

const textOf = ({ text }: Version, range: Range | undefined): string => text.slice(range?.start ?? 0, range?.end ?? 0)

/**
 * Finds the places at which a rule file differs from its correct version: each changed rule, and in it each site that
 * is new or holds the first difference. A deletion makes no new site.
 */
const changesIn = (file: string, correct: Version, changed: Version): ReadonlyArray<Change> => {
  const lineAt = (position: number): number => changed.text.slice(0, position).split("\n").length
  return Object.keys({ ...correct.functions, ...changed.functions }).flatMap((rule): Array<Change> => {
    const range = changed.functions[rule]
    // A rule that is no longer an arrow function has no probes, so no search can show that it ran.
    if (range === undefined) {
      const position = changed.text.search(new RegExp(`\\b(const|function) ${rule}\\b`))
      return position < 0 ? [] : [{ file, rule, line: lineAt(position) }]
    }
    const [old, now] = [textOf(correct, correct.functions[rule]), textOf(changed, range)]
    if (old === now) return []
    const difference = range.start + now.split("").findIndex((character, n) => character !== old[n])
    const own = changed.sites.filter(({ end, start }) => range.start <= start && end <= range.end)
    const [innermost] = own.filter(({ end, start }) => start <= difference && difference < end)
      .toSorted((a, b) => a.end - a.start - (b.end - b.start))
    const sites = own.filter((site) => site === innermost || !old.includes(textOf(changed, site)))
    return [
      { file, rule, line: lineAt(range.start) },
      ...sites.map((site) => ({ file, rule, line: lineAt(site.start), site: changed.sites.indexOf(site) }))
    ]
  })
}

/** Throws a one-line error if the mutant is unknown or an edit cannot be parsed or is not pure. */
export const compileRules = (data: Data, { edits, mutant }: RuleChanges = {}): CompiledRules => {
  const unedited = { ...data.texts, ...(mutant === undefined ? {} : mutated(data, mutant)) }
  const texts = { ...unedited, ...edits }
  for (const [file, text] of Object.entries(edits ?? {})) refuseImpure(file, text, unedited[file] ?? "")
  const code = (codeOf: (file: string) => string): Texts => ({
    ...data.modules,
    [modelLoader]: `const models=${
      JSON.stringify(Object.values(data.models))
    };exports.loadModels=exports.everyModel=()=>models`,
    ...Object.fromEntries(ruleFiles.map((file) => [file, codeOf(file)]))
  })
  const probed = (file: string): string => {
    if (texts[file] === data.texts[file]) return data.probed[file] ?? compiled(file, texts[file]).probed
    if (texts[file] === unedited[file]) return compiled(file, texts[file]).probed
    const sources = {
      textOf: (name: string) => texts[name],
      unedited: unedited[file]!,
      optionalFields: data.optionalFields
    }
    return compile(file, texts[file]!, editChecks(file, sources)).probed
  }
  const filesChangedFrom = (base: Texts): ReadonlyArray<string> =>
    ruleFiles.filter((file) => texts[file] !== base[file])
  const changesFrom = (base: Texts, file: string): ReadonlyArray<Change> => {
    const version = (text = ""): Version => {
      const { functions, sites } = compiled(file, text)
      return { functions, sites, text }
    }
    return changesIn(file, version(base[file]), version(texts[file]))
  }
  return {
    texts,
    sitesOf: (file) => compiled(file, texts[file]),
    probedCode: code(probed),
    get changes(): ReadonlyArray<Change> {
      return filesChangedFrom(data.texts).flatMap((file) => changesFrom(data.texts, file))
    },
    edited: () =>
      filesChangedFrom(unedited)
        .map((file) => ({ file, names: [...new Set(changesFrom(unedited, file).map(({ rule }) => rule))] })),
    get plainCode(): Texts {
      return code((file) => compiled(file, texts[file]).plain)
    }
  }
}

/** Compiles the rules, and links the engine to them. Throws as `compileRules` does. */
export const linkRules = (data: Data, changes: RuleChanges = {}): Rules => {
  const rules = compileRules(data, changes)
  const probes = tracer()
  return Object.assign(rules, { engine: link(rules.probedCode, probes), record: probes.record })
}
