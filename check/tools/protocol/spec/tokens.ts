// A lexer for TLA+ modules and TLC configurations: enough to find imports, proofs and keywords outside comments and
// strings. TLC does the parsing.

export interface Token {
  readonly text: string
  /** The offset of its first character. */
  readonly at: number
  /** From 1. */
  readonly line: number
}

const Header = /-{4,}\s*MODULE\b/
const Lexeme = /\(\*|\\\*.*|"(?:\\.|[^"\\\n])*"|<<|>>|<(?:\d+|[*+])>\w*|-{4,}|={4,}|==|\|->|\\[a-zA-Z]+|\w+|\S|\n/g

/** The offset after the comment whose `(*` ends at `from`. Comments nest. */
function endOfComment(text: string, from: number): number {
  const bracket = /\(\*|\*\)/g
  bracket.lastIndex = from
  for (let depth = 1; depth > 0;) {
    const found = bracket.exec(text)
    if (found === null) return text.length
    depth += found[0] === "(*" ? 1 : -1
  }
  return bracket.lastIndex
}

const lineBreaks = (text: string): number => text.split("\n").length - 1

/** The tokens of a text from an offset on, without comments. */
export function tokensOf(text: string, from = 0): ReadonlyArray<Token> {
  const lexeme = new RegExp(Lexeme)
  const tokens: Array<Token> = []
  let line = 1 + lineBreaks(text.slice(0, from))
  lexeme.lastIndex = from
  for (let found = lexeme.exec(text); found !== null; found = lexeme.exec(text)) {
    if (found[0] === "\n") line++
    else if (found[0] === "(*") {
      lexeme.lastIndex = endOfComment(text, lexeme.lastIndex)
      line += lineBreaks(text.slice(found.index, lexeme.lastIndex))
    } else if (!found[0].startsWith("\\*")) tokens.push({ text: found[0], at: found.index, line })
  }
  return tokens
}

/** The tokens of a file's module. TLA+ ignores the text before the header and after the closing line. */
export function tokensOfModule(text: string): ReadonlyArray<Token> {
  const start = text.search(Header)
  if (start < 0) return []
  const tokens = tokensOf(text, start)
  let depth = 0
  const end = tokens.findIndex(({ text }, k) => {
    if (text === "MODULE" && tokens[k - 1]!.text.startsWith("----")) depth++
    return text.startsWith("====") && --depth === 0
  })
  return end < 0 ? tokens : tokens.slice(0, end + 1)
}

/** The text with spaces in place of the tokens from `first` to `last`. Every line and column keeps its number. */
export function blanked(text: string, first: Token, last: Token): string {
  const end = last.at + last.text.length
  return text.slice(0, first.at) + text.slice(first.at, end).replace(/[^\r\n\t]/g, " ") + text.slice(end)
}
