/** A rule in both languages, with what the probes saw in one call of it. */
import type { Texts } from "../../Data.ts"
import { ruleFiles, specFileOf } from "../../ruleFiles.ts"
import type { Call, Rules, Site } from "../engine/Rules.ts"
import { branches, placeOf } from "./branches.ts"
import { counterpartsOf, definitionOf, oneLine } from "./conditions.ts"
import type { Extension } from "./extensions.ts"
import { operatorIn } from "./tlaTokens.ts"
import type { Range } from "./tlaTokens.ts"

/** The current rules, and the texts before any bug or edit. */
export interface Sources extends Pick<Rules, "sitesOf" | "texts"> {
  readonly originals: Texts
}

export interface RuleName {
  readonly file: string
  readonly name: string
}

export type Mark =
  & Range
  & (
    | { readonly kind: "condition"; readonly value: boolean; readonly decides: boolean }
    | { readonly kind: "value"; readonly label: string }
    | { readonly kind: "skipped" }
  )

/** A part of a rule that belongs to an unused extension. */
export interface Fold extends Range {
  readonly extension: Extension
}

/** A range of a file's text, with marks in it. */
export interface Listing extends Range {
  readonly file: string
  readonly text: string
  readonly marks: ReadonlyArray<Mark>
  readonly folds: ReadonlyArray<Fold>
  /** The lines of the correct rule, if a bug or an edit has changed it. */
  readonly original: ReadonlyArray<string> | undefined
}

export interface RuleView {
  readonly typescript: Listing
  readonly tla: Listing
  /** The condition that was evaluated last, with the operands whose values are known. */
  readonly decision: { readonly condition: string; readonly value: boolean; readonly operands: string } | undefined
}

/** Accessors and constructors of data, the dispatch of messages, and the bookkeeping of models. */
const isPlumbing = ({ file, name }: RuleName): boolean =>
  /^src\/raft\/(Message|Server|World)\.ts$/.test(file)
    ? name !== "IsQuorum"
    : /^(Handle|Heard|Dead|Done|Init.*)$/.test(name)

/** Whether the panel shows the function: it exists in both languages, and is a rule of the protocol or was changed. */
export const isShown = (sources: Sources, rule: RuleName): boolean =>
  (!isPlumbing(rule) || isChanged(sources, rule))
  && operatorIn(sources.texts[specFileOf(rule.file)] ?? "", rule.name) !== undefined
  && Object.hasOwn(sources.sitesOf(rule.file).functions, rule.name)

/** The names of the rules of a file that can be shown. */
export const rulesIn = (sources: Sources, file: string): ReadonlyArray<string> =>
  Object.keys(sources.sitesOf(file).functions).filter((name) => isShown(sources, { file, name }))

/** The declaration of `name` in a text: up to the next line that starts a declaration or a comment. */
const declarationIn = (text: string, name: string): string | undefined =>
  new RegExp(`^export const ${name}\\b.*(?:\\n+[ )}\\]].*)*`, "m").exec(text)?.[0]

const operatorText = (spec: string, name: string): string | undefined => {
  const range = operatorIn(spec, name)
  return range && spec.slice(range.start, range.end)
}

/** Whether a bug or an edit has changed the rule. */
export const isChanged = ({ originals, texts }: Sources, { file, name }: RuleName): boolean =>
  texts[file] !== originals[file] && declarationIn(texts[file]!, name) !== declarationIn(originals[file]!, name)

/** Whether the call ran a changed rule: itself, or one that it called. `calls` are all calls of the step. */
export const runsChanged = (sources: Sources, call: Call, calls: ReadonlyArray<Call>): boolean => {
  const later = calls.slice(calls.indexOf(call) + 1)
  const end = later.findIndex(({ depth }) => depth <= call.depth)
  return [call, ...end < 0 ? later : later.slice(0, end)].some((rule) => isChanged(sources, rule))
}

/** Whether a bug has changed a file in TypeScript only. */
export const languagesDiffer = ({ originals, texts }: Sources): boolean =>
  ruleFiles.some((file) => texts[file] !== originals[file] && texts[specFileOf(file)] === originals[specFileOf(file)])

