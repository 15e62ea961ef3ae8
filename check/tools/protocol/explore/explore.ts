/** Checks a protocol's properties in its reachable states, without a specification and without Java. */
import { amount } from "../../pages/text.ts"
import type { Audit } from "../finding/Audit.ts"
import { Stopped } from "../finding/Budget.ts"
import { checkOptions, Watch, withNotes } from "../finding/index.ts"
import type { Finding, Limits, Method } from "../finding/index.ts"
import { waysOn } from "../finding/waysOn.ts"
import { Checks } from "../large/Checks.ts"
import { FingerprintSearch } from "../large/FingerprintSearch.ts"
import { violations } from "../large/violations.ts"
import { takeWalks } from "../large/walks.ts"
import { isOutOfMemory, withTwin } from "../twin/index.ts"
import type { Plain, Protocol } from "../twin/index.ts"
import { PlainTwin } from "../twin/PlainTwin.ts"
import { Twin } from "../twin/Twin.ts"
import { concluded } from "../twin/withTwin.ts"
import { ProtocolError, show } from "../values/index.ts"
import { Helper } from "./Helper.ts"
import { checkLiveness } from "./liveness.ts"
import { Lookahead } from "./Lookahead.ts"
import type { Port } from "./Lookahead.ts"
import { methodOf } from "./method.ts"
import type { SearchOptions } from "./method.ts"
import { Search } from "./Search.ts"

export interface ExploreOptions extends SearchOptions, Limits {
  /** A state in which no action is enabled is a violation (default false). */
  readonly deadlock?: boolean | undefined
  /** How many cases the audits for identity and for symmetry take (default `standard`). */
  readonly audit?: Audit | undefined
}

type AnySearch<S extends object> = Search<S> | FingerprintSearch<S>

/** The search reads the clock once for so many states. */
const statesPerLook = 32
/** A search with fingerprints starts with an exact search of so many steps, which is replayed on plain objects. */
const exactSteps = 5000

const nothingToCheck = "nothing to check: the protocol has no property in always, everyStep, sometimes or leadsTo"

const checkedNames = <S extends object>(protocol: Protocol<S>, { deadlock }: ExploreOptions): ReadonlyArray<string> => [
  ...[protocol.always, protocol.everyStep, protocol.sometimes, protocol.leadsTo].flatMap((of) => Object.keys(of ?? {})),
  ...deadlock ? ["no deadlock"] : []
]

const hasLiveness = <S extends object>(protocol: Protocol<S>): boolean =>
  Object.keys(protocol?.leadsTo ?? {}).length > 0

/** Fairness and symmetry are defined on stored values, with one state for each value. */
const needsValues = <S extends object>(protocol: Protocol<S>): boolean =>
  protocol?.symmetry !== undefined || hasLiveness(protocol)

const verdictOf = async <S extends object>(
  protocol: Protocol<S>,
  search: AnySearch<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const { maxDepth, maxStates = Infinity } = options
  search.start()
  while (!search.isComplete || search.states > maxStates) {
    const stopped = watch.isDue(search.states) && await watch.check(search.counts)
    if (stopped) return stopped
    search.advance(statesPerLook, maxStates)
  }
  const { counts, isCutOff, unreached } = search
  if (!isCutOff && unreached.length > 0) return { verdict: "violated", ...violations.unreached(unreached), counts }
  const live = search instanceof Search ? await checkLiveness(search, watch) : undefined
  if (live !== undefined) return live
  const checked = checkedNames(protocol, options)
  if (checked.length === 0) return { verdict: "undecided", title: nothingToCheck, counts }
  if (!isCutOff) return { verdict: "holds", title: checked.join(", "), counts }
  const title = `no violation within the depth limit of ${amount(maxDepth!, "step")}, but there are deeper states`
  return { verdict: "undecided", title, counts, limit: "maxDepth" }
}

/** Adds the witnesses, and notes on what the search has left out. */
const findingOf = async <S extends object>(
  protocol: Protocol<S>,
  search: AnySearch<S>,
  { callers }: Plain<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const finding = await verdictOf(protocol, search, watch, options).catch((error: unknown): Finding => {
    if (error instanceof Stopped) return error.finding
    if (!isOutOfMemory(error)) throw error
    return watch.outOfMemory(error, search.counts)
  })
  const notes: Array<string> = []
  if (search.isComplete && finding.behaviour === undefined) {
    const { beyond, isCutOff, unreached } = search
    const idle = callers.filter(({ wasEnabled }) => !wasEnabled).map(({ name }) => name)
    if (idle.length > 0) notes.push(`never enabled${isCutOff ? " within the depth limit" : ""}: ${idle.join(", ")}`)
    if (isCutOff && unreached.length > 0) notes.push(`true in no state within the depth limit: ${unreached.join(", ")}`)
    if (beyond > 0) notes.push(`the steps from ${amount(beyond, "state")} outside \`within\` were not explored`)
  }
  const isCutShort = finding.limit === "signal" || finding.limit === "memoryMb"
  const witnesses = finding.behaviour !== undefined || isCutShort ? [] : search.witnesses()
  const detail = finding.limit === "memoryMb" && search.depth > 0
    ? { detail: [`every state within ${amount(search.depth, "step")} was checked`] }
    : {}
  return { ...finding, ...detail, ...(witnesses.length === 0 ? {} : { witnesses }), notes }
}

const searchOf = <S extends object>(protocol: Protocol<S>, twin: Twin<S>, options: ExploreOptions): Search<S> => {
  twin.states.audit = options.audit ?? "standard"
  return new Search(protocol, twin, options.deadlock ?? false, options.maxDepth)
}

