/**
 * Injects each bug of `systemMutants.ts`, `assumptionMutants.ts` and `replicaMutants.ts` into the served code, and
 * searches for it: `node test/check/zoo/simulation/findMutants.ts [NAME ...]`. The exit code is 1 unless all are
 * found.
 */
import type { RuntimeFuzzResult } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import type { SystemFuzzOptions } from "../../../../check/runs/simulation/system/Fuzz.ts"
import { assumptionMistakes } from "./assumptionMutants.ts"
import { replicaMistakes } from "./replicaMutants.ts"
import { runMutated } from "./runMutated.ts"
import { mistakes } from "./systemMutants.ts"
import type { Mistake } from "./systemMutants.ts"

/** Any change to the server shifts the schedules, and a rare bug may then need about 40 runs. */
const mostRuns = 60

const allMistakes = { ...mistakes, ...assumptionMistakes, ...replicaMistakes }

interface Search {
  readonly runs: number
  readonly failure?:
    | Pick<NonNullable<RuntimeFuzzResult["failure"]>, "detail" | "isReproducible" | "property">
    | undefined
}

const systemOptionsOf = ({ epilogue, profile }: Mistake): Omit<SystemFuzzOptions, "runs" | "seed"> => ({
  profile,
  epilogue,
  servers: 3,
  shrink: false
})

/** The batch that must find the bug, up to its first failure. */
export const searchFor = (name: string): Search => {
  const mistake = allMistakes[name]!
  const batch = { runs: mostRuns, seed: 1 }
  const [script, options] = "profile" in mistake
    ? ["batch.ts", { ...batch, ...systemOptionsOf(mistake) }]
    : ["replicaBatch.ts", { ...batch, upgrades: mistake.upgrades }]
  return runMutated(name, mistake.edits, new URL(script, import.meta.url), options) as Search
}

const main = (names: ReadonlyArray<string>): number => {
  const unknown = names.find((name) => !Object.hasOwn(allMistakes, name))
  if (unknown !== undefined) {
    console.error(`no bug ${unknown}: there are ${Object.keys(allMistakes).join(", ")}`)
    return 2
  }
  const found = names.filter((name) => {
    const { failure, runs } = searchFor(name)
    const isFound = failure?.isReproducible === true && allMistakes[name]!.properties.includes(failure.property)
    const verdict = failure === undefined ? "nothing is violated" : `${failure.property}: ${failure.detail}`
    const excerpt = verdict.replaceAll("\n", " ").slice(0, 100)
    console.log(`${name.padEnd(16)} ${isFound ? "found in run" : "MISSED after"} ${runs}: ${excerpt}`)
    return isFound
  })
  console.log(`${found.length} of ${names.length} bugs found`)
  return found.length === names.length ? 0 : 1
}

if (process.argv[1] === import.meta.filename) {
  process.exitCode = main(process.argv.length > 2 ? process.argv.slice(2) : Object.keys(allMistakes))
}
