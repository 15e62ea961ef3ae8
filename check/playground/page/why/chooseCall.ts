/** Which of a step's rule calls the panel lists, and which one it opens. */
import type { Call } from "../engine/Rules.ts"
import { isChanged, isShown } from "./ruleView.ts"
import type { Sources } from "./ruleView.ts"

/** Rules that decide more than their callers do. Each entry is the rules that were called; the last one is opened. */
const decisive: ReadonlyArray<ReadonlyArray<string>> = [
  ["HandleAppendEntriesResponse", "AdvanceCommitIndex"],
  ["HandleAppendEntriesResponse", "BackUp"],
  ["Timeout", "Campaign"],
  ["HandleInstallSnapshotRequest", "Install"],
  ["Serve", "ExecuteOn"],
  ["apply", "ExecuteOn"],
  ...["Prepare", "Decide", "Settle", "Commit", "Abort"].map((name) => ["Transact", name]),
  ["Wanted", "Step"]
]

const sameOutcome = (a: Call, b: Call): boolean =>
  a.file === b.file && a.name === b.name && a.seen.size === b.seen.size
  && [...a.seen].every(([site, value]) =>
    b.seen.has(site) && (typeof value !== "boolean" || b.seen.get(site) === value)
  )

/** The calls of rules that exist in both languages, without repeats that took the same branches. */
export const listedCalls = (sources: Sources, calls: ReadonlyArray<Call>): ReadonlyArray<Call> => {
  const distinct: Array<Call> = []
  for (const call of calls) if (!distinct.some((earlier) => sameOutcome(earlier, call))) distinct.push(call)
  return distinct.filter((call) => isShown(sources, call))
}

/** A changed rule comes first where it acts, then the rule that a lesson suggests, then the most decisive one. */
export const openedCall = (
  sources: Sources,
  calls: ReadonlyArray<Call>,
  hints: { readonly suggested?: string | undefined; readonly bugActs?: boolean } = {}
): Call | undefined => {
  const named = (name: string | undefined) => calls.find((call) => call.name === name)
  // Of several calls of a lesson's rule, the one that got furthest did the work.
  const [suggested] = calls.filter(({ name }) => name === hints.suggested).sort((a, b) => b.seen.size - a.seen.size)
  return calls.find((call) => hints.bugActs === true && isChanged(sources, call))
    ?? suggested
    ?? named(decisive.find((names) => names.every(named))?.at(-1))
    ?? calls.find(({ name }) => /^[A-Z]/.test(name))
    ?? calls[0]
}
