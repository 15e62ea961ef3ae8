/** Checks a protocol's properties in every reachable state, without a specification and without Java. */
import { amount } from "../../pages/text.ts"
import { Stopped } from "../finding/Budget.ts"
import { checkOptions, Watch } from "../finding/index.ts"
import type { Finding, Limits } from "../finding/index.ts"
import { isOutOfMemory, withTwin } from "../twin/index.ts"
import type { Protocol, Twin } from "../twin/index.ts"
import { show } from "../values/index.ts"
import { checkLiveness } from "./liveness.ts"
import { Search } from "./Search.ts"

export interface ExploreOptions extends Limits {
  /** A state in which no action is enabled is a violation (default false). */
  readonly deadlock?: boolean | undefined
}

/** The search reads the clock once for so many states. */
const statesPerLook = 32

const verdictOf = async <S extends object>(
  search: Search<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const { always = {}, everyStep = {}, leadsTo = {}, sometimes = {} } = search.protocol
  const { maxStates = Infinity } = options
  search.start()
  while (!search.isComplete || search.states > maxStates) {
    const stopped = watch.isDue(search.states) && await watch.check(search.counts)
    if (stopped) return stopped.limit === "signal" ? stopped : { ...stopped, detail: search.growth() }
    for (let k = 0; k < statesPerLook && !search.isComplete && search.states <= maxStates; k++) search.expand()
  }
  const { counts } = search
  const [unreached] = search.unreached
  if (unreached !== undefined) {
    const title = `${search.unreached.join(", ")}: true in no reachable state`
    return { verdict: "violated", title, property: unreached, counts }
  }
  const live = await checkLiveness(search, watch)
  if (live !== undefined) return live
  const checked = [always, everyStep, sometimes, leadsTo].flatMap((table) => Object.keys(table))
  if (options.deadlock) checked.push("no deadlock")
  if (checked.length > 0) return { verdict: "holds", title: checked.join(", "), counts }
  const title = "nothing to check: the protocol has no property in always, everyStep, sometimes or leadsTo"
  return { verdict: "undecided", title, counts }
}

const findingOf = async <S extends object>(
  search: Search<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const finding = await verdictOf(search, watch, options).catch((error: unknown): Finding => {
    if (error instanceof Stopped) return error.finding
    if (!isOutOfMemory(error)) throw error
    return { verdict: "undecided", title: `out of memory: ${error.message}`, counts: search.counts, limit: "memoryMb" }
  })
  const notes = [...search.notes, ...search.symmetry === undefined ? [] : [search.symmetry.note]]
  if (search.isComplete && finding.behaviour === undefined) {
    const idle = search.twin.neverEnabled()
    if (idle.length > 0) notes.push(`never enabled: ${idle.join(", ")}`)
    for (const group of search.symmetry?.idleGroups ?? []) {
      notes.push(`\`symmetry\` has the group ${show(group)}, whose renamings change no state: check its names`)
    }
    const { beyond } = search
    if (beyond > 0) notes.push(`the steps from ${amount(beyond, "state")} outside \`within\` were not explored`)
  }
  const isCutShort = finding.limit === "signal" || finding.limit === "memoryMb"
  const witnesses = finding.behaviour !== undefined || isCutShort ? [] : search.witnesses()
  return { ...finding, ...(witnesses.length === 0 ? {} : { witnesses }), notes }
}

/** A violated invariant or step property comes with a shortest behaviour. Bad input rejects with a ProtocolError. */
export const explore = async <S extends object>(
  protocol: Protocol<S>,
  options: ExploreOptions = {}
): Promise<Finding> => {
  const ignored = checkOptions("explore", options)
  const watch = new Watch(options)
  const search = (twin: Twin<S>): Promise<Finding> =>
    findingOf(new Search(protocol, twin, options.deadlock ?? false), watch, options)
  // Fairness and symmetry are defined on values, so they need one state for each value.
  const maySplit = protocol?.symmetry === undefined && Object.keys(protocol?.leadsTo ?? {}).length === 0
  const { notes: own = [], ...finding } = await withTwin(protocol, watch, search, maySplit)
  const notes = [...ignored, ...own]
  return { ...finding, firstIndex: 0, ...(notes.length === 0 ? {} : { notes }) }
}
