/** The grade of a store, as plain data and as text. */
import { amount, grouped, printable, wrap } from "../../pages/text.ts"
import { alternatives } from "../explanation/alternatives.ts"
import { operationText, quote } from "./Client.ts"
import { type Fault, nameOf } from "./Fault.ts"
import type { Failure } from "./shrinkRun.ts"
import type { Run, Wording } from "./Stage.ts"
import type { Event, Timeline } from "./Timeline.ts"

export interface StoreFinding {
  /** Absent if the history is illegal, and no method has broken a rule. */
  readonly method?: string
  /** The private methods that `method` has called in its faulty call. The mistake may be in one of them. */
  readonly helpers: ReadonlyArray<string>
  readonly reason: string
  /** A heading of the stage's chapter. */
  readonly section: string
  /** What the clients see. */
  readonly consequence: string
  readonly timeline: ReadonlyArray<string>
}

export type StoreGrade =
  & { readonly seed: number; readonly summary: Readonly<Record<string, number> & { runs: number }> }
  & (
    | { readonly verdict: "passed" }
    | { readonly verdict: "undecided"; readonly reason: string }
    | { readonly verdict: "violated" | "incomplete"; readonly finding: StoreFinding }
  )

/** Of a run that could not be shrunk. */
const shownEvents = 60

const linesOf = (
  events: ReadonlyArray<Event>,
  shown: ReadonlyArray<number>,
  faultAt: number | undefined
): ReadonlyArray<string> =>
  shown.map((at, n) => {
    const { actor, change, effects, text } = events[at]!
    const all = effects.map((it) => it.isDelivered === false ? `${it.text} (lost)` : it.text)
    const outcome = [...change ? [change] : [], ...all].join("; ")
    return `${at === faultAt ? "!" : " "}${String(n + 1).padStart(4)}  ${actor}  ${text}${outcome && ` → ${outcome}`}`
  }).slice(-shownEvents)

const haltText = ({ halt }: Timeline): string => `The run ends: ${halt!.reason}.`

/** What the clients see, and the last event that it needs. */
const endOf = ({ timeline, world: { calls, stuck } }: Run<unknown>, failure: Failure): readonly [string, number] => {
  if (failure === "stuck") return [stuck!.consequence, stuck!.last]
  if (failure === "halt") return [haltText(timeline), timeline.now]
  if (failure === "fault")
    return ["No client has noticed it in this search, but the method breaks the rule in its comment.", 0]
  const key = calls.check(true).keys.find((it) => it.verdict === "illegal")
  const call = calls.all[key?.explanation?.blocked ?? -1]
  if (call?.end === undefined || key?.explanation?.isUndetermined)
    return ["The history is not linearizable.", timeline.now]
  const result = `c${call.client}'s ${operationText(call.operation)} return ${quote(call.end.value)}`
  return [`The history is not linearizable: no order of the calls lets ${result}.`, call.end.at]
}

export const findingOf = (
  { sections }: Wording,
  run: Run<unknown>,
  failure: Failure,
  fault: Fault | undefined
): StoreFinding => {
  const [consequence, end] = endOf(run, failure)
  const at = run.timeline.fault?.at ?? run.world.stuck?.at
  const event = at === undefined ? undefined : run.timeline.events[at]
  return {
    ...fault && { method: fault.method },
    helpers: event?.method === fault?.method
      ? [...event?.helpers ?? []].filter((it) => it !== nameOf(fault!.method))
      : [],
    reason: fault === undefined ? "the clients' results contradict each other" : `${fault.method} ${fault.text}`,
    section: sections[fault?.section ?? "reads"]!,
    consequence,
    timeline: linesOf(run.timeline.events, run.world.shown(Math.max(end, at ?? 0), at), at)
  }
}

/** Of a function that `examine` has blamed. Without a consequence, it has thrown. */
export const functionFindingOf = (
  { sections }: Wording,
  timeline: Timeline,
  consequence: string | undefined
): StoreFinding => {
  const { at, method, section, text } = timeline.fault!
  return {
    method,
    helpers: [],
    reason: `${method} ${text}`,
    section: sections[section]!,
    consequence: consequence ?? haltText(timeline),
    timeline: linesOf(timeline.events, [...timeline.events.keys()], at)
  }
}

const headline = (word: string, text: string): ReadonlyArray<string> =>
  wrap(text.split(" "), 105).map((line, n) => `${(n === 0 ? word : "").padEnd(Math.max(9, word.length))} ${line}`)

const linesOfGrade = ({ advice, chapter, file, situations }: Wording, grade: StoreGrade): ReadonlyArray<string> => {
  const { summary } = grade
  if (grade.verdict === "undecided") return headline("undecided", grade.reason)
  if (grade.verdict === "passed") {
    return [
      `passed    ${amount(summary.runs, "run")}, each with a linearizable history. The runs met:`,
      ...Object.entries(situations).map(([name, text]) => `${grouped(summary[name]!).padStart(15)} ${text}`)
    ]
  }
  const { consequence, helpers, method, reason, section, timeline } = grade.finding
  const isFunction = method !== undefined && nameOf(method) === method
  const mark = timeline.some((line) => line[0] === "!") ? ", and ! marks the mistake" : ""
  const others = helpers.length === 0 ? "" : ` The mistake is there, or in ${alternatives(helpers)}, which it calls.`
  return [
    ...headline(grade.verdict.toUpperCase(), `${reason}.${others}`),
    "",
    isFunction ? "The calls:" : `The run (#1 is a sequence number${mark}):`,
    ...timeline,
    "",
    consequence,
    `See ${file}, and "${section}" in ${chapter}.`,
    ...advice?.[section] === undefined ? [] : [advice[section]]
  ]
}

/** `replay` is the command that repeats the search. No control character of the student's reaches the terminal. */
export const gradeText = (
  wording: Wording,
  grade: StoreGrade,
  note: string | undefined,
  replay: string | undefined
): string =>
  [
    ...linesOfGrade(wording, grade),
    ...note === undefined ? [] : ["", note],
    ...replay === undefined ? [] : ["", "Replay:", `  ${replay}`]
  ].map(printable).join("\n")
