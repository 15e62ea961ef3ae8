/** A report in sentences and stories. The text and the page lay out the same account. */
import { lessonLine } from "../../conformance/lessons.ts"
import { amount, grouped } from "../../pages/text.ts"
import { isStuck, shownMessages } from "../calm/Stuck.ts"
import type { AdapterFailure, FailingRun, Finding, Report, Summary } from "../campaign/Report.ts"
import { explanationOf } from "../explanation/Explanation.ts"
import { nameOf, type Violation } from "../run/Violation.ts"
import { metLines, unjudgedLines } from "./coverage.ts"
import { stateText, storyOf } from "./story.ts"
import type { Event } from "./story.ts"

export interface ReportOptions {
  /** The words of the command that shows the finding or the failure again. */
  readonly replay?: ReadonlyArray<string> | undefined
  /** Whether the report is about one saved run, and not about a search. */
  readonly isReplay?: boolean | undefined
}

/** The steps of one run, which end in a violation. */
export interface Chapter {
  readonly heading: string
  /** The whole run. An earlier chapter has told the events before the position `from`. */
  readonly events: ReadonlyArray<Event>
  readonly from: number
  /** The numbers of the step that violates the rule, and of the step that it contradicts. */
  readonly violating: number
  readonly against: number | undefined
  readonly conclusion: ReadonlyArray<string>
}

export interface List {
  readonly heading: string
  readonly lines: ReadonlyArray<string>
}

export interface Account {
  readonly verdict: Report["verdict"]
  readonly headline: string
  readonly notes: ReadonlyArray<string>
  /** The lists that come before the steps. */
  readonly opening?: ReadonlyArray<List>
  readonly chapters: ReadonlyArray<Chapter>
  readonly lists: ReadonlyArray<List>
}

/** A failed adapter's report shows so many of its last requests, and of the last lines of its stderr. */
const shownRequests = 12
const shownLines = 20

const conclusionOf = ({ transcript, violation }: FailingRun): ReadonlyArray<string> => {
  const { against, step } = violation
  const { reason, rule, text } = explanationOf(violation, transcript)
  return [
    `${rule === "Stuck" ? "After step" : "Step"} ${step + 1}: ${reason}`
    + `${
      against === undefined || against === step || violation.rule === "Step" ? "" : ` (compare step ${against + 1})`
    }.`,
    `Rule ${rule}. ${text}.`
  ]
}

/** The violating step, its rule and its lesson. */
const causeNotes = ({ explanation, transcript, violation: { rule, step } }: Finding): ReadonlyArray<string> => [
  ...rule === "Stuck" ? [] : [`In step ${step + 1}, ${storyOf(transcript.slice(0, step + 1), []).at(-1)!.action}.`],
  `${explanation.text}.`,
  lessonLine(explanation.lesson),
  ...explanation.rule === rule ? [] : [`For --ignore and --known, this finding's id is ${rule}.`]
]

const chapterOf = (heading: string, run: FailingRun, toldSteps: number): Chapter => {
  const { against, step } = run.violation
  const all = storyOf(run.transcript, [step, against ?? step, toldSteps - 1])
  const matters = ({ effects, isChanged, number }: Event): boolean =>
    number <= step + 1 || isChanged || effects.length > 0 || !run.transcript[number - 1]!.entailed
  const events = all.slice(0, all.findLastIndex(matters) + 1)
  return {
    heading,
    events,
    from: events.filter(({ number }) => number <= toldSteps).length,
    violating: step + 1,
    against: against === undefined ? undefined : against + 1,
    conclusion: conclusionOf(run)
  }
}

/** The number of steps with which two runs begin alike. */
const sharedSteps = (a: FailingRun, b: FailingRun): number => {
  const differs = a.transcript.findIndex((one, n) => JSON.stringify(one) !== JSON.stringify(b.transcript[n]))
  return differs < 0 ? a.transcript.length : differs
}

const sizeOf = ({ servers, transcript }: FailingRun): string =>
  `${amount(servers, "server")}, ${amount(transcript.length, "step")}`

const chaptersOf = (finding: Finding): ReadonlyArray<Chapter> => {
  const first = chapterOf(`The run (${sizeOf(finding)})`, finding, 0)
  const { loss } = finding
  if (loss === undefined) return [first]
  const shared = loss.afresh ? 0 : sharedSteps(finding, loss)
  if (loss.violation.step < shared) {
    return [{ ...first, conclusion: [...first.conclusion, ...conclusionOf(loss)] }]
  }
  const heading = shared === 0
    ? `A loss that a client can see, in a new run of the scenario ${loss.scenario} (${sizeOf(loss)})`
    : `A loss that a client can see: the scenario ${loss.scenario} continues the run after step ${shared}`
  return [first, chapterOf(heading, loss, shared)]
}

const searchNotes = ({ search, transcript }: Finding, { seed, summary }: Report): ReadonlyArray<string> =>
  search === undefined ? [] : [
    `Found in run ${grouped(search.run)} of seed ${seed}`
    + `${search.scenario === undefined ? "" : ` (scenario ${search.scenario})`}, `
    + `after ${amount(summary.steps, "step")}. Shrunk from ${grouped(search.steps)} `
    + `to ${amount(transcript.length, "step")} in ${amount(search.shrinkRuns, "run")}.`,
    ...search.replays === false ? ["A replay did not repeat the violation: the adapter varies, or has failed."] : []
  ]

