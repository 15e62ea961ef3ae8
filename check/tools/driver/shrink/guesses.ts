/** Simplifications that delete many actions at once. Each is a guess, which the shrinker confirms by a run. */
import type { ServerId } from "../adapter/protocol.ts"
import { faultsOf } from "../calm/Stuck.ts"
import { type Action, actionsOf } from "../moves/actions.ts"
import type { Run } from "../run/Run.ts"

/** The actions that repeat a failing run. Those of a stuck run end before its calm phase. */
export const faultyActionsOf = (run: Run): Array<Action> => {
  const { length } = faultsOf(run)
  return actionsOf(run).filter(({ label }) => label < length)
}

/** Keeps the actions that may have caused the violation: earlier steps of its server, and the senders' before them. */
const causes = (run: Run): Array<Action> => {
  const { step, against = step } = run.violation!
  const latest = new Map<ServerId, number>()
  const need = (at: number): void => {
    const server = run.transcript[at]?.step.server
    if (server !== undefined) latest.set(server, Math.max(at, latest.get(server) ?? 0))
  }
  const needed = (at: number): boolean => at <= (latest.get(run.transcript[at]!.step.server) ?? 0)
  need(step)
  need(against)
  for (let at = run.transcript.length - 1; at >= 0; at--) {
    const { message } = run.transcript[at]!
    if (message && needed(at)) need(message.step)
  }
  return faultyActionsOf(run).filter(({ label, op }) => needed(label) || op === "cut")
}

/** Deletes the actions of these kinds that change no visible state, and send nothing that is delivered. */
const withoutIdle = (...ops: ReadonlyArray<Action["op"]>) => (run: Run): Array<Action> => {
  const actions = faultyActionsOf(run)
  const states = new Map<ServerId, string>()
  const answered = new Set(run.transcript.flatMap(({ outcome }) => outcome.reads?.map(([read]) => read) ?? []))
  const changes = faultsOf(run).map(({ step, outcome }) => {
    const before = states.get(step.server)
    states.set(step.server, JSON.stringify(outcome.state))
    return before !== states.get(step.server) || outcome.error !== undefined || outcome.applied.length > 0
      || outcome.reads !== undefined || step.op === "read" && answered.has(step.read)
  })
  const heard = new Set<number>()
  return actions.toReversed().filter((action) => {
    const stays = !ops.includes(action.op) || changes[action.label] || heard.has(action.label)
    if (stays && action.op === "deliver") heard.add(action.message.sentAt)
    return stays
  }).toReversed()
}

/** Adds a tick that sends nothing to the server's next step, if that step is a tick too. */
const mergedTicks = (run: Run): Array<Action> => {
  const merged: Array<Action> = []
  const silent = new Map<ServerId, Action & { readonly op: "tick" }>()
  for (let action of faultyActionsOf(run)) {
    const { step: { server }, outcome } = run.transcript[action.label]!
    const earlier = silent.get(server)
    silent.delete(server)
    if (action.op === "tick") {
      if (earlier) merged.splice(merged.indexOf(earlier), 1)
      action = { ...action, ms: action.ms + (earlier?.ms ?? 0) }
      if (outcome.sent.length === 0) silent.set(server, action)
    }
    merged.push(action)
  }
  return merged
}

export const guesses: ReadonlyArray<(run: Run) => Array<Action>> = [
  causes,
  withoutIdle("lose"),
  withoutIdle("deliver"),
  withoutIdle("propose", "compact", "read", "transfer"),
  withoutIdle("tick"),
  mergedTicks
]