/** @internal The other end of a port of `exploreWith`. */
export const helperOf = <S extends object>(protocol: Protocol<S>, options: ExploreOptions): Helper<S> =>
  new Helper(searchOf(protocol, new Twin(protocol), options))

const exactly = <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  options: ExploreOptions,
  ports: ReadonlyArray<Port>
): Promise<Finding> => {
  const run = async (twin: Twin<S>): Promise<Finding> => {
    const search = searchOf(protocol, twin, options)
    // The user's own objects cannot leave their thread.
    if (ports.length > 0 && !(twin instanceof PlainTwin)) search.lookahead = new Lookahead(search, ports)
    const finding = await findingOf(protocol, search, twin.plain, watch, options)
    if (finding.behaviour === undefined && finding.limit === undefined) search.lookahead?.refuseFailure()
    const { isComplete, isCutOff, symmetry } = search
    const idleGroups = isComplete && !isCutOff && finding.behaviour === undefined ? symmetry?.idleGroups ?? [] : []
    const notes = [
      ...search.notes,
      ...symmetry === undefined ? [] : [symmetry.note],
      ...idleGroups.map((group) =>
        `\`symmetry\` has the group ${show(group)}, whose renamings change no state: check its names`
      ),
      ...finding.notes!,
      ...ports.length === 0 ? [] : [`further threads expanded ${amount(search.lookahead?.used ?? 0, "state")}`]
    ]
    const isUnfinished = finding.limit !== undefined && finding.limit !== "signal"
      && (!isComplete || finding.limit === "maxStates")
    return { ...finding, notes, ...isUnfinished ? { detail: [...search.growth(), ...finding.detail ?? []] } : {} }
  }
  return withTwin(protocol, watch, run, !needsValues(protocol))
}

/** Refuses a protocol whose first steps depend on the path to a state, with all the audits of the exact search. */
const auditFirstSteps = <S extends object>(protocol: Protocol<S>, watch: Watch): Promise<Finding> =>
  withTwin(protocol, watch, async (twin) => {
    const search = new Search(protocol, twin, false)
    try {
      for (search.start(); !search.isComplete && twin.stepCount < exactSteps;) search.advance(1, Infinity)
    } catch (error) {
      if (error instanceof Stopped) return error.finding
      throw error
    }
    // Only a verdict on the whole search is replayed.
    return { verdict: "holds", title: "", counts: {} }
  })

const withFingerprints = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  if (needsValues(protocol)) {
    const field = hasLiveness(protocol) ? "leadsTo" : "symmetry"
    throw new ProtocolError(`${field} needs whole states, which fingerprints do not keep: remove one of the two`)
  }
  const audit = await auditFirstSteps(protocol, watch)
  if (audit.limit !== undefined) return audit
  const checks = new Checks(protocol, options.deadlock ?? false)
  const search = new FingerprintSearch(checks, options.maxDepth)
  const finding = concluded(checks.plain, await findingOf(protocol, search, checks.plain, watch, options))
  const notes = finding.verdict === "holds" && search.counts["generated"]! > exactSteps
    ? ["assumes that equal states behave alike on every path to them; only a sample was compared"]
    : []
  return {
    ...withNotes(finding, notes),
    method: { kind: "fingerprints", collisionChance: search.seen.collisionChance }
  }
}

const walking = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const { maxDepth, seed } = methodOf(options)
  const settings = { walks: options.walks!, seed: seed!, maxDepth: maxDepth! }
  const checks = new Checks(protocol, options.deadlock ?? false)
  const found = concluded(checks.plain, await takeWalks(protocol, checks, watch, settings))
  const isIdle = found.verdict === "undecided" && found.limit === undefined
    && checkedNames(protocol, options).length === 0
  return isIdle ? { ...found, title: nothingToCheck } : found
}

/**
 * Except on a walk, a violated invariant or step property comes with a shortest behaviour. Bad input rejects with a
 * ProtocolError.
 */
export const explore = <S extends object>(protocol: Protocol<S>, options: ExploreOptions = {}): Promise<Finding> =>
  exploreWith([], protocol, options)

/** @internal As `explore`. The exact search shares its work with the helpers at these ports. */
export const exploreWith = async <S extends object>(
  ports: ReadonlyArray<Port>,
  protocol: Protocol<S>,
  options: ExploreOptions
): Promise<Finding> => {
  const ignored = checkOptions("explore", options)
  const { fingerprints, seed, walks } = options
  if (fingerprints && walks !== undefined) {
    throw new ProtocolError("walks keep no states, so fingerprints do not apply: choose one of the two")
  }
  if (options.audit !== undefined && (fingerprints || walks !== undefined)) {
    throw new ProtocolError("audit applies only to the exact search, and not to fingerprints or walks")
  }
  if (seed !== undefined && walks === undefined) throw new ProtocolError("seed applies only to walks")
  const search = walks !== undefined ? walking : fingerprints ? withFingerprints : exactly
  const { notes: own = [], ...finding } = await search(protocol, new Watch(options), options, ports)
  const notes = [...ignored, ...own]
  const method: Method = { ...methodOf(options), ...finding.method }
  const detail = finding.limit === "memoryMb"
    ? { detail: [...finding.detail ?? [], waysOn(options, !needsValues(protocol))] }
    : {}
  return { ...finding, ...detail, method, firstIndex: 0, ...(notes.length === 0 ? {} : { notes }) }
}
