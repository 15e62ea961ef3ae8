/** A report as one HTML file without scripts, which may load nothing. */
import { bodyText, digest, escaped } from "../../pages/markup.ts"
import { printable } from "../../pages/text.ts"
import type { Report } from "../campaign/Report.ts"
import { nameOf } from "../run/Violation.ts"
import { accountOf } from "./account.ts"
import type { Chapter, List, ReportOptions } from "./account.ts"
import { compact, diagram, wide } from "./diagram.ts"
import { commandLine } from "./quoted.ts"
import { lastEvents } from "./story.ts"
import { styleFor } from "./style.ts"
import { statesTable } from "./text.ts"

const legend = "Time runs downwards. A box is a server's new state, with the end of its log: each entry has "
  + "index/term above its value, and is filled once the server knows it to be committed. A dashed box follows a "
  + "restart. Arrows are the messages that arrive, and crosses those that are lost. A red frame marks the step that "
  + "violates the rule, and a purple frame the step that it contradicts."

const safe = (text: string): string => bodyText(printable(text))

const block = (lines: ReadonlyArray<string>, look = ""): string =>
  `<pre class="${look}">${lines.map(safe).join("\n")}</pre>`

const stepId = (chapter: number, step: number): string => `step-${chapter + 1}-${step}`

const linkHtml = ({ heading, violating }: Chapter, chapter: number): string => {
  const link = `<a href="#${stepId(chapter, violating)}">Go to the violating step ${violating}</a>`
  return `<p>${chapter === 0 ? "" : `${safe(heading)}: `}${link}</p>`
}

const chapterHtml = ({ against, conclusion, events, from, heading, violating }: Chapter, chapter: number): string => {
  const marks = new Map([[against ?? violating, "against"], [violating, "violating"]])
  const shown = events.slice(from)
  const servers = lastEvents(events).map(({ server }) => server)
  const rows = shown.map(({ action, effects, number, server }) =>
    `<li id="${stepId(chapter, number)}" class="${marks.get(number) ?? ""}"><b>${number}</b><div>${safe(action)}`
    + `${effects.length === 0 ? "" : `<em>${nameOf(server)} ${safe(effects.join("; "))}</em>`}</div></li>`
  )
  const diagrams = [wide, compact].map((layout) => diagram(layout, shown, servers, marks))
  return `<h2>${safe(heading)}</h2>
<div class="run" data-servers="${servers.length}"><ol>${rows.join("\n")}</ol>${diagrams.join("")}</div>
${block(statesTable(events), "states")}
${block(conclusion)}`
}

const listHtml = ({ heading, lines }: List): string => `<h2>${safe(heading)}</h2>\n${block(lines)}`

export const pageOf = (report: Report, { isReplay = false, replay }: ReportOptions = {}): string => {
  const { chapters, headline, lists, notes, opening = [], verdict } = accountOf(report, isReplay)
  const style = styleFor(chapters.map(({ events }) => lastEvents(events).length))
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src '${digest(style)}'">
<title>${escaped(printable(`${verdict}: ${headline}`))}</title>
<style>${style}</style>
</head>
<body class="${verdict}">
<h1><span>${verdict}</span> ${safe(headline)}</h1>
${chapters.map(linkHtml).join("\n")}
${[...notes, ...chapters.length === 0 ? [] : [legend]].map((note) => `<p>${safe(note)}</p>`).join("\n")}
${[...opening.map(listHtml), ...chapters.map(chapterHtml), ...lists.map(listHtml)].join("\n")}
${replay === undefined ? "" : `<h2>Replay</h2>\n${block([commandLine(replay)], "command")}`}
</body>
</html>
`
}
