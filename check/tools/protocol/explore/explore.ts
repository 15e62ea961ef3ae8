/** Checks a protocol's properties in its reachable states, without a specification and without Java. */
import type { Audit } from "../finding/Audit.ts"
import { checkOptions, Watch, withNotes } from "../finding/index.ts"
import type { Finding, Limits, Method } from "../finding/index.ts"
import { waysOn } from "../finding/waysOn.ts"
import { audited, DependsOnPath } from "../twin/comparePaths.ts"
import { HashIndex } from "../twin/HashIndex.ts"
import { Twin } from "../twin/index.ts"
import type { Protocol, State } from "../twin/index.ts"
import { Shapes } from "../twin/Shapes.ts"
import { ProtocolError } from "../values/index.ts"
import { Checks } from "./Checks.ts"
import { findingOf } from "./conclusion.ts"
import { methodOf } from "./method.ts"
import type { SearchOptions } from "./method.ts"
import { Search } from "./Search.ts"
import type { Identity } from "./Search.ts"
import { Symmetry } from "./Symmetry.ts"
import { takeWalks } from "./walks.ts"

export interface ExploreOptions extends SearchOptions, Limits {
  /** A state in which no action is enabled is a violation (default false). */
  readonly deadlock?: boolean | undefined
  /** How many cases the audits of equal states and of symmetry take (default `standard`). */
  readonly audit?: Audit | undefined
}

/** The shapes of all states may have so many parts, and so many more for each step of the graph of values. */
const [baseParts, partsPerStep] = [1_000_000, 250]

/**
 * Two states are one only if Node cannot tell them apart. Such a graph may be endless, as when a Set gets ever more equal
 * records: `refusal` is then thrown.
 */
const byShape = <S extends object>(twin: Twin<S>, stepCount: number, refusal: Error): Identity<S> => {
  const shapes = new Shapes(twin, Infinity)
  return {
    splits: true,
    of: (state) => shapes.of(state),
    visit: (state, steps = []) => {
      if (shapes.work > baseParts + partsPerStep * stepCount) throw refusal
      shapes.learn(state, steps.flat())
    }
  }
}

const run = async <S extends object>(search: Search<S>, watch: Watch, options: ExploreOptions): Promise<Finding> => {
  const finding = await findingOf(search, watch, options.maxStates)
  const { bits, size } = search.seen
  const collisionChance = -Math.expm1(-size * Math.max(size - 1, 0) / 2 ** (bits + 1))
  return { ...finding, method: { ...methodOf(options), hashBits: bits, collisionChance } }
}

const searching = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const { audit = "standard", deadlock = false, fingerprints } = options
  const twin = new Twin(protocol, audit)
  twin.lookups.isStrict = true
  const checks = new Checks(protocol, twin, deadlock)
  if (fingerprints && checks.leadsTo.length > 0) {
    throw new ProtocolError("leadsTo needs the whole graph, which fingerprints do not keep: remove one of the two")
  }
  const symmetry = protocol.symmetry === undefined ? undefined : new Symmetry(checks, protocol.symmetry, audit)
  const search = new Search(checks, options, symmetry)
  const found = await run(search, watch, options)
  const isWhole = search.isComplete && !search.isCutOff && found.behaviour === undefined
  const finding = { ...found, notes: [...symmetry?.notes(isWhole) ?? [], ...found.notes ?? []] }
  const classes = new HashIndex()
  const isFirstOfClass = (state: State<S>): boolean =>
    symmetry === undefined || classes.size === classes.numberOf(symmetry.of(state))
  try {
    return await audited(twin, finding, watch, (state) => isFirstOfClass(state) && checks.isWithin(state))
  } catch (error) {
    // Fairness and symmetry are defined on values.
    if (!(error instanceof DependsOnPath) || symmetry !== undefined || checks.leadsTo.length > 0) throw error
    const again = new Twin(protocol)
    const identity = byShape(again, twin.sample.stepCount, error)
    const split = await run(new Search(new Checks(protocol, again, deadlock), options, identity), watch, options)
    const note = `equal states are counted apart where Node can distinguish them, because ${error.message}`
    return audited(again, withNotes(split, [note]), watch)
  }
}

const walking = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  options: ExploreOptions
): Promise<Finding> => {
  const { maxDepth, seed } = methodOf(options)
  const checks = new Checks(protocol, new Twin(protocol), options.deadlock ?? false)
  const finding = await takeWalks(checks, watch, { walks: options.walks!, seed: seed!, maxDepth: maxDepth! })
  return audited(checks.twin, finding, watch)
}

/**
 * Except on a walk, a violated invariant or step property comes with a shortest behaviour. Bad input rejects with a
 * ProtocolError.
 */
export const explore = async <S extends object>(
  protocol: Protocol<S>,
  options: ExploreOptions = {}
): Promise<Finding> => {
  const ignored = checkOptions("explore", options)
  const { audit, fingerprints, seed, walks } = options
  if (fingerprints && walks !== undefined) {
    throw new ProtocolError("walks keep no states, so fingerprints do not apply: choose one of the two")
  }
  if (audit !== undefined && walks !== undefined) throw new ProtocolError("audit applies to a search, and not to walks")
  if (seed !== undefined && walks === undefined) throw new ProtocolError("seed applies only to walks")
  const search = walks === undefined ? searching : walking
  const { notes: own = [], ...finding } = await search(protocol, new Watch(options), options)
  const method: Method = finding.method ?? methodOf(options)
  const detail = finding.limit === "memoryMb"
    ? { detail: [...finding.detail ?? [], waysOn(options, Object.keys(protocol.leadsTo ?? {}).length === 0)] }
    : {}
  return withNotes<Finding>({ ...finding, ...detail, method, firstIndex: 0 }, [...ignored, ...own])
}
