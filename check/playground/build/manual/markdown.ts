/** A Markdown file as an article, with GitHub's heading anchors, and with links to the lessons that it names. */
import Slugger from "github-slugger"
import { Marked, Renderer } from "marked"
import type { TokenizerAndRendererExtension } from "marked"
import { escaped } from "../../../tools/pages/markup.ts"
import type { Article, Heading } from "./Article.ts"
import { codeBlock } from "./codeBlock.ts"
import { link, textOf } from "./html.ts"
import type { Inputs } from "./Inputs.ts"
import type { Links } from "./Links.ts"

/** The text before a name in "the lesson `a`", and in "the lessons `a`, `b` and `c`". */
const beforeLesson = /\b[Ll]esson(\s+|s\s+(`[a-z\d-]+`,?\s+((and|or)\s+)?)*)$/

const lessonLinks = (links: Links): TokenizerAndRendererExtension => ({
  name: "lesson",
  level: "inline",
  tokenizer(source, earlier) {
    const [raw, name] = /^`([a-z\d-]+)`/.exec(source) ?? []
    if (raw === undefined || this.lexer.state.inLink) return undefined
    return beforeLesson.test(earlier.map((token) => token.raw).join("")) ? { type: "lesson", raw, name } : undefined
  },
  renderer: ({ name }) => {
    const lesson = links.toLesson(name)
    return link(lesson?.url, `<code>${name}</code>`, `title="Open the lesson “${escaped(lesson?.title ?? "")}”"`)
  }
})

export const markdownArticle = (file: string, links: Links, inputs: Inputs): Article => {
  const slugger = new Slugger()
  const headings: Array<Heading> = []
  const html = new Marked({
    extensions: [lessonLinks(links)],
    renderer: {
      heading({ depth, tokens }) {
        const content = this.parser.parseInline(tokens)
        const text = textOf(content)
        const id = slugger.slug(text)
        headings.push({ depth, id, text })
        const anchor = link(`#${id}`, "", 'class="anchor" aria-label="Link to this section"')
        return `<h${depth} id="${id}">${content}${anchor}</h${depth}>\n`
      },
      link({ href, tokens }) {
        return link(links.toTarget(href), this.parser.parseInline(tokens))
      },
      image({ href, text }) {
        const url = links.toTarget(href)
        return url === undefined ? escaped(text) : `<img src="${escaped(url)}" alt="${escaped(text)}">`
      },
      table(token) {
        return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`
      },
      code: ({ lang = "", text }) => codeBlock(lang, text, links, inputs)
    }
  }).parse(inputs.text(file), { async: false })
  return { kind: "prose", title: headings[0]?.text ?? file, html, headings }
}
