/**
 * The definitions of several TLA+ modules, in one namespace. Each definition and declaration must begin in the first
 * column. A definition is parsed on first use, so unused ones may have any syntax.
 */
import type { Definition } from "./Node.ts"
import { declarations, infix, isName } from "./operators.ts"
import { parseDefinition } from "./Parser.ts"
import { tokensOf } from "./tokens.ts"
import type { Token } from "./tokens.ts"
import { refuse } from "./Untranslatable.ts"
import type { Place } from "./Untranslatable.ts"

interface Unit extends Place {
  readonly tokens: readonly Token[]
  parsed?: Definition
}

const isRule = ({ text }: Token): boolean => /^(----|====)/.test(text)

/** The tokens between a module's header and its end. A text without a header is a list of definitions. */
const bodyOf = (text: string, file: string): Token[] => {
  const header = /-{4,} *MODULE +\w+ *-{4,}/.exec(text)
  const tokens = tokensOf(text, file, header === null ? 0 : header.index + header[0].length)
  const last = tokens.at(-1)
  if (header === null || last?.text.startsWith("====")) return tokens
  return refuse("the module has no end", { file, line: last?.line ?? 1 })
}

const notInFirstColumn = "a definition must begin in the first column"

const unitsOf = (text: string, file: string): Unit[] => {
  const units: Token[][] = []
  for (const token of bodyOf(text, file)) {
    if (token.column === 0 || isRule(token)) units.push([])
    const unit = units.at(-1) ?? refuse(notInFirstColumn, { file, line: token.line })
    if (!isRule(token)) unit.push(token)
  }
  return units.filter((tokens) => tokens.length > 0).map((tokens) => ({ file, line: tokens[0]!.line, tokens }))
}

/** Anything else in the first column may continue the previous definition, so it cannot be skipped. */
const definedBy = (unit: Unit): string => {
  const [first = "", second = "", , fourth] = unit.tokens.map(({ text }) => text)
  if (isName(first) && infix.has(second) && fourth === "==") return second
  if (isName(first) && ["==", "(", "["].includes(second) && unit.tokens.some(({ text }) => text === "==")) return first
  return refuse(`${JSON.stringify(first)} begins no definition or declaration`, unit)
}

/** The constants and variables that a declaration introduces. */
const declaredBy = ({ tokens: [keyword, ...rest] }: Unit): string[] => {
  if (!/^(CONSTANT|VARIABLE)/.test(keyword!.text)) return []
  return rest.map(({ text }) => text).filter((text) => isName(text) || infix.has(text))
}

/** The names of the indented definitions in a unit. Each is the last name before a `==`, outside `LET` and parentheses. */
const indentedIn = ({ tokens }: Unit): Token[] => {
  const found: Token[] = []
  let name: Token | undefined
  let depth = 0
  for (const token of tokens) {
    if (["LET", "("].includes(token.text)) depth++
    else if (["IN", ")"].includes(token.text)) depth--
    else if (depth === 0 && isName(token.text)) name = token
    else if (depth === 0 && token.text === "==" && name !== undefined && name.column > 0) found.push(name)
  }
  return found
}

export class Modules {
  readonly #units = new Map<string, Unit>()
  readonly #indented = new Map<string, Place>()

  /** `texts` maps file names to their contents. */
  constructor(texts: Readonly<Record<string, string>>) {
    const declared = new Set<string>()
    for (const unit of Object.entries(texts).flatMap(([file, text]) => unitsOf(text, file))) {
      for (const { line, text } of indentedIn(unit)) this.#indented.set(text, { file: unit.file, line })
      if (declarations.has(unit.tokens[0]!.text)) {
        for (const name of declaredBy(unit)) declared.add(name)
        continue
      }
      const name = definedBy(unit)
      const other = this.#units.get(name)
      if (other !== undefined) refuse(`${name} is already defined at ${other.file}:${other.line}`, unit)
      this.#units.set(name, unit)
    }
    for (const [name, unit] of this.#units) if (declared.has(name)) refuse(`${name} is also declared`, unit)
  }

  get(name: string): Definition | undefined {
    const unit = this.#units.get(name)
    if (unit === undefined && this.#indented.has(name)) refuse(notInFirstColumn, this.#indented.get(name))
    return unit && (unit.parsed ??= parseDefinition(unit.tokens, unit.file))
  }

  /** Where the name is defined, if anywhere. */
  placeOf(name: string): Place | undefined {
    const unit = this.#units.get(name)
    return unit && { file: unit.file, line: unit.line }
  }

  /** The tokens of a definition, separated by single spaces. */
  text(name: string): string {
    const unit = this.#units.get(name) ?? refuse(`${name} is not defined`)
    return unit.tokens.map(({ text }) => text).join(" ")
  }

  /** The names that a file defines, in order. */
  namesIn(file: string): string[] {
    return [...this.#units].filter(([, unit]) => unit.file === file).map(([name]) => name)
  }
}
