/** A violation of `Stuck`. It describes the end of the calm phase, so a finding needs only the steps before it. */
import { grouped } from "../../pages/text.ts"
import type { ServerId, State } from "../adapter/protocol.ts"
import type { Exchange, Run } from "../run/Run.ts"
import { nameOf, type Violation } from "../run/Violation.ts"
import { type Lag, lagOf } from "./lag.ts"
import { type Calm, type Ending, lastQuarterOf } from "./phase.ts"

export interface Repeated {
  readonly from: ServerId
  readonly to: ServerId
  readonly text: string
}

/** Its `step` is the last one before the calm phase. */
export interface Stuck extends Violation {
  readonly calm: Calm
  readonly awaited: Ending["awaited"]
  /** The final states of the chosen servers. */
  readonly states: ReadonlyArray<State>
  /** The different messages that the waiting servers have sent or received late in the phase, the latest last. */
  readonly cycle: ReadonlyArray<Repeated>
  /** Present if only some of the chosen servers hold up a new value. */
  readonly lag?: Lag
}

export const isStuck = (violation: Violation | undefined): violation is Stuck => violation?.rule === "Stuck"

/** A report shows so many messages of a cycle. */
export const shownMessages = 16

const formOf = ({ from, text, to }: Repeated): string => `${from} ${to} ${text.replace(/\d+/g, "")}`

/**
 * One of each of the different messages of one form. A number that keeps growing, such as the length of a log, makes no
 * message different. Such a number exceeds, in the second half of the messages, all its values of the first half.
 */
const differentOf = (messages: ReadonlyArray<Repeated>): ReadonlyArray<Repeated> => {
  const rows = messages.map(({ text }) => text.match(/\d+/g)?.map(Number) ?? [])
  const half = Math.ceil(rows.length / 2)
  const highest = (part: typeof rows, column: number): number =>
    part.reduce((most, row) => Math.max(most, row[column] ?? 0), 0)
  const grows = rows[0]!.map((_, column) => highest(rows.slice(half), column) > highest(rows.slice(0, half), column))
  return [...new Map(messages.map((it, n) => [rows[n]!.filter((_, column) => !grows[column]).join(), it])).values()]
}

/** The last message of each form stays, and the latest others fill the remaining room. */
const cycleOf = (run: Run, { from, waiting }: Ending): Array<Repeated> => {
  const delivered = run.transcript.slice(lastQuarterOf(run, from))
    .flatMap(({ message, step }) => step.op === "deliver" ? [message!] : [])
    .filter(({ from, to }) => waiting.includes(from) || waiting.includes(to))
    .map(({ from, text, to }) => ({ from, to, text }))
  const forms = [...Map.groupBy(delivered, formOf).values()]
  const different = new Set(forms.flatMap(differentOf))
  const all = delivered.filter((message) => different.has(message))
  const kept = new Set(forms.map((messages) => messages.at(-1)!))
  for (const message of all.slice(-shownMessages).reverse()) if (kept.size < shownMessages) kept.add(message)
  return all.filter((message) => kept.has(message))
}

const failures = {
  value: { one: "applies no new value", many: "apply no new value" },
  read: { one: "answers no read", many: "answer no read" }
} as const

export const stuckOf = (run: Run, calm: Calm, ending: Ending): Stuck => {
  const { awaited, from, ms, waiting } = ending
  const states = calm.servers.map((server) => run.state(server))
  const failure = failures[awaited][waiting.length === 1 ? "one" : "many"]
  const hasIdled = calm.idle && awaited === "value" && states.some(({ leader }) => leader)
  const write = calm.losesAll ? "one write, whose first messages may be lost," : "one write"
  const idling = hasIdled ? `, after ${write} and no further write` : ""
  const among = calm.servers.length === run.servers.length ? "" : ` among ${calm.servers.map(nameOf).join(", ")}`
  const lag = lagOf(run, calm, ending)
  return {
    rule: "Stuck",
    server: waiting[0]!,
    reason: `${waiting.map(nameOf).join(", ")} ${failure} in ${grouped(ms)} ms without faults${among}${idling}`,
    step: from - 1,
    calm,
    awaited,
    states,
    cycle: cycleOf(run, ending),
    ...lag && { lag }
  }
}

/** A run's transcript, without the calm phase if the run is stuck. */
export const faultsOf = ({ transcript, violation }: Run): ReadonlyArray<Exchange> =>
  isStuck(violation) ? transcript.slice(0, violation.step + 1) : transcript
