// The sections of a TLC configuration (.cfg).
import { tokensOf } from "./tokens.ts"
import type { Token } from "./tokens.ts"

export interface Section {
  readonly keyword: Token
  readonly body: ReadonlyArray<Token>
}

/** The keywords that only a newer TLC than the pinned one has. */
export const NewerKeyword = /^(?:ALIAS|POSTCONDITIONS?|_PERIODIC|_POSSIBLE|_RL_REWARD)$/
const keywords = new Set([
  "CONSTANT",
  "CONSTANTS",
  "INIT",
  "NEXT",
  "SPECIFICATION",
  "INVARIANT",
  "INVARIANTS",
  "PROPERTY",
  "PROPERTIES",
  "CONSTRAINT",
  "CONSTRAINTS",
  "ACTION_CONSTRAINT",
  "ACTION_CONSTRAINTS",
  "SYMMETRY",
  "VIEW",
  "CHECK_DEADLOCK"
])

export function sectionsOf(config: string): ReadonlyArray<Section> {
  const sections: Array<{ keyword: Token; body: Array<Token> }> = []
  const tokens = tokensOf(config)
  for (const [k, token] of tokens.entries()) {
    const isModelValue = /^[=,{]$/.test(tokens[k - 1]?.text ?? "")
    const begins = keywords.has(token.text) || (NewerKeyword.test(token.text) && !isModelValue)
    if (begins) sections.push({ keyword: token, body: [] })
    else sections.at(-1)?.body.push(token)
  }
  return sections
}

/** The words of all sections with such a keyword. */
export const namesIn = (sections: ReadonlyArray<Section>, keyword: RegExp): ReadonlyArray<string> =>
  sections.filter((section) => keyword.test(section.keyword.text)).flatMap(({ body }) => body.map(({ text }) => text))
