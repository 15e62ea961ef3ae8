/** The verdict of a search without a counterexample. The page imports this module, so it imports no rule. */
import { counted, statesOf } from "./Search.ts"
import type { Change, Covered, Exploration, Outcome, Request } from "./Search.ts"

type Explorations = ReadonlyArray<Exploration>

export const failures: ReadonlyMap<Exploration["status"], string> = new Map([
  ["no progress", "the cluster can stop making progress"],
  ["unreached", "a model never reaches what it must reach"],
  ["wrongly ignored", "the rules react to a message that they must ignore"]
])

const failure = (explorations: Explorations): Outcome | undefined => {
  const reasons = [...failures].filter(([status]) => explorations.some((each) => each.status === status))
  const summary = `Failed: ${reasons.map(([, reason]) => reason).join(", and ")}.`
  return reasons.length === 0 ? undefined : { verdict: "failed", summary, explorations }
}

const undecided = (reason: string, explorations: Explorations): Outcome => ({
  verdict: "undecided",
  summary: `Undecided: ${reason}.`,
  explorations
})

export const stoppedOutcome = (latest: Explorations): Outcome => {
  const explorations = latest.map((each): Exploration =>
    each.status === "running" || each.status === "waiting" ? { ...each, status: "stopped" } : each
  )
  const failed = failure(explorations)
  const outcome = failed === undefined
    ? undecided(`the search was stopped after ${statesOf(explorations)}`, explorations)
    : { ...failed, summary: `${failed.summary} The search was stopped before its end.` }
  return { ...outcome, isStopped: true }
}

const isPass = ({ isPartial, verdict }: Outcome): boolean => verdict === "exhausted" && isPartial !== true

/** A verdict as the dialog shows it. Only the tone `exhausted` is green. */
export interface Shown {
  readonly tone: Outcome["verdict"] | "partial" | "unproved"
  readonly text: string
}

/** Small models miss some bugs, and the page has no proof. So changed rules never pass, whatever the search covered. */
export const shownVerdict = (outcome: Outcome, areRulesChanged: boolean): Shown => {
  const { explorations, isPartial, summary, verdict } = outcome
  // The table above the sentence lists the bounds.
  const text = summary.replace(/these bounds: .*/, "the bounds above.")
  const tone = isPartial === true ? "partial" : verdict
  if (verdict !== "exhausted" || !areRulesChanged) return { tone, text }
  const caveat = "This does not show that the changed rules are safe. The command lockstep explore also runs the proof."
  if (isPartial === true) return { tone, text: `${text} ${caveat}` }
  const searched = `${statesOf(explorations)} of ${counted(explorations.length, "small model")}`
  return { tone: "unproved", text: `No counterexample was found in ${searched}, within the bounds above. ${caveat}` }
}

/** Rules do not pass if the user has a run in which they violate an invariant, whatever the models show. */
export const besideViolation = (outcome: Outcome, name: string, step: number): Outcome =>
  !isPass(outcome) ? outcome : {
    ...outcome,
    verdict: "failed",
    summary:
      `Failed: the run on screen violates ${name} at step ${step}, although the searched models show no violation.`
  }

const isReached = ({ file, rule, site }: Change, coverage: ReadonlyArray<Covered>): boolean =>
  coverage.some((each) =>
    each.file === file && each.name === rule && (site === undefined ? each.hasRun : each.sites.has(site))
  )

const unrunIn = (coverage: ReadonlyArray<Covered>): NonNullable<Outcome["unrun"]> =>
  Object.fromEntries([...Map.groupBy(coverage.filter(({ hasRun }) => !hasRun), ({ file }) => file)]
    .map(([file, rules]) => [file, rules.map(({ name }) => name)]))

/** A search passes only if each of its explorations is `complete`, and each change has run. */
export const outcomeOf = (
  { changes = [], goal }: Request,
  explorations: Explorations,
  coverage: ReadonlyArray<Covered> = []
): Outcome => {
  const failed = failure(explorations)
  if (failed !== undefined) return failed
  const nothing = goal === undefined
    ? "no violation"
    : "violates" in goal
    ? `no violation of ${goal.violates}`
    : "no way to the goal"
  const states = statesOf(explorations)
  const areAll = (...statuses: ReadonlyArray<Exploration["status"]>): boolean =>
    explorations.length > 0 && explorations.every(({ status }) => statuses.includes(status))
  if (!areAll("complete", "partial")) {
    const reason = explorations.some(({ status }) => status === "broken opening")
      ? "a model could not start where it should"
      : "the search reached its memory limit"
    return undecided(`${reason}. The search found ${nothing} in the first ${states}`, explorations)
  }
  const bounds = explorations.map((each) => each.bounds).join("; or ")
  const found = `${nothing} in ${states}, within these bounds: ${bounds}.`
  const ended = { verdict: "exhausted", explorations } as const
  if (!areAll("complete")) {
    return { ...ended, isPartial: true, summary: `Only safety was checked: there is ${found}` }
  }
  const unrun = unrunIn(coverage)
  const missed = Map.groupBy(changes.filter((change) => !isReached(change, coverage)), ({ rule }) => rule)
  if (missed.size === 0) return { ...ended, unrun, summary: `Passed, for small models only: there is ${found}` }
  const places = [...missed].map(([rule, [first]]) => `${rule} (${first!.file}:${first!.line})`).join(", ")
  const summary = `Undecided: the search never ran the change in ${places}. Elsewhere there is ${found}`
  return { ...ended, unrun, isPartial: true, summary }
}