interface Observation extends Site {
  readonly code: string
  readonly isSeen: boolean
  readonly value: unknown
}

/** The rule's probed places in the order of the source. A predicate that has none is a single condition. */
export const observationsOf = (sources: Sources, { file, name }: RuleName, call?: Call): ReadonlyArray<Observation> => {
  const [text, { functions, sites }] = [sources.texts[file]!, sources.sitesOf(file)]
  const { end, start } = functions[name]!
  const order = [...call?.seen.keys() ?? []]
  // A value is out of date if its loop has since returned to an earlier place.
  const isOutdated = (site: Site, n: number): boolean =>
    site.kind !== "statement" && order.includes(n)
    && order.slice(order.indexOf(n)).some((later) => sites[later]!.end <= site.start)
  const own = sites.flatMap((site, n) =>
    start <= site.start && site.end <= end && !isOutdated(site, n)
      ? [{ ...site, isSeen: call?.seen.has(n) ?? false, value: call?.seen.get(n) }]
      : []
  )
  const head = /^[^]*?\): boolean =>\s*/.exec(text.slice(start, end))
  if (own.length === 0 && head !== null) {
    own.push({ kind: "test", start: start + head[0].length, end, isSeen: call !== undefined, value: call?.result })
  }
  return own.map((site) => ({ ...site, code: text.slice(site.start, site.end) })).sort((a, b) => a.start - b.start)
}

const isWithin = (inner: Range, outer: Range): boolean => outer.start <= inner.start && inner.end <= outer.end

