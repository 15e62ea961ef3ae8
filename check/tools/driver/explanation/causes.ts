/** Recognizes common mistakes in the step that has left a wrong log, commit index or state machine. */
import type { Log } from "../../conformance/Observation.ts"
import type { CitedRule } from "../../conformance/ruleTexts.ts"
import { entryAt, lastOf, type State } from "../adapter/protocol.ts"
import type { Exchange } from "../run/Run.ts"
import { nameOf, type Rule, type Violation } from "../run/Violation.ts"

export interface Cause {
  readonly rule: Rule | CitedRule
  /** What the server does, without the subject. */
  readonly action: string
  /** Default: the lesson of the rule. */
  readonly lesson?: string
}

/** The violating step, which leads its server from the state `a` to `b`. */
interface Change {
  readonly a: State
  readonly b: State
  readonly rule: Rule
  /** The violation's reason, without the subject. */
  readonly symptom: string
}

const logRules: ReadonlyArray<Rule> = ["log", "Fig2.AE2", "Fig2.AE3", "Fig2.AE4", "LogMatching", "LeaderAppendOnly"]
const commitRules: ReadonlyArray<Rule> = ["commitIndex", "Fig2.AE5", "StateMachineSafety"]
const machineRules: ReadonlyArray<Rule> = ["ApplyOrder", "MachineDiffers", "AppliedUncommitted", "AppliedDiffers"]

/** Whether a message's text calls it a snapshot. A mere field of that name does not count. */
export const namesSnapshot = (text: string): boolean => /^[\w.-]*snap|\ba snapshot\b/i.test(text)

const entry = ([index, term]: Log): string => index === 0 ? "no entry" : `entry ${index} of term ${term}`

const termAt = (state: State, index: number): number | undefined =>
  index === state.snapshot[0] ? state.snapshot[1] : entryAt(state, index)?.[0]

const holds = (state: State, [index, term]: Log): boolean => termAt(state, index) === term

const hasNewSnapshot = ({ a, b }: Change): boolean => String(a.snapshot) !== String(b.snapshot)

const installing = (change: Change, sent: Log): Cause | undefined => {
  const { a, b, rule, symptom } = change
  const [index] = b.snapshot
  if (!hasNewSnapshot(change) && b.commit > a.commit && !holds(a, sent) && sent[0] > index) {
    const action = `receives a snapshot up to ${entry(sent)}, which its log lacks, and commits its own entries instead`
    return { rule: "Fig13.IS7", action }
  }
  const installs = hasNewSnapshot(change)
    ? `installs a snapshot up to ${entry(b.snapshot)}`
    : `receives a snapshot up to ${entry(sent)}`
  if (index < a.snapshot[0]) {
    return { rule: "Fig13.IS5", action: `${installs}, in place of its newer one up to entry ${a.snapshot[0]}` }
  }
  if (index === sent[0] && !holds(b, sent)) {
    return { rule: "Fig13.IS5", action: `${installs}, but the leader's snapshot ends in term ${sent[1]}` }
  }
  if (machineRules.includes(rule)) return { rule: "Fig13.IS8", action: `${installs}, and then ${symptom}` }
  if (b.commit < a.commit) {
    return { rule: "Fig13.IS6", action: `${installs}, and lowers its commitIndex from ${a.commit} to ${b.commit}` }
  }
  if (!logRules.includes(rule)) return undefined
  if (holds(a, hasNewSnapshot(change) ? b.snapshot : sent) || sent[0] < a.snapshot[0]) {
    const verb = lastOf(b)[0] < lastOf(a)[0] ? "discards" : "changes"
    return {
      rule: "Fig13.IS6",
      action: `${installs}, and ${verb} later entries: its log went up to ${entry(lastOf(a))}`
    }
  }
  if (!hasNewSnapshot(change) || a.log.length === 0 || b.log.length === 0) return undefined
  const own = termAt(a, index)
  const conflict = own === undefined ? `ended at index ${lastOf(a)[0]}` : `had term ${own} at index ${index}`
  return { rule: "Fig13.IS7", action: `${installs}, and fails to discard its log, which ${conflict}` }
}

const appending = ({ a, b, rule }: Change, leader: State): Cause | undefined => {
  const [had, has] = [lastOf(a), lastOf(b)]
  if (rule === "Fig2.AE3" && has[0] < had[0] && holds(a, has)) {
    return { rule, action: `deletes ${entry(had)}, although no entry of the request conflicts with its log` }
  }
  if (rule === "Fig2.AE3" && holds(a, has) && !holds(leader, has)) {
    const action = `overwrites a conflicting entry, and fails to delete the entries after it, up to ${entry(has)}`
    return { rule, action, lesson: "log-repair" }
  }
  return undefined
}

