/** Splits TLA+ text into tokens. Columns are kept, since they delimit bulleted lists and definitions. */
import { synonyms } from "./operators.ts"
import { refuse } from "./Untranslatable.ts"

export interface Token {
  /** The same for all synonyms of an operator. */
  readonly text: string
  readonly spelling: string
  readonly line: number
  readonly column: number
}

// The third line has operators that the parser refuses. They must not be read as two operators that it accepts.
const lexeme = new RegExp(
  [
    /\r?\n| +|\\\*.*|\(\*|-{4,}|={4,}|"[^"\\\n]*"|\w+|\\[a-zA-Z]+/,
    /<=>|\|->|<<|>>|\/\\|\\\/|==|=>|<=|=<|>=|\/=|->|@@|:>/,
    /-\+->|--|<-|~>|<>|\.\.\.|\([-+./]\)/,
    /\.\.|\[\]|[^]/
  ].map(({ source }) => source).join("|"),
  "y"
)

/** The offset after the comment that opens at `start`. Comments nest. */
const commentEnd = (text: string, start: number): number | undefined => {
  const bracket = /\(\*|\*\)/g
  bracket.lastIndex = start
  let depth = 0
  for (let found = bracket.exec(text); found !== null; found = bracket.exec(text)) {
    depth += found[0] === "(*" ? 1 : -1
    if (depth === 0) return bracket.lastIndex
  }
  return undefined
}

/** The tokens from offset `from` up to and including the `====` that ends a module. */
export const tokensOf = (text: string, file: string, from = 0): Token[] => {
  const tokens: Token[] = []
  let line = 1
  let lineStart = 0
  let at = 0
  const advanceTo = (end: number): void => {
    for (; at < end; at++) {
      if (text[at] !== "\n") continue
      line++
      lineStart = at + 1
    }
  }
  advanceTo(from)
  while (at < text.length) {
    lexeme.lastIndex = at
    const found = lexeme.exec(text)![0]
    if (found === "(*") {
      advanceTo(commentEnd(text, at) ?? refuse("the comment is not closed", { file, line }))
      continue
    }
    if (found === "\t") refuse("a tab makes columns ambiguous", { file, line })
    if (found === '"') refuse("a string must end on its line and contain no backslash", { file, line })
    if (!/^(\r?\n| |\\\*)/.test(found))
      tokens.push({ text: synonyms.get(found) ?? found, spelling: found, line, column: at - lineStart })
    if (found.startsWith("====")) break
    advanceTo(at + found.length)
  }
  return tokens
}
