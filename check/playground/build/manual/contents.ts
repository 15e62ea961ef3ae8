/** The manual's sections and their pages, in the order in which docs/README.md links to them. */
import { Lexer, walkTokens } from "marked"
import { posix } from "node:path"
import type { Inputs } from "./Inputs.ts"

export interface Section {
  readonly title: string
  /** Paths from the project's directory. */
  readonly files: ReadonlyArray<string>
}

export const contentsOf = (inputs: Inputs): ReadonlyArray<Section> => {
  const sections: Array<{ title: string; files: Array<string> }> = []
  void walkTokens(Lexer.lex(inputs.text("docs/README.md")), (token) => {
    if (token.type === "heading" && token.depth === 2) sections.push({ title: token.text, files: [] })
    if (token.type !== "link" || !/^[^:#]+\.md(#|$)/.test(token.href)) return
    const file = posix.join("docs", token.href.split("#")[0])
    const isListed = sections.some(({ files }) => files.includes(file))
    if (!isListed && inputs.kind(file) === "file") sections.at(-1)?.files.push(file)
  })
  return sections
}
