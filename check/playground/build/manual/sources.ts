/** The articles for the source files and directories to which the manual links. */
import { posix } from "node:path"
import { escaped } from "../../../tools/pages/markup.ts"
import type { Article } from "./Article.ts"
import { highlighted, isKnownLanguage } from "./highlight.ts"
import { link } from "./html.ts"
import type { Inputs } from "./Inputs.ts"
import type { Links } from "./Links.ts"

const extensionOf = (file: string): string => posix.extname(file).slice(1)

const article = (path: string, html: string): Article => ({
  kind: "source",
  title: path,
  html: `<h1>${escaped(path)}</h1>\n${html}`,
  headings: []
})

/** The file's text. Line 12 has the anchor `L12`, as on GitHub. */
export const fileArticle = (file: string, inputs: Inputs): Article => {
  const code = inputs.text(file).trimEnd()
  const numbers = code.split("\n").map((_, n) => `<a id="L${n + 1}" href="#L${n + 1}">${n + 1}</a>`).join("")
  const listing = `<pre tabindex="0"><code>${highlighted(code, extensionOf(file))}</code></pre>`
  return article(file, `<div class="listing"><div class="numbers">${numbers}</div>${listing}</div>`)
}

/** The directory's entries. Only sources are links, because a checkout may also hold the output of compilers. */
export const directoryArticle = (directory: string, links: Links, inputs: Inputs): Article => {
  const items = inputs.entries(directory).map((path) => {
    const name = escaped(posix.basename(path))
    if (inputs.kind(path) === "directory") return `<li>${name}/</li>`
    const isSource = isKnownLanguage(extensionOf(path)) || ["md", "txt"].includes(extensionOf(path))
    return `<li>${link(isSource ? links.toFile(path) : undefined, name)}</li>`
  })
  return article(directory, `<ul>${items.join("")}</ul>`)
}
