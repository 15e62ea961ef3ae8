/** Finds the step of a model's opening, the commands under `root`, that changed rules make impossible. */
import { rootOf } from "./RaftModel.ts"
import { actionSentences } from "../scenarios/steps/sentences.ts"
import { commandOf, eventsOf, ScriptError } from "../scenarios/story/Script.ts"
import type { ModelSpec, WorldSpec } from "../table/Table.ts"

export interface BrokenOpening {
  /** The model whose opening ends before that step. */
  readonly spec: ModelSpec
  /** The step, and why it is impossible, as a clause. */
  readonly reason: string
}

/** Returns the `ScriptError` that `run` throws. Other errors are faults of a rule, and pass through. */
const refusalOf = (run: () => unknown): ScriptError | undefined => {
  try {
    run()
    return undefined
  } catch (error) {
    if (error instanceof ScriptError) return error
    throw error
  }
}

/** The event of a command that has no effect. The stepper's reasons assume the correct rules, so they may be false. */
const idleEvent = (before: WorldSpec, command: string): string | undefined => {
  const { cluster } = rootOf(before)
  for (const event of eventsOf(cluster, command)) {
    if (cluster.execute(event)) continue
    if (event.type !== "deliver") return `no rule lets ${event.server} take the step "${commandOf(cluster, event)}"`
    const message = cluster.sent[event.message]!
    const isRefusal = "voteGranted" in message && !message.voteGranted
    const { dest, source, type } = message
    return isRefusal ? `${source} doesn't vote for ${dest}` : `${dest} ignores the ${type} from ${source}`
  }
  return undefined
}

const whyImpossible = (before: ModelSpec, command: string, refusal: ScriptError): string => {
  if ("maxTerm" in before) {
    return (refusal.message.startsWith("nothing happens") ? idleEvent(before, command) : undefined) ?? refusal.message
  }
  const [, action = "", actor = ""] = /^(\w+)Action_(\w+)/.exec(command) ?? []
  const sentence = actionSentences[before.layer]?.[action]?.replace("%", actor)
  const subject = /^\d/.test(actor) ? `group ${actor}` : actor
  return sentence === undefined ? `no rule lets ${subject} take this step` : `no rule allows the step "${sentence}"`
}

/** `start` runs a model's opening. The result is `undefined` if the whole opening is possible. */
export const brokenOpening = (whole: ModelSpec, start: (spec: ModelSpec) => unknown): BrokenOpening | undefined => {
  if (refusalOf(() => start(whole)) === undefined) return undefined
  const upTo = (length: number): ModelSpec => ({ ...whole, root: whole.root.slice(0, length) })
  for (const [n, command] of whole.root.entries()) {
    const refusal = refusalOf(() => start(upTo(n + 1)))
    if (refusal === undefined) continue
    const step = upTo(n + 1).root.filter((each) => each !== "lose").length
    const why = whyImpossible(upTo(n), command, refusal)
    return { spec: upTo(n), reason: `step ${step} of its opening script, "${command}", fails: ${why}` }
  }
  return undefined
}