const lossNotes = ({ interrupted, loss, violation }: Finding): ReadonlyArray<string> => {
  if (interrupted) return ["The work was interrupted: a shorter run, or a loss that a client can see, may exist."]
  if (violation.rule === "Stuck") return ["The steps end where the calm phase begins, and the last one has the mark."]
  if (loss !== undefined) {
    const error = loss.transcript.slice(0, loss.violation.step).findIndex(({ outcome }) => outcome.error !== undefined)
    return [
      `A client can see a loss${loss.afresh ? " in a second run" : ""}: ${loss.violation.reason}.`,
      ...error < 0 ? [] : [`The loss follows an error in step ${error + 1}, at which a real server may have stopped.`]
    ]
  }
  return violation.stderr === undefined ? [] : ["The process has died, by a fault of the library or of the adapter."]
}

const ignoredNotes = ({ ignored }: Summary): ReadonlyArray<string> =>
  Object.entries(ignored).map(([rule, runs]) => `The ignored rule ${rule} was violated in ${amount(runs, "run")}.`)

const searchLimitNotes = ({ known = [], outOfTime, runs }: Summary): ReadonlyArray<string> => [
  ...outOfTime ? [`The time budget ended the search after ${amount(runs, "run")}.`] : [],
  ...known.map(({ runs, text }) => `The known finding "${text}" ended ${amount(runs, "run")}.`)
]

const replayNotes = ({ differsAt, skipped }: Report): ReadonlyArray<string> => [
  ...differsAt === undefined ? [] : [`The replay differs from the saved run from step ${differsAt + 1} on.`],
  ...skipped ? [`The replay skipped ${amount(skipped, "saved step")}.`] : []
]

const stderrLists = (stderr = ""): ReadonlyArray<List> => {
  const lines = stderr.trimEnd().split(/\r?\n/).slice(-shownLines).map((line) => line.replaceAll("\t", "    "))
  return stderr.trim() === "" ? [] : [{ heading: "The end of the adapter's stderr", lines }]
}

export const failureLists = ({ requests, stderr }: AdapterFailure): ReadonlyArray<List> => {
  const shown = requests.slice(-shownRequests)
  return [
    {
      heading: shown.length < requests.length ? "The last requests (--json has all)" : "The requests",
      lines: shown.map((request) => JSON.stringify(request))
    },
    ...stderrLists(stderr)
  ].filter(({ lines }) => lines.length > 0)
}

export const countsText = ({ runs, steps }: Summary): string => `${amount(runs, "run")}, ${amount(steps, "step")}`

/** The end of a calm phase in which a cluster is stuck, in a few lines. */
const stuckLists = (violation: Violation): ReadonlyArray<List> => {
  if (!isStuck(violation)) return []
  const { calm: { losesAll, servers }, cycle, states, step } = violation
  const messages = cycle.slice(-shownMessages).map(({ from, text, to }) => `${nameOf(from)} → ${nameOf(to)}  ${text}`)
  return [
    { heading: "The last cycle of messages", lines: messages.length === 0 ? ["none"] : messages },
    {
      heading: `The states after the calm phase, which follows step ${step + 1}`
        + (losesAll ? " and first loses every message in flight" : ""),
      lines: states.map((state, n) => {
        const role = state.leader ? "leader" : state.vote === servers[n] ? "candidate" : "follower"
        return `${nameOf(servers[n]!)}: ${stateText(role, state)}`
      })
    }
  ]
}

export const accountOf = (report: Report, isReplay: boolean): Account => {
  const { seed, summary, verdict } = report
  const notes = [...replayNotes(report), ...ignoredNotes(summary), ...searchLimitNotes(summary)]
  if (verdict === "failed") {
    return { verdict, headline: report.failure.message, notes, chapters: [], lists: failureLists(report.failure) }
  }
  if (verdict === "violated") {
    const { finding } = report
    const causes = finding.after.map((rule) => `This run also violates the ignored rule ${rule}, a possible cause.`)
    return {
      verdict,
      headline: `${finding.explanation.rule}: ${finding.explanation.reason}`,
      notes: [...causeNotes(finding), ...lossNotes(finding), ...searchNotes(finding, report), ...notes, ...causes],
      opening: stuckLists(finding.violation),
      chapters: chaptersOf(finding),
      lists: [...stderrLists(finding.violation.stderr), {
        heading: "Signature, for --known",
        lines: [finding.signature]
      }]
    }
  }
  const replays = summary.runs > 1 ? `${summary.runs} replays` : `the replay of ${amount(summary.steps, "step")}`
  const gone = report.gone === undefined ? "" : `the finding (${report.gone}) is gone from this run: `
  const counts = isReplay ? replays : `${countsText(summary)}, seed ${seed}`
  const others = Object.keys(summary.ignored).length === 0 ? "rule" : "other rule"
  const apart = summary.known?.some(({ runs }) => runs > 0) ? ", apart from known findings" : ""
  return {
    verdict,
    headline: verdict === "passed"
      ? `${gone}no ${others} was violated in ${counts}${apart}`
      : `${report.reason} (${counts})`,
    notes,
    chapters: [],
    lists: isReplay ? [{ heading: "Not judged", lines: ["other runs: search again without --replay"] }] : [
      { heading: "Met", lines: metLines(summary) },
      { heading: "Not judged", lines: unjudgedLines(summary, report.traits) }
    ]
  }
}