const compacting = ({ a, b, rule, symptom }: Change): Cause => {
  const own = termAt(a, b.snapshot[0])
  const result = own !== undefined && own !== b.snapshot[1]
    ? `but that entry has term ${own}`
    : b.snapshot[0] > a.commit
    ? `above its commitIndex ${a.commit}`
    : logRules.includes(rule)
    ? `and changes the rest of its log, which ended with ${entry(lastOf(a))} and now ends with ${entry(lastOf(b))}`
    : `and then ${symptom}`
  return { rule: "Compaction", action: `takes a snapshot up to ${entry(b.snapshot)}, ${result}` }
}

const restarting = (change: Change): Cause | undefined => {
  const { a, b, rule, symptom } = change
  if (a.snapshot[0] > 0 && hasNewSnapshot(change) && !holds(b, a.snapshot) && b.snapshot[0] <= a.snapshot[0]) {
    const now = b.snapshot[0] === 0 ? "none" : `one up to ${entry(b.snapshot)}`
    return { rule: "Compaction", action: `had a snapshot up to ${entry(a.snapshot)}, and restarts with ${now}` }
  }
  if (b.snapshot[0] > 0 && machineRules.includes(rule)) {
    return { rule: "Compaction", action: `restarts from a snapshot up to ${entry(b.snapshot)}, and then ${symptom}` }
  }
  if (!logRules.includes(rule) || rule === "log") return undefined
  return { rule: "log", action: `restarts with other entries than it had before the crash` }
}

/** A lab's service reports what it must not receive as an error. The words are those of examples/adapters/go/lab.go. */
const delivering = (action: string): Cause | undefined => {
  if (!/^fails: (applyCh delivers|the service receives a snapshot) /.test(action)) return undefined
  const rule = action.includes("delivers index") ? "ApplyOrder" : "MachineDiffers"
  return { rule, action, ...action.includes("snapshot") && { lesson: "snapshots" } }
}

/** `undefined` if the violation's own words are the best that the step allows. */
export const causeOf = (violation: Violation, transcript: ReadonlyArray<Exchange>): Cause | undefined => {
  const { against = Infinity, reason, rule, server, step } = violation
  const symptom = reason.replace(`${nameOf(server)} `, "")
  if (rule === "Error") return delivering(symptom)
  if (![...logRules, ...commitRules, ...machineRules].includes(rule)) return undefined
  const stateAfter = (position: number, of: number): State | undefined =>
    transcript.findLast((it, n) => n <= position && it.step.server === of && it.outcome.state)?.outcome.state
  const [a, b] = [stateAfter(step - 1, server), stateAfter(step, server)]
  if (a === undefined || b === undefined) return undefined
  const change = { a, b, rule, symptom }
  const { message, step: { op } } = transcript[step]!
  if (op === "start") {
    // A compaction sends nothing, so its damage may be judged only at the next restart.
    const damage = transcript.findLastIndex((it, n) =>
      n > against && n < step && it.step.op === "compact" && it.step.server === server
      && String(lastOf(stateAfter(n - 1, server)!)) !== String(lastOf(stateAfter(n, server)!))
    )
    const cause = damage < 0 ? undefined : causeOf({ ...violation, step: damage }, transcript)
    return cause === undefined ? restarting(change) : { ...cause, action: `${cause.action} (in step ${damage + 1})` }
  }
  if (op === "compact") return hasNewSnapshot(change) ? compacting(change) : undefined
  if (b.leader) return undefined
  const isForeign = hasNewSnapshot(change) && !holds(a, b.snapshot)
  const sender = op === "deliver" ? stateAfter(message!.step, message!.from) : undefined
  if (!sender?.leader) return undefined
  // A server may compact in any step, so a new snapshot alone does not show that the message has carried one.
  const isSnapshot = namesSnapshot(message!.text) || isForeign && b.snapshot[0] === sender.snapshot[0]
  // A deposed leader's message may be rejected in a step that applies earlier entries.
  if (sender.term < a.term && !machineRules.includes(rule)) {
    const action = `is in term ${a.term}, and obeys ${nameOf(message!.from)}, the leader of term ${sender.term}`
    return { rule: isSnapshot ? "Fig13.IS1" : "Fig2.AE1", action }
  }
  return isSnapshot ? installing(change, sender.snapshot) : appending(change, sender)
}
