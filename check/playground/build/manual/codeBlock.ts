/** A fenced block as HTML. Its header is a language, and then words for the tests (test/docs/chapters.ts). */
import { escaped } from "../../../tools/pages/markup.ts"
import { highlighted } from "./highlight.ts"
import { link } from "./html.ts"
import type { Inputs } from "./Inputs.ts"
import type { Links } from "./Links.ts"

/** The anchor of the line that defines `name` in TypeScript or TLA+. */
const definitionAnchor = (source: string, name: string): string => {
  const defines = (line: string): boolean => /^(?:export )?(?:const )?(\w+)/.exec(line)?.[1] === name
  const index = source.split("\n").findIndex(defines)
  return index < 0 ? "" : `#L${index + 1}`
}

/** The file that the header names: a source of the project, or a file that the reader saves. */
const captionOf = (word: string, links: Links, inputs: Inputs): string => {
  const [file = "", name] = word.split("#")
  if (!/^[^=]+\.\w+$/.test(file)) return ""
  const anchor = (): string => name === undefined ? "" : definitionAnchor(inputs.text(file), name)
  const url = inputs.kind(file) === "file" ? links.toFile(file) + anchor() : undefined
  return `<figcaption>${link(url, escaped(file))}</figcaption>`
}

const lessonButtons = (code: string, links: Links): string =>
  Array.from(code.matchAll(/^lockstep playground --lesson ([a-z\d-]+)$/gm), ([, name = ""]) => {
    const lesson = links.toLesson(name)
    return lesson === undefined ? "" : link(lesson.url, `Open the lesson “${escaped(lesson.title)}”`, 'class="button"')
  }).join("")

export const codeBlock = (header: string, code: string, links: Links, inputs: Inputs): string => {
  const [language = "", word = ""] = header.split(/\s+/)
  if (language === "mermaid") return `<pre class="mermaid" tabindex="0">${escaped(code)}</pre>\n`
  const pre = `<pre tabindex="0"><code>${highlighted(code, language)}</code></pre>`
  const kind = language !== "text" ? "" : word === "" ? " text" : word === "output" ? " output" : ""
  return `<figure class="code${kind}">${captionOf(word, links, inputs)}${pre}${lessonButtons(code, links)}</figure>\n`
}
