/**
 * `generatedEdits.ts SEED COUNT [ID…]` gives a sample of the edits that `just mutate` makes in Raft's rules to the playground's
 * search, which has neither the specification nor the proof. It prints a line for each edit. Run `just setup-mutate` first.
 */
import { once } from "node:events"
import { isMainThread, parentPort, Worker } from "node:worker_threads"
import { link, tracer } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { ruleFiles } from "../../../check/playground/ruleFiles.ts"
import { suiteFor } from "../../../check/playground/search/bugs.ts"
import { instrument, sample } from "../../../check/zoo/mutation/Mutants.ts"
import { playgroundData } from "../../support/Playground.ts"

/** An edit may loop for ever. The page then stops it too, because the search reports no progress. */
const SILENCE_MS = 30_000

const data = await playgroundData()

const editedBy = ({ end, file, replacement, start }) => {
  const isStatement = /^([{;]|case |default:)/.test(replacement)
  return data.texts[file].slice(0, start) + (isStatement ? replacement : `(${replacement})`)
    + data.texts[file].slice(end)
}

const searched = async (mutant) => {
  try {
    const { changes, probedCode, texts } = compileRules(data, { edits: { [mutant.file]: editedBy(mutant) } })
    const probes = tracer()
    const request = { from: suiteFor(data, texts), changes }
    return await link(probedCode, probes).runSearch(request, () => parentPort.postMessage(null), probes)
  } catch (error) {
    return { verdict: "error", summary: error.message }
  }
}

const outcomeIn = async (worker) => {
  for (;;) {
    const [outcome] = await once(worker, "message", { signal: AbortSignal.timeout(SILENCE_MS) })
    if (outcome !== null) return outcome
  }
}

if (isMainThread) {
  const [seed, count, ...ids] = process.argv.slice(2)
  const files = ruleFiles.filter((file) => file.startsWith("src/raft/"))
  const all = await Promise.all(files.map(async (file) => (await instrument(file, data.texts[file])).mutants))
  const chosen = sample(all.flat(), Number(seed), Number(count)).filter(({ id }) =>
    ids.length === 0 || ids.includes(id)
  )
  const verdicts = []
  let worker
  for (const mutant of chosen) {
    worker ??= new Worker(import.meta.filename)
    worker.postMessage(mutant)
    const began = performance.now()
    const { summary, verdict } = await outcomeIn(worker).catch(async (error) => {
      await worker.terminate()
      worker = undefined
      return { verdict: "stopped", summary: error.message }
    })
    const { file, id, line, original, replacement } = mutant
    const seconds = Math.round((performance.now() - began) / 1000)
    console.log([verdict, id, `${seconds} s`, `${file}:${line}`, original, replacement, summary].join("\t"))
    verdicts.push(verdict)
  }
  await worker?.terminate()
  const counts = [...Map.groupBy(verdicts, String)].map(([verdict, { length }]) => `${length} ${verdict}`)
  console.log(`${chosen.length} of ${all.flat().length} edits: ${counts.join(", ")}`)
} else {
  parentPort.on("message", async (mutant) => {
    const { summary, verdict } = await searched(mutant)
    parentPort.postMessage({ summary, verdict })
  })
}
