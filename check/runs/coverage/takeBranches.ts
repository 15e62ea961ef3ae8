/**
 * A worker that explores the compared models on instrumented twins, and posts the branches that they take. It needs its
 * own thread, because a module can be instrumented only before its first import.
 */
import { globSync, readFileSync } from "node:fs"
import { registerHooks } from "node:module"
import { basename, join } from "node:path"
import { pathToFileURL } from "node:url"
import { parentPort } from "node:worker_threads"
import { recorderFor, recorderName } from "./branches.ts"
import { operatorsOfSteps, readModule } from "./operators.ts"
import { twinsOf } from "./twins.ts"
import type { TwinBranch } from "./twins.ts"

export interface MeasuredBranch extends TwinBranch {
  readonly isCompared: boolean
}

/** The name of the next model, or the result. */
export type Posted = string | ReadonlyArray<MeasuredBranch>

const post = (message: Posted): void => parentPort!.postMessage(message)

const root = join(import.meta.dirname, "../../..")
const read = (file: string): string => readFileSync(join(root, file), "utf8")
const texts = new Map(globSync("spec/*.tla", { cwd: root }).map((file) => [basename(file, ".tla"), read(file)]))
const modules = new Map([...texts].map(([name, text]) => [name, readModule(name, text)]))
const { branches, instrumented } = twinsOf(texts, read)

const taken = new Uint8Array(branches.length)
Object.assign(globalThis, { [recorderName]: recorderFor(taken) })
const sources = new Map([...instrumented].map(([file, source]) => [pathToFileURL(join(root, file)).href, source]))
registerHooks({
  load: (url, context, next) =>
    sources.has(url) ? { format: "module", source: sources.get(url)!, shortCircuit: true } : next(url, context)
})

const { explore } = await import("../../tools/explorer/Explore.ts")
const { layerOf } = await import("../../models/compare/Layer.ts")
const { loadModels } = await import("../../models/table/load.ts")

const open = new Set(branches.keys())
const compared = loadModels().filter(({ edges, scope }) => edges && scope === "check")
for (const spec of compared.toSorted((a, b) => (a.pinned?.generated ?? 0) - (b.pinned?.generated ?? 0))) {
  const { model, module } = layerOf(spec)
  const used = operatorsOfSteps(modules, module)
  const comparable = [...open].filter((n) => branches[n]!.operators.some((operator) => used.has(operator)))
  if (comparable.length === 0) continue
  post(spec.name)
  // TLC gets the first state as text, compares no property's value, and handles no pruned message. So only the steps count.
  taken.fill(0)
  await explore({ ...model, isKnownPure: true, trustsDead: true, properties: [], mustReach: [] })
  for (const n of comparable) if (taken[n] === 1) open.delete(n)
}
post(branches.map((branch, n) => ({ ...branch, isCompared: !open.has(n) })))
