/** Why an object is not linearizable, for a terminal: a timeline of the core, and where the longest order ends. */
import { labelled, labelsOf, withLabels } from "../history/reportLabels.ts"
import { describeState } from "../history/describe.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Explanation } from "../history/Result.ts"
import { columnsOf } from "../../pages/Columns.ts"
import { amount, printable, wrap } from "../../pages/text.ts"
import { noteOf, operationWords, outcomeOf } from "./Words.ts"

export interface TimelineOptions {
  /** Characters of a line, at least 40. */
  readonly width?: number
  /** Escape sequences for terminals that know them; nothing is said by colour alone. */
  readonly colour?: boolean
}

/** Operations of the timeline. */
const mostRows = 24
/** Operations shown of a core that is larger than that and may not be minimal. */
const fewRows = 6
/** Operations of the context among them. */
const mostContext = 3

/** Characters of the longest note that is shown whole. */
const noteLength = 200

/** A line break within several spaces would hide how many a value has. */
const LONE_SPACE = /(?<! ) (?! )/

/** A `KeyResult` with an explanation. */
export interface Explainable {
  readonly key: string
  readonly operations: number
  readonly explanation: Explanation
}

/**
 * The explanation of an object that isn't linearizable. Operations are numbered by their calls. Bars go from call to return,
 * and what lies between two moments is as wide as its words need; `|== 1 get ==|` belongs to the core, `|-- 2 put --|` is
 * its context, and `>` stands for an end that nobody knows. Where there is no room for words there are the numbers.
 */
export const explanationText = (history: History, model: Model, explained: Explainable, options: TimelineOptions = {}): string =>
  withLabels(labelsOf(explained.explanation), () => timelineText(history, model, explained, options))

const timelineText = (
  history: History,
  model: Model,
  { explanation, key, operations }: Explainable,
  { colour = false, width = 100 }: TimelineOptions
): string => {
  const core = new Set(explanation.core)
  const rows = rowsOf(history, explanation)
  const others = operations - rows.filter((row) => outcomeOf(history, row) !== "failed").length
  const words: Words = {
    of: (row) => operationWords(history, row, model),
    byClient: (row) => `${words.of(row)} by ${clientWords(history, history.clients[row]!)}`,
    paragraph: (text, indent) => wrap(printable(text).split(LONE_SPACE), width - indent.length).map((line) => indent + line),
    width
  }
  const numberWidth = String(rows.length).length
  const object = key === "" ? "The object without a key" : JSON.stringify(key)
  const lines = [
    ...words.paragraph(`${object} is not linearizable: ${explanation.reason}.`, ""),
    "",
    ...bars(history, rows, core, words, colour).map((line) => `  ${line}`),
    "",
    ...words.paragraph(
      [
        explanation.isMinimal ? "== core (minimal counterexample)" : "== core (counterexample)",
        ...(rows.some((row) => !core.has(row)) ? ["-- context"] : []),
        ...(rows.some((row) => isOpen(history, row)) ? ["> outcome unknown"] : []),
        ...(others > 0 ? [`${amount(others, "other operation")} ${others === 1 ? "is" : "are"} not shown`] : [])
      ].join(", "),
      "  "
    ),
    "",
    ...rows.flatMap((row, n) => [
      `  ${core.has(row) ? "=" : "-"} ${String(n + 1).padStart(numberWidth)} ${words.byClient(row)} @ ${timesOf(history, row)}`,
      ...noteLines(history, row, " ".repeat(numberWidth + 5))
    ]),
    "",
    ...(explanation.isMinimal ? [] : words.paragraph(`The search for a smaller core reached ${explanation.isOutOfTime === true ? "the time" : "its"} limit.`, "")),
    ...words.paragraph(closing(explanation, words.byClient(explanation.blocked), describeState(model, model.init, history.clientNames)), "")
  ]
  return lines.map((line) => line.trimEnd()).join("\n")
}

/** Where the history stopped having an order. `call` is the blocked operation in words, and `init` the initial state. */
const closing = ({ before, blamed, blocked, isUndetermined, prefixes: [prefix] }: Explanation, call: string, init: string): string => {
  if (blamed !== undefined) return `The call ${call} may be correct: until it returned, it could have taken a missed element.`
  const earlier = `${amount(before, "operation")} had returned before.`
  if (isUndetermined === true) return `The search for the faulty call reached its limit at the return of ${call}; ${earlier}`
  const end = `The history is linearizable until ${call} returns; ${earlier}`
  if (prefix === undefined) return end
  return prefix.order.includes(blocked)
    ? `${end} One valid order up to that point includes this call, but the model does not allow its result there.`
    : `${end} One valid order up to that point ends in the state ${prefix.states.at(-1) ?? init}, in which the model does not allow this call.`
}

interface Words {
  readonly of: (row: number) => string
  readonly byClient: (row: number) => string
  readonly paragraph: (text: string, indent: string) => ReadonlyArray<string>
  readonly width: number
}

const clientWords = (history: History, client: number): string => printable(`client ${history.clientName(client)}`)

