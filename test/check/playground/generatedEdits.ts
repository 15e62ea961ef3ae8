/**
 * `generatedEdits.ts SEED COUNT [ID…]` gives a sample of the edits that `just mutate` makes in Raft's rules to the playground's
 * search, which has neither the specification nor the proof. It prints a line for each edit. Run `just setup-mutate` first.
 */
import { once } from "node:events"
import { isMainThread, parentPort, Worker } from "node:worker_threads"
import { link } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { ruleFiles } from "../../../check/playground/ruleFiles.ts"
import { suiteFor } from "../../../check/playground/search/bugs.ts"
import { instrument, sample } from "../../../check/zoo/mutation/Mutants.ts"
import { playgroundData } from "../../support/Playground.ts"

/** An edit may loop for ever, or make a model endless. A whole search takes about a quarter of this time. */
const LIMIT_MS = 60_000

const data = await playgroundData()

const editedBy = ({ end, file, replacement, start }) => {
  // The editor takes a constant for a function only if it has no parentheses.
  const isWhole = /^([{;]|case |default:|\(\) =>)/.test(replacement)
  return data.texts[file].slice(0, start) + (isWhole ? replacement : `(${replacement})`)
    + data.texts[file].slice(end)
}

/** The page would go on, in the hope of a counterexample. */
const report = (explorations) => {
  const failed = explorations.find(({ status }) => ["unreached", "wrongly ignored"].includes(status))
  if (failed) throw Object.assign(new Error(`${failed.name}: ${failed.findings.join(" ")}`), { verdict: "failed" })
}

/** The rules have no probes, which would double the time and find no counterexample. */
const searched = async (mutant) => {
  try {
    const { plainCode, texts } = compileRules(data, { edits: { [mutant.file]: editedBy(mutant) } })
    return await link(plainCode).runSearch({ from: suiteFor(data, texts) }, report)
  } catch (error) {
    return { verdict: error.verdict ?? "error", summary: error.message }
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
    const reply = once(worker, "message", { signal: AbortSignal.timeout(LIMIT_MS) })
    const [{ summary, verdict }] = await reply.catch((error) => {
      void worker.terminate()
      worker = undefined
      return [{ verdict: "undecided", summary: error.message }]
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
