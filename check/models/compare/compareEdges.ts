/** Obtains the specification's states and edges from TLC, and compares a model's explored graph with them. */
import * as Effect from "effect/Effect"
import { fileURLToPath } from "node:url"
import type { Exploration } from "../../tools/explorer/Explore.ts"
import type { Comparison } from "../../tools/protocol/equal/index.ts"
import type { Counts } from "../../tools/protocol/finding/index.ts"
import { tla, ToolMissing } from "../../tools/protocol/spec/index.ts"
import { listedSpec } from "../../tools/protocol/spec/listedSpec.ts"
import { ProtocolError } from "../../tools/protocol/values/index.ts"
import { parseVariables } from "../../tools/tlc/Counterexample.ts"
import { readDump } from "../../tools/tlc/readDump.ts"
import { runTlc, TlcCrashed } from "../../tools/tlc/Tlc.ts"
import type { TlcResult, TlcRun } from "../../tools/tlc/Tlc.ts"
import { compareGraphs, differenceOf } from "./compareGraphs.ts"
import type { Difference } from "./compareGraphs.ts"
import type { AnyLayer } from "./Layer.ts"
import { specDirectory } from "../table/load.ts"
import { withoutView } from "../table/Module.ts"
import { hasOwnJar, projectJar, writeModule } from "./TlcModel.ts"

export interface EdgeComparison {
  /** Absent if TLC's own search must still supply the counts, a counterexample or an error. */
  readonly tlc?: TlcResult
  readonly differences?: ReadonlyArray<Difference>
  /** Why the comparison did not hold, if the reason is not a difference. */
  readonly failure?: string
}

type Explored = Exploration<unknown, unknown, unknown>

const progressEveryMs = 3_000

const faultOf = (found: Comparison): EdgeComparison =>
  found.verdict === "violated" && found.property === undefined
    ? { differences: [differenceOf(found)] }
    : { failure: found.title }

/** Asks TLC's evaluator for the steps from each state, and reports the pass as a run of TLC. */
const byEvaluator = Effect.fnUntraced(function*(layer: AnyLayer, explored: Explored, run: TlcRun) {
  const { brief, dir, jar, library, module, onProgress, stop = Effect.never } = run
  const began = performance.now()
  let counts: Counts = {}
  const progress = () => {
    const { depth = 0, generated = 0, states: distinct = 0 } = counts
    return { depth, distinct, generated, queue: explored.graph.size - distinct }
  }
  const report = (outcome: "ok" | "stopped"): EdgeComparison => {
    const { depth, distinct, generated } = progress()
    const seconds = (performance.now() - began) / 1000
    return { tlc: { outcome, distinct, generated, depth, printed: [], coverage: [], seconds } }
  }
  if (onProgress !== undefined) {
    const tick = Effect.delay(Effect.suspend(() => onProgress(progress())), progressEveryMs)
    yield* Effect.forkScoped(Effect.forever(tick))
  }

  const java = brief ? [] : ["-XX:TieredStopAtLevel=4"]
  const spec = yield* Effect.acquireRelease(
    Effect.sync(() => tla(`${dir}/${module}.tla`, { jar, java, library: [library!], resident: brief })),
    (spec) => Effect.promise(() => spec.close())
  )
  const compare = async (signal: AbortSignal): Promise<EdgeComparison> => {
    try {
      const found = await compareGraphs(spec, explored, layer, { signal, onProgress: (now) => void (counts = now) })
      counts = found.counts
      if (found.verdict !== "holds") return faultOf(found)
      // The properties that need whole behaviours are left to TLC's own search.
      return (await spec.describe()).unchecked.length === 0 ? report("ok") : {}
    } catch (error) {
      if (error instanceof ToolMissing || error instanceof ProtocolError) return { failure: error.message }
      throw error
    }
  }
  return yield* Effect.raceFirst(Effect.promise(compare), Effect.map(stop, () => report("stopped")))
})

/** Lets TLC search and write its graph. Unlike the evaluator, this needs none of the default jar's internals. */
const byDump = Effect.fnUntraced(function*(layer: AnyLayer, explored: Explored, run: TlcRun) {
  const file = `${run.dir}/graph.dot`
  const tlc = yield* runTlc({ ...run, workers: 1, options: ["-dump", "dot,actionlabels", file] })
  if (tlc.outcome !== "ok") return { tlc } as EdgeComparison
  const found = yield* Effect.tryPromise({
    try: async (signal) => {
      const dump = await readDump(file)
      const worldOf: AnyLayer["worldOf"] = ({ index }) => layer.worldOf(parseVariables(dump.states[index as number]!))
      return compareGraphs(listedSpec(run.module, dump), explored, { ...layer, worldOf }, { signal })
    },
    catch: (error) => new TlcCrashed({ message: `the dump of the state graph: ${(error as Error).message}` })
  })
  return { tlc, ...found.verdict === "holds" ? {} : faultOf(found) }
})

/** The explorer's search must be complete. Fails as `findJar` and `runTlc` do. */
export const compareEdges = Effect.fnUntraced(function*(
  layer: AnyLayer,
  explored: Explored,
  options: Pick<TlcRun, "brief" | "library" | "onProgress" | "stop">
) {
  const files = yield* writeModule(withoutView(layer.module))
  const run = { library: fileURLToPath(specDirectory), ...options, ...files, jar: yield* projectJar }
  return (yield* hasOwnJar) ? yield* byDump(layer, explored, run) : yield* byEvaluator(layer, explored, run)
}, Effect.scoped)
