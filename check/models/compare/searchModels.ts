/** Searches many models for one counterexample: small models first, and a small budget before the full one. */
import { explore, nextTask } from "../../tools/explorer/Explore.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { brokenOpening } from "../families/brokenOpening.ts"
import { figure3Invariants } from "../table/invariantTexts.ts"
import { knownStates } from "../table/load.ts"
import type { ModelSpec } from "../table/Table.ts"
import type { ModelResult } from "./checkModel.ts"
import { modelOf } from "./Layer.ts"

type AnyModel = Model<unknown, unknown, unknown>

/**
 * The properties that clients rely on. Their models also have helper invariants, which often fail some steps earlier.
 * In a model with none of these, the first violation is final.
 */
const guarantees: ReadonlyArray<string> = [
  ...figure3Invariants,
  "RefinesKV",
  "ReadsAreFresh",
  "LeasesAreFresh",
  "VouchedReadsAreFresh",
  "ServedReadsAreFresh",
  "LooksAreFresh"
]

/** The bytes of the explorer's tables in the first pass, which a model fills in about a second. */
export const smallBudget: number = 4 * 2 ** 20

/** Raft's models cache the steps of each server, so a state of another layer takes about so many times as long. */
const slowerThanRaft = 20

/** The greatest cost of a model that is searched again for a violated guarantee. */
const smallCost = 30_000

/** The greatest cost of the smallest models, which together take a second or two. */
const smallestCost = 2_500

const costOf = (spec: ModelSpec): number =>
  (knownStates(spec) ?? Number.MAX_SAFE_INTEGER) * (spec.layer === "raft" ? 1 : slowerThanRaft)

export const withProperties = (model: AnyModel, names: ReadonlyArray<string>): AnyModel => ({
  ...model,
  properties: model.properties.filter(({ name }) => names.includes(name))
})

/** The pass `guarantees` follows the violation of a helper invariant. */
export type Pass = "small" | "full" | "guarantees"

export interface Progress {
  readonly pass: Pass
  /** From 1 to `models`. */
  readonly position: number
  readonly models: number
  readonly spec: ModelSpec
  readonly states: number
  /** In the pass `guarantees`: the finding that it follows. */
  readonly found?: Counterexample
}

export interface SearchOptions {
  readonly signal: AbortSignal
  /** The bytes of resident memory that the process may take. */
  readonly processMemory: number
  /** The models of these layers are searched first. */
  readonly firstLayers?: ReadonlyArray<string>
  /** Awaited before the first model that is not among the smallest, unless there is a counterexample by then. */
  readonly afterSmallest?: () => Promise<void>
  /** Called before each model of a pass, and about once a second. */
  readonly onProgress: (at: Progress) => void
}

/** One model's exploration, or the reason why the rules cannot reach its initial state. */
export type Visit =
  | { readonly spec: ModelSpec; readonly result: ModelResult; readonly brokenOpening?: undefined }
  | { readonly spec: ModelSpec; readonly result?: undefined; readonly brokenOpening: string }

export interface Counterexample {
  readonly spec: ModelSpec
  readonly violation: Extract<ModelResult["violations"][number], { trace: unknown }>
  /** Whether the search ignored the helper invariants, which may fail earlier in this model. */
  readonly ignoresHelpers: boolean
}

export interface Search {
  readonly counterexample: Counterexample | undefined
  /** The latest visit of each model with all its properties, in the order of the search. */
  readonly visits: ReadonlyArray<Visit>
}

/** The explorer's model, or the reason why its opening fails. An edited rule may refuse a step of it, or throw. */
const opened = (spec: ModelSpec): AnyModel | string => {
  try {
    return modelOf(spec)
  } catch {
    try {
      return brokenOpening(spec, modelOf)!.reason
    } catch (error) {
      return `its opening script throws ${String(error)}`
    }
  }
}

/** Explores each model in turn, until the signal is aborted. */
async function* visitsOf(specs: ReadonlyArray<ModelSpec>, pass: Pass, options: SearchOptions): AsyncGenerator<Visit> {
  const { processMemory, signal } = options
  const memory = pass === "full" ? Infinity : smallBudget
  const firstLarger = pass === "small" ? specs.find((spec) => costOf(spec) > smallestCost) : undefined
  for (const [n, spec] of specs.entries()) {
    if (spec === firstLarger) await options.afterSmallest?.()
    // A small model ends before the explorer lets a timer or a signal handler run.
    await nextTask()
    if (signal.aborted) return
    const onProgress = ({ states }: { states: number }): void =>
      options.onProgress({ pass, position: n + 1, models: specs.length, spec, states })
    onProgress({ states: 0 })
    const whole = opened(spec)
    if (typeof whole === "string") {
      yield { spec, brokenOpening: whole }
      continue
    }
    const model = pass === "guarantees" ? withProperties(whole, guarantees) : whole
    yield { spec, result: (await explore(model, { memory, onProgress, processMemory, signal })).result }
  }
}

const runsOf = ({ result }: Visit): ReadonlyArray<Counterexample["violation"]> =>
  result?.violations.filter((violation) => "trace" in violation) ?? []

const violatedGuarantee = (visit: Visit): Counterexample["violation"] | undefined =>
  runsOf(visit).find(({ kind, name }) => kind === "property" && guarantees.includes(name))

/** A violated guarantee in the visit's model or in a small one of its layer, or else the visit's first run. */
const preferred = async (
  visit: Visit,
  ordered: ReadonlyArray<ModelSpec>,
  options: SearchOptions
): Promise<Counterexample> => {
  const { spec } = visit
  const own = violatedGuarantee(visit)
  const found = { spec, violation: own ?? runsOf(visit)[0]!, ignoresHelpers: false }
  if (own === undefined && withProperties(modelOf(spec), guarantees).properties.length > 0) {
    const others = ordered.filter((other) => other !== spec && other.layer === spec.layer && costOf(other) <= smallCost)
    const onProgress = (at: Progress): void => options.onProgress({ ...at, found })
    for await (const next of visitsOf([spec, ...others], "guarantees", { ...options, onProgress })) {
      const violation = violatedGuarantee(next)
      if (violation !== undefined) return { spec: next.spec, violation, ignoresHelpers: true }
    }
  }
  return found
}

/** Stops at the first counterexample. A model of unknown size gets only the small budget. */
export const searchModels = async (specs: ReadonlyArray<ModelSpec>, options: SearchOptions): Promise<Search> => {
  const rankOf = ({ layer }: ModelSpec): number => options.firstLayers?.includes(layer) ? 0 : 1
  const ordered = specs.toSorted((a, b) => rankOf(a) - rankOf(b) || costOf(a) - costOf(b))
  const visits = new Map<ModelSpec, Visit>()
  const isUnfinished = (spec: ModelSpec): boolean =>
    knownStates(spec) !== undefined && visits.get(spec)?.result?.complete === false
  for (const pass of ["small", "full"] as const) {
    for await (const visit of visitsOf(pass === "small" ? ordered : ordered.filter(isUnfinished), pass, options)) {
      visits.set(visit.spec, visit)
      if (runsOf(visit).length === 0) continue
      return { counterexample: await preferred(visit, ordered, options), visits: [...visits.values()] }
    }
  }
  return { counterexample: undefined, visits: [...visits.values()] }
}