/** Whether the site shows that its branch was taken. To reach an `if` or a loop is not yet to take it. */
const hasRun = ({ code, isSeen, kind, value }: Observation): boolean =>
  isSeen && (kind === "test" ? Boolean(value) : !/^(if|for) \(/.test(code))

/** A value as short text; `undefined` for records and long values. */
const shortText = (value: unknown): string | undefined => {
  const isPlain = (part: unknown) => part === null || ["boolean", "number", "string"].includes(typeof part)
  if (!isPlain(value) && !(Array.isArray(value) && value.every(isPlain))) return undefined
  const text = JSON.stringify(value)
  return text.length <= 32 ? text : undefined
}

/** The value of a path such as `m.term` or `s.matchIndex[j]`, as far as it follows from the known names. */
const valueAt = (path: string, known: ReadonlyMap<string, unknown>): unknown => {
  const [root, ...keys] = path.split(/(?=[.[])/)
  return keys.reduce(
    (at, key) => Object(at)[key.startsWith(".") ? key.slice(1) : String(known.get(key.slice(1, -1)))],
    known.get(root!)
  )
}

const operand = /(?<![\w.])(?:(termAt|lastIndex|lastTerm)\(([\w., ]+)\)|[a-z]\w*(?:\.\w+\b(?!\()|\[\w+\])*)/g

/** The operands of a condition with their values: paths, and the results of the recorded calls that read a log. */
const operandsOf = (condition: string, known: ReadonlyMap<string, unknown>, calls: ReadonlyArray<Call>): string => {
  const texts = [...condition.replaceAll(/"[^"]*"/g, "").matchAll(operand)].flatMap(([code, reader, paths]) => {
    const args = paths?.split(", ").map((path) => valueAt(path, known))
    const value = args === undefined
      ? valueAt(code, known)
      : calls.find((call) => call.name === reader && args.every((arg, n) => arg === call.args[n]))?.result
    const text = code === condition.replace(/^!/, "") ? undefined : shortText(value)
    return text === undefined ? [] : [`${code} = ${text}`]
  })
  return [...new Set(texts)].join(", ")
}

/** The arguments of a call by the names of the parameters, up to the first that is a pattern. */
const argumentsOf = (declaration: string, { args }: Call): Array<[string, unknown]> => {
  const parameters = /\(([^(){}<]*)/.exec(declaration)?.[1] ?? ""
  return [...parameters.matchAll(/(?:^|,)\s*(\w+)/g)].map((found, n) => [found[1]!, args[n]])
}

export interface Observed {
  /** The call whose conditions are marked. */
  readonly call?: Call | undefined
  /** All calls of the step. */
  readonly calls?: ReadonlyArray<Call>
  readonly marksTla?: boolean
  /** The extensions whose branches are folded, unless they ran or the rule is changed. */
  readonly unused?: ReadonlyArray<Extension>
}

/** The specification is not evaluated: its marks are the TypeScript's, so a changed rule gets none. */
export const ruleView = (sources: Sources, rule: RuleName, observed: Observed = {}): RuleView => {
  const { call, calls = [], marksTla = true, unused = [] } = observed
  const { file, name } = rule
  const specFile = specFileOf(file)
  const [text, spec] = [sources.texts[file]!, sources.texts[specFile]!]
  const [{ end, start }, operator] = [sources.sitesOf(file).functions[name]!, operatorIn(spec, name)!]
  const original = isChanged(sources, rule) ? declarationIn(sources.originals[file]!, name)?.split("\n") : undefined
  const correctTla = operatorText(sources.originals[specFile]!, name)
  const originalTla = correctTla === operatorText(spec, name) ? undefined : correctTla?.split("\n")
  const own = call === undefined ? [] : observationsOf(sources, rule, call)
  const conditions = own.filter(({ kind }) => kind === "test")
  // A loop shows its last turn, to which nothing in the specification corresponds.
  const paired = conditions.filter(({ isInLoop }) => !isInLoop)
  const counterparts = counterpartsOf(name, paired.map(({ code }) => code), spec, operator)
  const folds = (original ?? originalTla ? [] : branches[name] ?? []).flatMap(([needing, inTypescript, inTla]) => {
    const [typescript, tla] = [placeOf(inTypescript, text, { start, end }), placeOf(inTla, spec, operator)]
    if (typescript === undefined || tla === undefined || !needing.every((one) => unused.includes(one))) return []
    if (own.some((site) => isWithin(site, typescript) && hasRun(site))) return []
    return [{ typescript: { ...typescript, extension: needing[0]! }, tla: { ...tla, extension: needing[0]! } }]
  })
  const evaluated = conditions.filter((site) => site.isSeen && !folds.some((fold) => isWithin(site, fold.typescript)))
  // A bare name only repeats the conditions that define it.
  const deciding = evaluated.findLast(({ code }) => !/^!?\w+$/.test(code)) ?? evaluated.at(-1)
  const marks: Array<Mark> = []
  const tlaMarks = new Map<string, Mark>()
  const markTla = (range: Range | undefined, mark: Mark) => {
    if (range === undefined || !marksTla || original !== undefined || languagesDiffer(sources)) return
    // Of the conditions that share a counterpart, the one evaluated last gives the value of the whole.
    tlaMarks.set(`${range.start} ${range.end}`, { ...mark, start: range.start, end: range.end })
  }
  const known = new Map(call && argumentsOf(text.slice(start, end), call))
  for (const site of own) {
    const range = { start: site.start, end: site.end }
    if (!site.isSeen) marks.push({ ...range, kind: "skipped" })
    else if (site.kind === "test") {
      const mark = { ...range, kind: "condition", value: Boolean(site.value), decides: site === deciding } as const
      const counterpart = counterparts[paired.indexOf(site)]
      marks.push(mark)
      markTla(counterpart, { ...mark, value: mark.value !== counterpart?.isNegated })
    } else if (site.kind === "value" && text.slice(start, site.start).includes(`const ${site.name}`)) {
      known.set(site.name!, site.value)
      if (shortText(site.value) === undefined) continue
      const mark = { ...range, kind: "value", label: `${site.name} = ${shortText(site.value)}` } as const
      marks.push(mark)
      if (!Array.isArray(site.value) && !site.isInLoop) markTla(definitionOf(site.name!, spec, operator), mark)
    }
  }
  return {
    typescript: { file, text, start, end, marks, folds: folds.map((fold) => fold.typescript), original },
    tla: {
      file: specFile,
      text: spec,
      ...operator,
      marks: [...tlaMarks.values()],
      folds: folds.map((fold) => fold.tla),
      original: originalTla
    },
    decision: deciding && {
      condition: oneLine(deciding.code),
      value: Boolean(deciding.value),
      operands: operandsOf(deciding.code, known, calls)
    }
  }
}
