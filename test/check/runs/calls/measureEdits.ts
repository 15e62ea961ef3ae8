/**
 * Counts the random edits of the rules that the calls or the graphs of plain `check` notice, and lists the others.
 * docs/check/random-calls.md has the method. Usage: node measureEdits.ts SEED [--no-graphs]
 */
import * as fc from "fast-check"
import { createHash } from "node:crypto"
import { registerHooks } from "node:module"
import type { ModelSpec } from "../../../../check/models/table/Table.ts"
import type { Caller } from "../../../../check/runs/calls/Rules.ts"
import { edits, withSwitches } from "./edits.ts"
import type { Edit } from "./edits.ts"

const [seed, flag] = process.argv.slice(2)
if (seed === undefined) throw new Error("usage: node measureEdits.ts SEED [--no-graphs]")
const rank = ({ id }: Edit): string => createHash("sha256").update(`${seed} ${id}`).digest("hex")
const sample = edits.toSorted((a, b) => rank(a) < rank(b) ? -1 : 1).slice(0, 200)
const unnoticed = new Set(sample.map(({ id }) => id))

let active: ReadonlyArray<number> = []
const reached = new Set<number>()
/** How often the active edits may still apply. It ends a loop that an edit has made endless. */
let usesLeft = Infinity

const isEdited = (id: number): boolean => {
  reached.add(id)
  if (!active.includes(id)) return false
  if (--usesLeft < 0) throw new Error("the rule does not return")
  return true
}
Object.assign(globalThis, { isEdited })

const files = new Map(sample.map(({ file }) => [new URL(`../../../../${file}`, import.meta.url).href, file]))
registerHooks({
  load: (url, context, next) =>
    files.has(url)
      ? { format: "module", source: withSwitches(files.get(url)!, sample), shortCircuit: true }
      : next(url, context)
})

// The rules must be imported after the hook is registered.
const { digestOf } = await import("../../../../check/models/compare/GraphDigest.ts")
const { layerOf } = await import("../../../../check/models/compare/Layer.ts")
const { equal } = await import("../../../../check/models/proof/concrete/index.ts")
const { loadModels } = await import("../../../../check/models/table/load.ts")
const { defaultRuns } = await import("../../../../check/runs/calls/compareCalls.ts")
const { plans, runPlan } = await import("../../../../check/runs/calls/Plan.ts")
const { explore } = await import("../../../../check/tools/explorer/Explore.ts")

/** Repeats a call with each edit that it reaches. The unedited result stands for the operator's, which `check` compares. */
const tryEdits: Caller = ({ run, value }) => {
  reached.clear()
  const result = run()
  for (const id of reached.intersection(unnoticed)) {
    const expected = value(result)
    try {
      active = [id]
      usesLeft = 100_000
      const edited = run()
      active = []
      if (!equal(value(edited), expected)) unnoticed.delete(id)
    } catch {
      active = []
      unnoticed.delete(id)
    }
  }
  return result
}

const hasPinnedGraph = async (spec: ModelSpec, ids: ReadonlyArray<number>): Promise<boolean> => {
  const { distinct, generated, graph: digest } = spec.pinned!
  // TLC gets the first state as text, so an edit must not change that state.
  const model = { ...layerOf(spec).model, isKnownPure: true, properties: [], mustReach: [] }
  const tooLarge = new AbortController()
  active = ids
  usesLeft = Infinity
  try {
    const { graph, result } = await explore(model, {
      signal: tooLarge.signal,
      progressInterval: 0,
      onProgress: ({ states }) => states > distinct && tooLarge.abort()
    })
    return result.complete && result.generated === generated && digestOf(graph) === digest
  } catch {
    return false
  } finally {
    active = []
  }
}

/** Applies the edits together, and bisects them if the graph changes. */
const tryGraph = async (spec: ModelSpec, ids: ReadonlyArray<number>): Promise<void> => {
  if (ids.length === 0 || await hasPinnedGraph(spec, ids)) return
  if (ids.length > 1) {
    await tryGraph(spec, ids.slice(0, ids.length >> 1))
    return tryGraph(spec, ids.slice(ids.length >> 1))
  }
  if (!await hasPinnedGraph(spec, [])) throw new Error(`${spec.name} differs from its pin without an edit`)
  console.log(`The graph of ${spec.name} notices ${edits[ids[0]!]!.text}`)
  unnoticed.delete(ids[0]!)
}

await fc.assert(fc.property(plans, (plan) => runPlan(plan, tryEdits)), {
  seed: 1,
  numRuns: defaultRuns,
  endOnFailure: true
})
console.log(`The calls notice ${sample.length - unnoticed.size} of ${sample.length} edits, drawn from ${edits.length}.`)
if (flag !== "--no-graphs") {
  const models = loadModels().filter(({ pinned, scope }) => scope === "check" && pinned?.graph !== undefined)
  console.log(`The other edits are tried on the pinned graphs of ${models.length} models.`)
  for (const spec of models.toSorted((a, b) => a.pinned!.generated - b.pinned!.generated))
    await tryGraph(spec, [...unnoticed])
}
console.log(`${unnoticed.size} edits are unnoticed:`)
for (const { id, text } of edits) if (unnoticed.has(id)) console.log(`  ${text}`)
