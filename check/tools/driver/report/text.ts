/** A report as plain text. No control character of the adapter's reaches the terminal. */
import { printable, table } from "../../pages/text.ts"
import type { Report } from "../campaign/Report.ts"
import type { AdapterCheck } from "../run/checkAdapter.ts"
import { nameOf } from "../run/Violation.ts"
import { accountOf, failureLists } from "./account.ts"
import type { Chapter, List, ReportOptions } from "./account.ts"
import { commandLine } from "./quoted.ts"
import { lastEvents, logText, stateText, voteText } from "./story.ts"
import type { Event } from "./story.ts"

const words = { passed: "passed   ", violated: "VIOLATED ", undecided: "undecided", failed: "FAILED   " } as const

const legend =
  "Entries are written index/term=value. The step with ! violates the rule, and contradicts the one with *."

/** The table of states shows so many of each log's last entries. */
const shownEntries = 24

const indented = (lines: ReadonlyArray<string>, width: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(width) + line)

const eventLines = (event: Event, { against, violating }: Chapter): ReadonlyArray<string> => {
  const { action, effects, isChanged, number, op, role, server, state } = event
  const mark = number === violating ? "!" : number === against ? "*" : " "
  const shown = state !== undefined && (isChanged || op === "restart") ? [stateText(role, state)] : []
  return [
    `${mark}${String(number).padStart(4)}  ${action}`,
    ...indented([...shown, ...effects].map((effect) => `→ ${nameOf(server)}: ${effect}`), 9)
  ]
}

/** The servers' states after some events, as a table. */
export const statesTable = (events: ReadonlyArray<Event>): ReadonlyArray<string> =>
  table(
    ["server", "role", "term", "vote", "commit", "log"],
    lastEvents(events).flatMap(({ role, server, state }) =>
      state === undefined ? [] : [
        [nameOf(server), role, `${state.term}`, voteText(state), `${state.commit}`, logText(state, shownEntries)]
      ]
    )
  ).split("\n")

/** Servers that start alike share one line. */
const storyLines = (chapter: Chapter): ReadonlyArray<string> => {
  const events = chapter.events.slice(chapter.from)
  const starts = events.filter(({ op }) => op === "start")
  const states = new Set(starts.map(({ role, state }) => state && stateText(role, state)))
  const isPlain = ({ effects, number }: Event): boolean =>
    effects.length === 0 && number !== chapter.violating && number !== chapter.against
  const isJoined = starts.length === starts.at(-1)?.number && states.size === 1 && starts.every(isPlain)
  return [
    ...isJoined ? [`  1-${starts.length}  all servers start: ${[...states].join()}`] : [],
    ...events.slice(isJoined ? starts.length : 0).flatMap((event) => eventLines(event, chapter))
  ]
}

const chapterLines = (chapter: Chapter): ReadonlyArray<string> => [
  "",
  `${chapter.heading}:`,
  ...storyLines(chapter),
  "",
  ...indented(statesTable(chapter.events), 2),
  "",
  ...chapter.conclusion
]

const listLines = ({ heading, lines }: List): ReadonlyArray<string> => ["", `${heading}:`, ...indented(lines, 2)]

export const textOf = (report: Report, { isReplay = false, replay }: ReportOptions = {}): string => {
  const { chapters, headline, lists, notes, opening = [], verdict } = accountOf(report, isReplay)
  return [
    `${words[verdict]} ${headline}`,
    ...indented([...notes, ...chapters.length === 0 ? [] : [legend]], 10),
    ...opening.flatMap(listLines),
    ...chapters.flatMap(chapterLines),
    ...lists.flatMap(listLines),
    ...replay === undefined ? [] : ["", "Replay:", `  ${commandLine(replay)}`]
  ].map(printable).join("\n")
}

export const checksText = ({ checks, error, ok, warnings = [] }: AdapterCheck): string =>
  [
    ...checks.map(({ name, status, text }) =>
      `${(status === "failed" ? "FAILED" : status).padEnd(10)}${name}: ${text}`
    ),
    ...warnings.map((warning) => `warning   ${warning}`),
    ...error === undefined ? [] : failureLists(error).flatMap(listLines),
    ...ok ? ["", "No check failed. Run the command without --check to search for bugs."] : []
  ].map(printable).join("\n")
