/** Starts the model checker on the session's rules. */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import type { OfferedModel } from "../../Data.ts"
import { runTo } from "../../search/Run.ts"
import type { Exploration, Outcome, Request } from "../../search/Search.ts"
import { besideViolation, stoppedOutcome } from "../../search/verdict.ts"
import { getSession } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { inWorker } from "./worker.ts"
import type { Job } from "./worker.ts"

export interface Question extends Omit<Request, "from" | "changes"> {
  readonly from: Moment | ReadonlyArray<OfferedModel>
}

/** The earliest step that violates an invariant, in any branch of a run. */
const firstViolation = (root: Node): Moment | undefined => {
  const nodes = [root]
  for (const { children } of nodes) nodes.push(...children)
  return nodes.find(({ moment }) => moment.violated.length > 0)?.moment
}

/** The result is never rejected. After `stop`, it is `undecided`, unless a check has already failed. */
export const search = (
  { from, ...question }: Question,
  onProgress?: (explorations: ReadonlyArray<Exploration>) => void
): Job<Outcome> => {
  const { edits, rules } = getSession()
  let latest: ReadonlyArray<Exploration> = []
  const request = { ...question, from: "kind" in from ? runTo(from) : from, changes: rules.changes }
  // A search that can approve the rules needs probes, to tell which rules ran.
  const probes = Object.keys(edits).length > 0 || (question.goal === undefined && !("kind" in from))
  const job = inWorker({ rules, probes }, "runSearch", request, (explorations) => {
    latest = explorations
    onProgress?.(explorations)
  })
  const result = job.result.then((ending): Outcome => {
    if ("result" in ending) {
      const at = firstViolation(getSession().root)
      return at === undefined ? ending.result : besideViolation(ending.result, at.violated[0]!, at.depth)
    }
    const stopped = stoppedOutcome(latest)
    if ("stopped" in ending) return stopped
    const summary = `The search ended with an error: ${ending.error.split("\n")[0]}`
    return { ...stopped, verdict: "error", summary }
  })
  return { result, stop: job.stop }
}