const noteLines = (history: History, row: number, indent: string): ReadonlyArray<string> => {
  const note = noteOf(history, row)
  return note === undefined ? [] : [`${indent}note: ${labelled(JSON.stringify(note), noteLength)}`]
}

const isOpen = (history: History, row: number) => ["unknown", "applied"].includes(outcomeOf(history, row))

/** Where a bar ends. A history has no time for a failure, so that bar ends at its call. */
const endOf = (history: History, row: number): number =>
  isOpen(history, row) ? Infinity : outcomeOf(history, row) === "failed" ? history.calls[row]! : history.returns[row]!

/**
 * What the timeline shows, in the order of the calls: all that the reason names, and of a core that is large, the end
 * before the blocked return.
 */
const rowsOf = (history: History, { blamed, blocked, cited = [], context, core, isMinimal }: Explainable["explanation"]): ReadonlyArray<number> => {
  const byCall = (a: number, b: number): number => history.calls[a]! - history.calls[b]! || a - b
  const latest = [...new Set([...core, ...context.slice(-mostContext), blocked])].sort(byCall)
    .filter((row) => core.length <= mostRows || history.calls[row]! <= history.returns[blocked]!)
    .slice(isMinimal || core.length <= mostRows ? -mostRows : -fewRows)
  return [...new Set([...latest, ...cited, blocked, blamed ?? blocked])].sort(byCall)
}

const timesOf = (history: History, row: number): string => {
  const returned = outcomeOf(history, row) === "returned" ? String(history.returns[row]!) : ""
  const line = history.lines[row] === 0 ? "" : `, line ${history.lines[row]!}`
  return `${history.calls[row]!}..${returned}${line}`
}

/** A line for each client. */
const bars = (
  history: History,
  rows: ReadonlyArray<number>,
  core: ReadonlySet<number>,
  words: Words,
  colour: boolean
): ReadonlyArray<string> => {
  const clients = [...new Set(rows.map((row) => history.clients[row]!))]
  const gutter = Math.max(...clients.map((client) => clientWords(history, client).length)) + 2
  const { ends, starts, times } = columnsOf(
    rows.map((row) => history.calls[row]!),
    rows.map((row) => endOf(history, row))
  )
  // An open bar goes to the end, a column further than all others.
  const columns = ends.map((end) => end === Infinity ? times.length : end)
  const at = placesOf(
    rows.map((row, n) => ({ from: starts[n]!, to: columns[n]!, words: `${n + 1} ${words.of(row)}`, number: String(n + 1) })),
    times.length + 1,
    words.width - gutter - 3
  )
  return clients.map((client) => {
    let line = clientWords(history, client).padEnd(gutter)
    let length = gutter
    rows.forEach((row, n) => {
      if (history.clients[row] !== client) return
      const [from, to] = [gutter + at[starts[n]!]!, gutter + at[columns[n]!]!]
      const texts = [`${n + 1} ${words.of(row)}`, String(n + 1)]
      const bar = barOf(texts, to - from + 1, core.has(row) ? "=" : "-", ends[n] === Infinity ? ">" : "|")
      line += " ".repeat(Math.max(0, from - length)) + (colour && core.has(row) ? `\x1b[1;31m${bar}\x1b[0m` : bar)
      length = Math.max(length, from) + bar.length
    })
    return line
  })
}

/** `|== text ==|`, of the given length, with the first of the texts that fits. */
const barOf = (texts: ReadonlyArray<string>, length: number, fill: string, end: string): string => {
  const inner = Math.max(0, length - 2)
  const found = texts.find((text) => text.length + 2 <= inner)
  const text = found === undefined ? "" : ` ${found} `
  const left = Math.floor((inner - text.length) / 2)
  return `|${fill.repeat(left)}${text}${fill.repeat(inner - left - text.length)}${end}`
}

interface Wanted {
  readonly from: number
  readonly to: number
  readonly words: string
  readonly number: string
}

/**
 * Where each of `count` columns is on a line of `width` characters: as far apart as the bars' words need, or else their
 * numbers, or else as they fit.
 */
const placesOf = (wanted: ReadonlyArray<Wanted>, count: number, width: number): ReadonlyArray<number> => {
  const roomy = places(wanted.map((bar) => ({ ...bar, length: bar.words.length + 8 })), count)
  if (roomy.at(-1)! <= width) return roomy
  const tight = places(wanted.map((bar) => ({ ...bar, length: bar.number.length + 6 })), count)
  // What is left is spread evenly.
  const most = tight.at(-1)!
  return tight.map((place) => Math.floor(place * width / most))
}

/** Columns at least two characters from the one before, and so far that each bar has its length. */
const places = (bars: ReadonlyArray<{ readonly from: number; readonly to: number; readonly length: number }>, count: number) => {
  const at = Array.from({ length: count }, (_, n) => 2 * n)
  for (const { from, length, to } of bars.toSorted((a, b) => a.to - b.to)) {
    const lacking = at[from]! + length - 1 - at[to]!
    if (lacking > 0) for (let n = to; n < count; n++) at[n]! += lacking
  }
  return at
}
