/** Splits TLA+ text into tokens, and finds the definition of an operator. */

export interface Range {
  readonly start: number
  readonly end: number
}

export interface Token extends Range {
  readonly kind: "comment" | "string" | "number" | "word" | "symbol"
  readonly text: string
}

const grammar = new RegExp(
  [
    /(?<comment>\\\*.*|\(\*[^]*?\*\))/,
    /(?<string>"[^"\n]*")/,
    /(?<number>\d+)/,
    /(?<word>[A-Za-z_]\w*)/,
    /(?<symbol>\\[A-Za-z]+|\|->|<=>|\/\\|\\\/|==|=>|<=|>=|<<|>>|->|:>|@@|\.\.|\[\]|\S)/
  ].map(({ source }) => source).join("|"),
  "g"
)

/** The matches of a grammar whose named groups are kinds of tokens, within a range of the text. */
export const tokensBy = (pattern: RegExp, text: string, { start, end }: Range): ReadonlyArray<Token> =>
  [...text.slice(start, end).matchAll(pattern)].map((found) => ({
    kind: Object.keys(found.groups!).find((kind) => found.groups![kind] !== undefined) as Token["kind"],
    text: found[0],
    start: start + found.index,
    end: start + found.index + found[0].length
  }))

export const tlaTokens = (text: string, range: Range = { start: 0, end: text.length }): ReadonlyArray<Token> =>
  tokensBy(grammar, text, range)

/** The definition of the operator `name`: its first line and the indented lines after it. */
export const operatorIn = (text: string, name: string): Range | undefined => {
  const found = new RegExp(`^${name}(?:\\(.*\\))? ==.*(?:\\n+ .*)*`, "m").exec(text)
  return found === null ? undefined : { start: found.index, end: found.index + found[0].length }
}
