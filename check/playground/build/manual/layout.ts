/** A whole page: the top bar, the table of contents, an article, and its lessons. */
import { escaped } from "../../../tools/pages/markup.ts"
import { chapterOf, lessonName } from "../../lessonNames.ts"
import type { Article } from "./Article.ts"
import type { Section } from "./contents.ts"
import { link } from "./html.ts"
import { Links } from "./Links.ts"
import type { Build } from "./Links.ts"

export interface Manual extends Build {
  readonly contents: ReadonlyArray<Section>
  readonly articles: ReadonlyMap<string, Article>
}

const firstPage = "learn/raft-from-the-start.html"

const list = (items: ReadonlyArray<string>): string => `<ul>${items.map((item) => `<li>${item}</li>`).join("")}</ul>`

const titleOf = (file: string, { articles }: Manual): string => escaped(articles.get(file)!.title)

/** Only the page's own section is unfolded, or else the first. */
const sidebar = (file: string, manual: Manual, links: Links): string => {
  const headings = manual.articles.get(file)!.headings.filter(({ depth }) => depth === 2)
  const entry = (other: string): string =>
    other === file
      ? link(links.toFile(other), titleOf(other, manual), 'aria-current="page"')
        + list(headings.map(({ id, text }) => link(`#${id}`, escaped(text))))
      : link(links.toFile(other), titleOf(other, manual))
  const open = manual.contents.find(({ files }) => files.includes(file)) ?? manual.contents[0]
  const sections = manual.contents.map((section) =>
    `<details${section === open ? " open" : ""}><summary>${escaped(section.title)}</summary>`
    + `${list(section.files.map(entry))}</details>`
  )
  return `<nav class="sidebar" aria-label="Contents">${sections.join("")}</nav>`
}

/** The lessons that link to this page. */
const lessons = (file: string, manual: Manual, links: Links): string => {
  const items = [...manual.lessons].filter(([id]) => `docs/learn/${chapterOf(id)}.md` === file)
    .map(([id, title]) => link(links.toLesson(lessonName(id))?.url, escaped(title)))
  if (items.length === 0) return ""
  return `<nav class="lessons" aria-label="Lessons"><strong>This chapter in the playground</strong>${list(items)}</nav>`
}

/** The site opens on the course's first page. An anchor, as in `index.html#run`, names a section of the contents. */
export const startPage = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Lockstep</title>
<link rel="icon" href="data:,">
<script>location.replace(location.hash ? "contents.html" + location.hash : "${firstPage}")</script>
<noscript><meta http-equiv="refresh" content="0; url=${firstPage}"></noscript>
${link(firstPage, "Raft from the start")}
</html>
`

export const pageOf = (file: string, manual: Manual): string => {
  const { html, kind, title } = manual.articles.get(file)!
  const links = new Links(manual, file)
  const script = (name: string): string => `<script defer src="${links.toSitePath(`assets/${name}`)}"></script>\n`
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)} · Lockstep</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${links.toSitePath("assets/manual.css")}">
${html.includes('<pre class="mermaid"') ? script("mermaid.js") + script("diagrams.js") : ""}<header>
${link(links.toSitePath("contents.html"), "<strong>Lockstep</strong> Manual")}
${link(links.toSitePath("playground.html"), "Playground", 'class="button"')}
</header>
<div class="${kind}">
<main>
${html}${lessons(file, manual, links)}
</main>
${kind === "prose" ? sidebar(file, manual, links) : ""}
</div>
</html>
`
}
