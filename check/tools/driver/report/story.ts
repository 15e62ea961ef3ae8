/**
 * A transcript as a story: numbered events in words, each with its effects. The text and the page share it.
 *
 * - A message appears when it arrives or is lost. All others are still in flight.
 * - Step numbers have gaps: consecutive ticks share a line, and the losses of a final restart or broken connection are
 *   hidden.
 * - A server is called a candidate from its vote for itself until its state changes or it restarts.
 * - The library's own entries, such as no-ops, have no value.
 */
import { amount, grouped } from "../../pages/text.ts"
import type { Entry, ServerId, State, Value } from "../adapter/protocol.ts"
import type { Exchange } from "../run/Run.ts"
import { nameOf } from "../run/Violation.ts"

export type Role = "follower" | "candidate" | "leader"

/** One step, or consecutive ticks of one server of which only the last has an effect. */
export interface Event {
  /** The step's number, from 1. Of joined ticks, the last one's. */
  readonly number: number
  readonly server: ServerId
  readonly op: Exchange["step"]["op"] | "restart"
  readonly action: string
  readonly effects: ReadonlyArray<string>
  /** The server's state afterwards. A server that fails at its first start has none. */
  readonly state: State | undefined
  readonly role: Role
  readonly isChanged: boolean
  /** The message that the step delivers or loses, with the number of the step that sent it. */
  readonly message?: { readonly from: ServerId; readonly to: ServerId; readonly sentIn: number }
}

/** A state in the story shows so many of the log's last entries. */
const shownEntries = 8

/** A reply doesn't name candidates. A server is one from its vote for itself until its state changes again. */
const roleOf = (server: ServerId, state: State | undefined, before: State | undefined): Role => {
  if (state?.leader) return "leader"
  return state?.vote === server && (before?.vote !== server || before.term !== state.term) ? "candidate" : "follower"
}

const entryText = (index: number, [term, value]: Entry): string =>
  `${index}/${term}${value === null ? "" : `=${value}`}`

/** `[snapshot 2/1, 3/1=5, 4/2]`, with at most `shown` entries. */
export const logText = ({ log, snapshot: [index, term] }: State, shown: number): string => {
  const entries = log.map((entry, n) => entryText(index + n + 1, entry))
  const left = entries.length > shown ? [`${grouped(entries.length - shown)} more`] : []
  return `[${[...index === 0 ? [] : [`snapshot ${index}/${term}`], ...left, ...entries.slice(-shown)].join(", ")}]`
}

export const voteText = ({ vote }: State): string => vote === null ? "none" : nameOf(vote)

export const stateText = (role: Role, state: State): string =>
  `${role}, term ${state.term}, vote ${voteText(state)}, commit ${state.commit}, `
  + `log ${logText(state, shownEntries)}`

/** `isRepeat`: whether the server has started before, or has received the message before. */
const actionOf = ({ message, step }: Exchange, isRepeat: boolean, isChanged: boolean): string => {
  const name = nameOf(step.server)
  const about = message === undefined ? "" : ` (sent in step ${message.step + 1})${message.text && `: ${message.text}`}`
  switch (step.op) {
    case "start":
      return isRepeat ? `${name} crashes and restarts` : `${name} starts`
    case "tick":
      return `${name}'s clock advances by ${grouped(step.ms)} ms`
    case "deliver":
      return `${name} receives ${isRepeat ? "again " : ""}from ${nameOf(message!.from)}${about}`
    case "lose":
      return `a message from ${nameOf(message!.from)} to ${nameOf(message!.to)} is lost${about}`
    case "cut":
      return `${name}'s connection to ${nameOf(step.peer)} breaks`
    case "propose":
      return `a client proposes ${step.value} to ${name}`
    case "read":
      return `a client begins read ${step.read} at ${name}`
    case "transfer":
      return `${name} is asked to transfer the leadership to ${nameOf(step.to)}`
    case "compact":
      return isChanged ? `${name} takes a snapshot` : `${name} is asked to take a snapshot`
  }
}

const appliedText = ([index, value]: readonly [number, Value]): string =>
  `${value ?? "an entry without a value"} at index ${index}`

const effectsOf = ({ outcome: { acked, applied, error, reads = [] } }: Exchange): ReadonlyArray<string> => [
  ...applied.length === 0 ? [] : [
    applied.length <= shownEntries
      ? `applies ${applied.map(appliedText).join(", ")}`
      : `applies ${amount(applied.length, "entry")}, the last ${appliedText(applied.at(-1)!)}`
  ],
  ...acked.length === 0 ? [] : [`acknowledges ${acked.join(", ")} as committed`],
  ...reads.map(([read, index]) => `serves read ${read} at index ${index}`),
  ...error === undefined ? [] : [`fails: ${error}`]
]

/** The events of a transcript. The steps at the positions `kept` are not joined with later ones. */
export const storyOf = (transcript: ReadonlyArray<Exchange>, kept: ReadonlyArray<number>): ReadonlyArray<Event> => {
  const latest = new Map<ServerId, Pick<Event, "state" | "role">>()
  const events: Array<Event> = []
  const delivered = new Set<number>()
  let waitedMs = 0
  for (const [position, exchange] of transcript.entries()) {
    const { message, outcome, step } = exchange
    const { server } = step
    const before = latest.get(server)
    const isRestart = step.op === "start" && before !== undefined
    const isDuplicate = step.op === "deliver" && delivered.has(step.id)
    if (step.op === "deliver") delivered.add(step.id)
    const state = outcome.state ?? before?.state
    const isChanged = JSON.stringify(state) !== JSON.stringify(before?.state)
    const role = before === undefined || isChanged || isRestart ? roleOf(server, state, before?.state) : before.role
    const effects = effectsOf(exchange)
    latest.set(server, { state, role })
    const next = transcript[position + 1]?.step
    const isIdle = !isChanged && effects.length === 0 && outcome.sent.length === 0 && !kept.includes(position)
    if (step.op === "tick" && isIdle && next?.op === "tick" && next.server === server) {
      waitedMs += step.ms
      continue
    }
    const joined = step.op === "tick" ? { ...exchange, step: { ...step, ms: step.ms + waitedMs } } : exchange
    waitedMs = 0
    events.push({
      number: position + 1,
      server,
      op: isRestart ? "restart" : step.op,
      action: actionOf(joined, isRestart || isDuplicate, isChanged),
      effects,
      state,
      role,
      isChanged,
      ...message === undefined ? {} : { message: { from: message.from, to: message.to, sentIn: message.step + 1 } }
    })
  }
  return events
}

/** The last event of each server, in the order of the servers. */
export const lastEvents = (events: ReadonlyArray<Event>): ReadonlyArray<Event> =>
  [...new Map(events.map((event) => [event.server, event])).values()].sort((a, b) => a.server - b.server)
