/**
 * Injects each bug of `systemMutants.ts` into the served code, and searches for it:
 * `node check/zoo/simulation/findMutants.ts [NAME ...]`. The exit code is 1 unless all are found.
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { makeMutant } from "../../zoo/mutants/Workshop.ts"
import type { RuntimeFuzzResult } from "../../runs/simulation/replicas/Fuzz.ts"
import type { SystemFuzzOptions } from "../../runs/simulation/system/Fuzz.ts"
import { mistakes } from "./systemMutants.ts"

const mostRuns = 30

/** The batch of the bug's profile, up to its first failure. */
export const searchFor = (name: string): RuntimeFuzzResult => {
  const { edits, profile } = mistakes[name]!
  const options: SystemFuzzOptions = { profile, servers: 3, runs: mostRuns, seed: 1, shrink: false }
  const folder = mkdtempSync(join(tmpdir(), "lockstep-system-"))
  try {
    const env = { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(folder, name), name, edits) }
    const hooks = new URL("../../zoo/hooks.ts", import.meta.url).href
    const words = ["--import", hooks, join(import.meta.dirname, "batch.ts"), JSON.stringify(options)]
    return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8", env })) as RuntimeFuzzResult
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const main = (names: ReadonlyArray<string>): number => {
  const unknown = names.find((name) => !Object.hasOwn(mistakes, name))
  if (unknown !== undefined) {
    console.error(`no bug ${unknown}: there are ${Object.keys(mistakes).join(", ")}`)
    return 2
  }
  const found = names.filter((name) => {
    const { failure, runs } = searchFor(name)
    const isFound = failure?.isReproducible === true && mistakes[name]!.properties.includes(failure.property)
    const verdict = failure === undefined ? "nothing is violated" : `${failure.property}: ${failure.detail}`
    const excerpt = verdict.replaceAll("\n", " ").slice(0, 100)
    console.log(`${name.padEnd(16)} ${isFound ? "found in run" : "MISSED after"} ${runs}: ${excerpt}`)
    return isFound
  })
  console.log(`${found.length} of ${names.length} bugs found`)
  return found.length === names.length ? 0 : 1
}

if (process.argv[1] === import.meta.filename) {
  process.exitCode = main(process.argv.length > 2 ? process.argv.slice(2) : Object.keys(mistakes))
}
