/** One model, explored by both and compared: what `lockstep equal` and `lockstep check` do. */
import * as Effect from "effect/Effect"
import { explore } from "../../tools/explorer/Explore.ts"
import { exploreInParallel } from "../../tools/explorer/Parallel.ts"
import type { Options, Result } from "../../tools/explorer/Result.ts"
import { TlcCrashed } from "../../tools/tlc/Tlc.ts"
import type { TlcResult, TlcRun } from "../../tools/tlc/Tlc.ts"
import { compareEdges } from "./compareEdges.ts"
import type { Difference } from "./compareGraphs.ts"
import { digestOf } from "./GraphDigest.ts"
import { layerModule, layerOf, modelOf } from "./Layer.ts"
import type { Module } from "../table/Module.ts"
import type { ModelSpec, Pinned } from "../table/Table.ts"
import { projectJar, tlcModel } from "./TlcModel.ts"
import { checksumOf, usualJar } from "../../tools/tlc/Jar.ts"
import { tlcInputsDigest } from "../table/TlcInputs.ts"

/** Of a model of any layer; its worlds are read by that layer. */
export type ModelResult = Result<unknown, unknown, unknown>

/** The model's worlds and graph, in this thread. */
export const exploreModel = (spec: ModelSpec, options: Options = {}) =>
  Effect.promise((signal) => explore(modelOf(spec), { signal, ...options }))

/** The same result by several threads; without the graph. */
export const exploreModelInParallel = (spec: ModelSpec, workers: number, options: Options = {}) =>
  Effect.promise((signal) =>
    exploreInParallel({ module: layerModule, export: "modelOf", args: spec }, workers, { signal, ...options })
  )

/** What the comparison with TLC, or with what is pinned, came to. */
export interface Comparison {
  readonly model: string
  readonly typescript: ModelResult
  readonly tlc: TlcResult | undefined
  /** States and edges were compared, and not only numbers. */
  readonly edges: boolean
  readonly differences: ReadonlyArray<Difference>
  /** What it was made for (`Pinned`). */
  readonly made: Required<Pick<Pinned, "graph" | "reads">>
}

type Numbers = Pick<Pinned, "distinct" | "generated" | "depth">

export const compareNumbers = (tlc: Numbers, typescript: Numbers): ReadonlyArray<Difference> =>
  (["distinct", "generated", "depth"] as const)
    .filter((what) => tlc[what] !== typescript[what])
    .map((what) => ({ what, tlc: String(tlc[what]), typescript: String(typescript[what]) }))

/** Steps generated, of a model on which TLC is done before Java's better compiler pays; more where it remembers results. */
const fewSteps = ({ view }: Module): number => view === undefined ? 50_000 : 150_000

/**
 * Both graphs of a model, and where they differ. Fails as `tlcModel` does. TLC's own search runs where only the counts
 * are compared, and after a comparison of edges that did not hold: its report has the counterexample or the error.
 */
export const compareModel = Effect.fnUntraced(function*(
  spec: ModelSpec,
  edges: boolean,
  options: Pick<TlcRun, "library" | "onProgress" | "stop"> = {}
) {
  const exploration = yield* exploreModel(spec)
  const { graph, result: typescript } = exploration
  const layer = layerOf(spec)
  const brief = typescript.generated <= fewSteps(layer.module)
  const found = edges && typescript.complete ? yield* compareEdges(layer, exploration, { ...options, brief }) : {}
  const tlc = found.tlc ?? (yield* tlcModel(spec, { ...options, workers: 1, brief }))
  // Of searches that did not end there is nothing to compare.
  const whole = typescript.complete && tlc.outcome === "ok"
  const differences = whole ? [...compareNumbers(tlc, typescript), ...found.differences ?? []] : []
  if (whole && found.failure !== undefined) return yield* new TlcCrashed({ message: found.failure })
  const made = { graph: digestOf(graph), reads: tlcInputsDigest(layer.module, yield* checksumOf(yield* projectJar)) }
  const comparison: Comparison = { model: spec.name, typescript, tlc, edges, differences, made }
  return comparison
})

/** What to pin for a comparison that held. */
export const pinnedFrom = ({ edges, made, tlc, typescript }: Comparison): Pinned => ({
  distinct: typescript.distinct,
  generated: typescript.generated,
  depth: typescript.depth,
  labels: typescript.labels,
  seconds: Math.round((tlc?.seconds ?? 0) * 10) / 10,
  edges,
  date: new Date().toISOString().slice(0, 10),
  ...made
})

/** The TypeScript graph against the numbers that TLC once gave. Pins are of the usual jar, whichever is at hand. */
export const comparePinned = Effect.fnUntraced(function*(spec: ModelSpec, pinned: Pinned) {
  const { graph, result: typescript } = yield* exploreModel(spec)
  const comparison: Comparison = {
    model: spec.name,
    typescript,
    tlc: undefined,
    edges: false,
    differences: differencesFromPinned(typescript, pinned),
    made: { graph: digestOf(graph), reads: tlcInputsDigest(layerOf(spec).module, usualJar) }
  }
  return comparison
})

/** Whether a pin was made for this specification, jar and graph: otherwise equal numbers say little. */
export const fits = ({ made }: Comparison, pinned: Pinned): boolean => made.graph === pinned.graph && made.reads === pinned.reads

/** Where an exploration is not what is pinned for the model. */
export const differencesFromPinned = (typescript: ModelResult, pinned: Pinned): ReadonlyArray<Difference> => {
  const differences = [...compareNumbers(pinned, typescript)]
  for (const label of new Set([...Object.keys(pinned.labels), ...Object.keys(typescript.labels)])) {
    const [tlc, ours] = [pinned.labels[label] ?? 0, typescript.labels[label] ?? 0]
    if (tlc !== ours) differences.push({ what: `edges ${label}`, tlc: String(tlc), typescript: String(ours) })
  }
  return differences
}

/** Whether everything held: the properties on both sides, the must-reach list, and the comparison. */
export const holds = ({ differences, tlc, typescript }: Comparison): boolean =>
  differences.length === 0 && typescript.complete && typescript.violations.length === 0
  && (tlc === undefined || tlc.outcome === "ok")
