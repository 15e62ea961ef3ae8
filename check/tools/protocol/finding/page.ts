/**
 * A finding as one HTML file without scripts, which may load nothing. Small states get a column for each variable.
 * Large states get a list of changes for each step, and the whole state on a click. In a window that is too
 * narrow for the columns, the cells of a step are stacked.
 */
import { bodyText, digest, escaped } from "../../pages/markup.ts"
import { pageStyle } from "../../pages/pageStyle.ts"
import { amount, printable } from "../../pages/text.ts"
import { show } from "../values/index.ts"
import type { Finding, Step } from "./Finding.ts"
import { indented } from "./indented.ts"
import { callText, changesAt, changeText, countsText, loopText, methodLines, witnessLines } from "./text.ts"

/** In characters: the widest row of variables, and the longest line of a value. */
const widestRow = 150
const widestValue = 100
/** In characters: a longer action or value may be broken inside a word. */
const longestUnbroken = 24
/** Large states are written whole for the first step and so many of the last. */
const wholeStates = 200

/** The text of each variable. */
type Shown = ReadonlyMap<string, string>

const safe = (text: string): string => bodyText(text.split("\n").map(printable).join("\n"))

const shownOf = ({ state }: Step): Shown => new Map(Object.entries(state).map(([name, value]) => [name, show(value)]))

const marked = (html: string, isChanged: boolean): string => isChanged ? `<mark>${html}</mark>` : html

const breakable = (html: string, text: string): string =>
  text.length > longestUnbroken ? `<div class="long">${html}</div>` : html

/** The table's class, its heads after "step" and "action", and the cells of a step. */
interface Layout {
  readonly name: string
  readonly heads: ReadonlyArray<string>
  /** In characters: the width in which the columns of `heads` are sure to fit. */
  readonly width: number
  readonly cells: (index: number) => ReadonlyArray<string>
}

/** `undefined` if the variables do not fit into a row. */
const byVariable = (behaviour: ReadonlyArray<Step>): Layout | undefined => {
  const states: Array<Shown> = []
  const widths = new Map<string, number>()
  for (const step of behaviour) {
    const state = shownOf(step)
    for (const [name, text] of state) widths.set(name, Math.max(widths.get(name) ?? name.length, text.length))
    if (widths.values().reduce((sum, width) => sum + width + 3, 0) > widestRow) return undefined
    states.push(state)
  }
  const heads = [...widths.keys()].sort()
  const cell = (index: number, name: string): string => {
    const text = states[index]!.get(name)
    const value = marked(safe(text ?? ""), index > 0 && text !== states[index - 1]!.get(name))
    return `<span class="name">${safe(name)}</span>${breakable(value, text ?? "")}`
  }
  const width = heads.reduce(
    (sum, name) => sum + Math.max(name.length, Math.min(widths.get(name)!, longestUnbroken)) + 3,
    0
  )
  return { name: "variables", heads, width, cells: (index) => heads.map((name) => cell(index, name)) }
}

const byChange = (finding: Finding, behaviour: ReadonlyArray<Step>): Layout => {
  const wholeState = (index: number): string => {
    const [before, after] = [shownOf(behaviour[Math.max(index - 1, 0)]!), shownOf(behaviour[index]!)]
    const variables = [...after.keys()].sort().map((name) => {
      const text = after.get(name)!
      return `<dt>${marked(safe(name), text !== before.get(name))}</dt><dd>${safe(indented(text, widestValue))}</dd>`
    })
    const open = index === behaviour.length - 1 ? " open" : ""
    return `<details${open}><summary>state ${index}</summary><dl>${variables.join("")}</dl></details>`
  }
  const cell = (index: number): string => {
    if (index === 0) return wholeState(0)
    const lines = changesAt(finding, index).map((change) => `<div><mark>${safe(changeText(change))}</mark></div>`)
    return (lines.join("") || `<div class="none">no change</div>`)
      + (index >= behaviour.length - wholeStates ? wholeState(index) : "")
  }
  return { name: "changes", heads: ["changes"], width: 40, cells: (index) => [cell(index)] }
}

/** A character of the table is at most 8 pixels wide. The margins, the step and the action take up to 330. */
const styleFor = ({ width }: Layout): string => `${pageStyle}
td .name { display: none; }
@media (width < ${8 * width + 330}px) {
  table, tbody, tfoot, tfoot tr, tfoot td { display: block; }
  table.variables { overflow-wrap: anywhere; }
  thead { display: none; }
  tbody tr { display: grid; grid-template-columns: auto minmax(0, 1fr); border-bottom: 1px solid var(--line); }
  tbody th, tbody td { padding: 2px 6px; border-bottom: 0; }
  tbody td { grid-column: 2; }
  table.variables tbody td { display: flex; flex-wrap: wrap; column-gap: 1ch; }
  td .name { display: inline; }
  td .name::after { content: ":"; }
}
`

const tableOf = (finding: Finding, behaviour: ReadonlyArray<Step>, { cells, heads, name }: Layout): string => {
  const { loop = Infinity } = finding
  const rows = behaviour.map((step, index) =>
    `<tr id="step-${index}"${index >= loop ? ` class="loop"` : ""}><th>${index}</th>`
    + `<th>${breakable(safe(callText(step)), callText(step))}</th>`
    + `${cells(index).map((cell) => `<td>${cell}</td>`).join("")}</tr>`
  )
  const ending = loopText(finding)
  const foot = ending === undefined
    ? ""
    : `<tfoot><tr><td colspan="${heads.length + 2}"><a href="#step-${loop}">${safe(ending)}</a></td></tr></tfoot>`
  const last = behaviour.length - 1
  return `<p>${
    amount(last, "step")
  }, with changes <mark>marked</mark>. <a href="#step-${last}">Go to the last state</a></p>
<table class="${name}">
<thead><tr>${["step", "action", ...heads].map((head) => `<th>${safe(head)}</th>`).join("")}</tr></thead>
<tbody>
${rows.join("\n")}
</tbody>${foot}
</table>`
}

export const pageOf = (finding: Finding): string => {
  const { behaviour = [], counts, detail = [], notes = [], title, verdict, witnesses = [] } = finding
  const lines = [...methodLines(finding), ...detail, ...witnesses.flatMap(witnessLines)]
  const layout = byVariable(behaviour) ?? byChange(finding, behaviour)
  const style = styleFor(layout)
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src '${digest(style)}'">
<title>${escaped(printable(`${verdict}: ${title}`))}</title>
<style>${style}</style>
</head>
<body class="${safe(verdict)}">
<h1><span>${safe(verdict)}</span> ${safe(title)}</h1>
<p>${safe(countsText(counts))}</p>
${lines.length === 0 ? "" : `<pre>${safe(lines.join("\n"))}</pre>`}
${notes.map((note) => `<p>Note: ${safe(note)}</p>`).join("\n")}
${behaviour.length === 0 ? "" : tableOf(finding, behaviour, layout)}
</body>
</html>
`
}
