/** Starts the model checker on the session's rules. */
import type { Moment } from "../../../models/Stepper.ts"
import type { OfferedModel } from "../../Data.ts"
import { runTo } from "../../search/Run.ts"
import { statesOf } from "../../search/Search.ts"
import type { Exploration, Outcome, Request } from "../../search/Search.ts"
import { getSession } from "../session/session.ts"
import { inWorker } from "./worker.ts"
import type { Job } from "./worker.ts"

export interface Question extends Omit<Request, "from"> {
  readonly from: Moment | ReadonlyArray<OfferedModel>
}

/** The result is never rejected. After `stop`, it is `undecided`. */
export const search = (
  { from, ...question }: Question,
  onProgress?: (explorations: ReadonlyArray<Exploration>) => void
): Job<Outcome> => {
  const { edits, rules } = getSession()
  let latest: ReadonlyArray<Exploration> = []
  const request = { ...question, from: "kind" in from ? runTo(from) : from }
  const job = inWorker({ rules, probes: Object.keys(edits).length > 0 }, "runSearch", request, (explorations) => {
    latest = explorations
    onProgress?.(explorations)
  })
  const result = job.result.then((ending): Outcome => {
    if ("result" in ending) return ending.result
    const explorations = latest
      .map((each) => each.status === "running" ? { ...each, status: "stopped" as const } : each)
    if ("error" in ending) return { verdict: "error", summary: ending.error.split("\n")[0]!, explorations }
    const summary = `Undecided: the search was stopped after ${statesOf(explorations)}.`
    return { verdict: "undecided", summary, explorations }
  })
  return { result, stop: job.stop }
}
