/** Finds the conditions and local names of a TypeScript rule in its TLA+ counterpart, by their wording. */
import { conditionPairs } from "./conditionPairs.ts"
import { tlaTokens } from "./tlaTokens.ts"
import type { Range, Token } from "./tlaTokens.ts"

/** A place in the TLA+. `isNegated`: the TLA+ there has the opposite value of the TypeScript. */
export interface Counterpart extends Range {
  readonly isNegated: boolean
}

/** The text without its layout: a line break inside brackets leaves no space. */
export const oneLine = (text: string): string =>
  text.replaceAll(/(?<=[([])\s+|\s+(?=[)\]])/g, "").replaceAll(/\s+/g, " ")

/** The ways in which the specification words a condition of the TypeScript. */
const wordings = (condition: string): ReadonlyArray<string> => {
  const plain = condition
    .replace(/^\((.*)\)$/, "$1")
    .replaceAll(/(?<=[\])\w])!(?!=)/g, "")
    .replace(/^Table\.get\(([\w.]+), ([\w.]+)\) !== undefined$/, "$2 \\in DOMAIN $1")
    .replace(/^Table\.get\(([\w.]+), ([\w.]+)\) === undefined$/, "$2 \\notin DOMAIN $1")
    .replace(/^([\w.]+) in ([\w.]+)$/, "$1 \\in DOMAIN $2")
    .replace(/^!(.+)\.includes\(([^()]*)\)$/, "$2 \\notin $1")
    .replace(/^(.+)\.includes\(([^()]*)\)$/, "$2 \\in $1")
    .replace(/^!/, "~ ")
    .replaceAll("!==", "#")
    .replaceAll("===", "=")
    .replaceAll(/\bnull\b/g, "Nil")
    .replaceAll(/\w+\.settings\./g, "Settings.")
  const ofEmpty = (empty: string) =>
    plain.replace(/\.length = 0$/, ` = ${empty}`).replace(/\.length > 0$/, ` # ${empty}`)
  return [...new Set([plain.replaceAll(/([\w.]+)\.length\b/g, "Len($1)"), ofEmpty("{}"), ofEmpty("<<>>")])]
}

/** Tokens next to which a match would be only a part of a longer expression. */
const continuesBefore = /^(\.|\.\.|[-+*%<>#]|[<>]=|\\(in|notin|cup|cap|o)?|DOMAIN)$/
const continuesAfter = /^(\.|\.\.|[-+*%<>#=[(]|[<>=]=|\|->|\\(in|notin|cup|cap|o)?)$/

const codeTokens = (text: string, range?: Range): ReadonlyArray<Token> =>
  tlaTokens(text, range).filter(({ kind }) => kind !== "comment")

/** Whether the text names a variable that the tokens bind, as in `{n \in S : …}`. It then has no single value. */
const namesBound = (tokens: ReadonlyArray<Token>, text: string): boolean =>
  tokens.some(({ text: name }, n) =>
    tokens[n + 1]?.text === "\\in" && /^([{[:]|\\[AE]|CHOOSE)$/.test(tokens[n - 1]?.text ?? "")
    && codeTokens(text).some((word, k, words) => word.text === name && words[k - 1]?.text !== ".")
  )

/** Where `wanted` occurs among the tokens as a whole condition. */
const occurrences = (tokens: ReadonlyArray<Token>, wanted: string, isNegated: boolean): ReadonlyArray<Counterpart> => {
  const words = codeTokens(wanted)
  return tokens.flatMap(({ start }, at) => {
    if (!words.every(({ text }, n) => tokens[at + n]?.text === text)) return []
    const [before, after] = [tokens[at - 1]?.text ?? "", tokens[at + words.length]?.text ?? ""]
    const isArgument = words.length === 1 && /^[(,]$/.test(before) && /^[),]$/.test(after)
    if (isArgument || continuesBefore.test(before) || continuesAfter.test(after)) return []
    return [{ start, end: tokens[at + words.length - 1]!.end, isNegated }]
  })
}

/**
 * The counterpart of each condition of the rule `name`, given in the order of the source. Conditions with the same
 * wording get successive occurrences, and share the last one if the TLA+ has fewer.
 */
export const counterpartsOf = (
  name: string,
  conditions: ReadonlyArray<string>,
  tla: string,
  operator: Range
): ReadonlyArray<Counterpart | undefined> => {
  const tokens = codeTokens(tla, operator)
  const texts = conditions.map(oneLine)
  return texts.map((condition, n) => {
    const pair = conditionPairs[name]?.find(([typescript]) => typescript === condition)
    const found = [
      ...wordings(condition).flatMap((wording) =>
        namesBound(tokens, wording) ? [] : occurrences(tokens, wording, false)
      ),
      ...pair === undefined ? [] : occurrences(tokens, pair[1], pair[2] === "negated")
    ].sort((a, b) => a.start - b.start)
    const repeat = texts.slice(0, n).filter((earlier) => earlier === condition).length
    return found[repeat] ?? found.at(-1)
  })
}

/** Where the operator defines the local name. */
export const definitionOf = (name: string, tla: string, operator: Range): Range | undefined =>
  codeTokens(tla, operator).find(({ text }, n, tokens) => text === name && tokens[n + 1]?.text === "==")
