/** Runs a search to its end or to a limit, and states its result. */
import { amount, grouped } from "../../pages/text.ts"
import { Stopped } from "../finding/Budget.ts"
import { withNotes, withoutViolation } from "../finding/index.ts"
import type { Finding, Gap, Watch } from "../finding/index.ts"
import { keyOf } from "../twin/Hash.ts"
import { isOutOfMemory } from "../twin/index.ts"
import type { Twin } from "../twin/index.ts"
import { checkLiveness } from "./liveness.ts"
import type { Search } from "./Search.ts"
import { nothingToCheck, violations } from "./violations.ts"

/** The search looks at its limits about so often, and after at most so many states. */
const [lookEveryMs, mostStatesPerLook] = [4, 512]

const verdictOf = async <S extends object>(search: Search<S>, watch: Watch, maxStates: number): Promise<Finding> => {
  const pause = async (): Promise<void> => {
    const stopped = watch.isDue(search.states) && await watch.check(search.counts)
    if (stopped) throw new Stopped(stopped)
  }
  search.start()
  for (let count = 1; !search.isComplete || search.states > maxStates;) {
    await pause()
    const due = performance.now() + lookEveryMs
    search.advance(count, maxStates)
    count = Math.min(mostStatesPerLook, performance.now() < due ? 2 * count : Math.ceil(count / 2))
  }
  const { checks: { names, unreached }, counts, depth, graph, isCutOff } = search
  const isUnreached = !isCutOff && unreached.length > 0
  if (isUnreached && search.beyond === 0) return { verdict: "violated", ...violations.unreached(unreached), counts }
  const { gaps = [], lasso, notes = [] } = graph === undefined ? {} : await checkLiveness(graph, pause)
  if (lasso !== undefined) {
    return { verdict: "violated", ...lasso.violation, counts, behaviour: lasso.path.map(({ step }) => step), notes }
  }
  const deeper = `no violation within the depth limit of ${amount(depth, "step")}, but there are deeper states`
  const all: ReadonlyArray<Gap> = names.length === 0
    ? [{ reason: nothingToCheck }]
    : isCutOff
    ? [{ reason: deeper, limit: "maxDepth" }]
    : isUnreached
    ? [
      { reason: `${unreached.join(", ")}: true in no state inside \`within\`, but there are states beyond it` },
      ...gaps
    ]
    : gaps
  const bounded = graph !== undefined && search.beyond > 0 ? ["leadsTo was checked only inside `within`"] : []
  const finding = {
    ...withoutViolation(names.join(", "), counts, all),
    ...isUnreached ? { property: unreached[0]! } : {}
  }
  return withNotes(finding, [...notes, ...bounded])
}

/** For a search that has not ended: the variables with the most values, since one of them may lack a bound. */
const growth = <S extends object>({ sample, starts }: Twin<S>): ReadonlyArray<string> => {
  const states = [...starts, ...sample.states.map(({ state }) => state)]
  const largest = starts[0]!.variables.names
    .map((name, place) => ({ name, size: new Set(states.map(({ parts }) => keyOf(parts[place]!))).size }))
    .sort((a, b) => b.size - a.size)
    .slice(0, 3)
    .map(({ name, size }) => `${name} ${grouped(size)}`)
  return [
    `no violation so far; distinct values in a sample: ${largest.join(", ")}`,
    "if a variable grows without end, bound it with `within`"
  ]
}

/** What a complete search has left out. */
const omissions = <S extends object>(
  { beyond, checks: { twin, unreached }, isCutOff }: Search<S>
): ReadonlyArray<string> => {
  const idle = twin.callers.filter(({ wasEnabled }) => !wasEnabled).map(({ name }) => name)
  const futile = twin.callers.filter((caller) => caller.wasEnabled && !caller.hasChangedState).map(({ name }) => name)
  const scope = isCutOff ? " within the depth limit" : ""
  return [
    ...idle.length > 0 ? [`never enabled${scope}: ${idle.join(", ")}`] : [],
    ...futile.length > 0 ? [`enabled, but never changes the state${scope}: ${futile.join(", ")}`] : [],
    ...isCutOff && unreached.length > 0 ? [`true in no state within the depth limit: ${unreached.join(", ")}`] : [],
    ...beyond > 0 ? [`the steps from ${amount(beyond, "state")} outside \`within\` were not explored`] : []
  ]
}

export const findingOf = async <S extends object>(
  search: Search<S>,
  watch: Watch,
  maxStates = Infinity
): Promise<Finding> => {
  const finding = await verdictOf(search, watch, maxStates).catch((error: unknown): Finding => {
    if (error instanceof Stopped) return error.finding
    if (!isOutOfMemory(error)) throw error
    return watch.outOfMemory(error, search.counts)
  })
  if (finding.behaviour !== undefined) return finding
  const [{ depth, isComplete, witnesses }, { limit }] = [search, finding]
  const isUnfinished = limit !== undefined && limit !== "signal" && (!isComplete || limit === "maxStates")
  const detail = [
    ...isUnfinished ? growth(search.checks.twin) : [],
    ...limit === "memoryMb" && depth > 0 ? [`every state within ${amount(depth, "step")} was checked`] : []
  ]
  return {
    ...withNotes(finding, isComplete ? omissions(search) : []),
    ...detail.length === 0 ? {} : { detail },
    ...witnesses.length === 0 || limit === "signal" || limit === "memoryMb" ? {} : { witnesses }
  }
}
