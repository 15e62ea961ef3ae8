/** A run of mutation testing: instruments the sources, draws the sample, and judges each mutant of it. */
import { join, matchesGlob } from "node:path"
import { Cache } from "./Cache.ts"
import { excludedMutations, instrument, Instrumented, sample } from "./Mutants.ts"
import type { Mutant } from "./Mutants.ts"
import { digest, filesOf } from "./Project.ts"
import type { Area, Project } from "./Project.ts"
import { Sandbox } from "./Sandbox.ts"
import { Tester } from "./Tester.ts"
import type { Limits, Verdict } from "./Tester.ts"

export interface Options extends Limits {
  readonly seed: number
  /** The size of each area's sample. */
  readonly perArea: number
  /** Areas and globs of source files that narrow the sample, and ids of mutants, sampled or not. Empty: no filter. */
  readonly only: ReadonlyArray<string>
  /** Globs of test files that are not run. */
  readonly without: ReadonlyArray<string>
  readonly signal: AbortSignal
  readonly onProgress: (line: string) => void
}

export interface Result extends Mutant {
  readonly area: string
  readonly verdict: Verdict | { readonly type: "harmless"; readonly reason: string }
}

export interface Report {
  readonly seed: number
  /** The number of mutants in each area, sampled or not. */
  readonly generated: Readonly<Record<string, number>>
  readonly results: ReadonlyArray<Result>
  /** Ids in the list of harmless mutants that no mutant has any more, or whose mutant a test kills. */
  readonly outdated: ReadonlyArray<string>
  readonly interrupted: boolean
}

export class NothingSelected extends Error {}

export const resultLine = ({ file, id, line, original, replacement, verdict }: Result): string => {
  const short = (text: string): string => text.length > 100 ? `${text.slice(0, 99)}…` : text
  const detail = verdict.type === "harmless"
    ? verdict.reason
    : verdict.type === "survived"
    ? `${verdict.tests} tests passed, ${verdict.overBudget} over budget`
    : verdict.by
  return `${verdict.type} ${id} ${file}:${line} ${short(original)} → ${short(replacement)} (${detail})`
}

/** Replaces the sandbox's sources with instrumented ones, and returns the mutants of each area. */
const instrumentAll = async (
  areas: ReadonlyArray<Area>,
  sandbox: Sandbox,
  cache: Cache
): Promise<ReadonlyMap<Area, ReadonlyArray<Mutant>>> => {
  const done = new Set<string>()
  const byArea = new Map<Area, Array<Mutant>>(areas.map((area) => [area, []]))
  for (const [area, mutants] of byArea) {
    for (const file of filesOf(sandbox.root, area.sources).filter((file) => !done.has(file))) {
      done.add(file)
      const source = sandbox.read(file)
      const key = digest(file, source, ...excludedMutations)
      const instrumented = cache.get(key, Instrumented) ?? cache.set(key, await instrument(file, source))
      sandbox.write(file, instrumented.text)
      mutants.push(...instrumented.mutants)
    }
  }
  return byArea
}

const select = (area: Area, mutants: ReadonlyArray<Mutant>, options: Options): ReadonlyArray<Mutant> => {
  const { only, perArea, seed } = options
  const isWanted = ({ file }: Mutant): boolean =>
    only.length === 0 || only.some((filter) => filter === area.name || matchesGlob(file, filter))
  const sampled = sample(mutants, seed, perArea).filter(isWanted)
  return [...new Set([...sampled, ...mutants.filter(({ id }) => only.includes(id))])]
}

/** Throws `NothingSelected` or `BaselineFailed`. An interrupted run returns the results that it has. */
export const runCampaign = async (project: Project, options: Options): Promise<Report> => {
  const { onProgress, seed, signal, without } = options
  const cache = new Cache(join(project.root, ".cache/mutation"))
  const sandbox = new Sandbox(project.root)
  try {
    onProgress("instrumenting the sources")
    const byArea = await instrumentAll(project.areas, sandbox, cache)
    const chosen = [...byArea].flatMap(([area, all]) => select(area, all, options).map((mutant) => ({ area, mutant })))
    if (chosen.length === 0) throw new NothingSelected("no mutant is selected")
    const tester = new Tester({ ...options, sandbox, cache, skippedTests: project.skippedTests })
    const results: Array<Result> = []
    try {
      for (const { area, mutant } of chosen) {
        const tests = filesOf(sandbox.root, area.tests).filter((file) => !without.some((g) => matchesGlob(file, g)))
        const judged = await tester.judge(mutant.id, tests)
        const reason = judged.type === "survived" ? project.harmless.get(mutant.id) : undefined
        const verdict = reason === undefined ? judged : { type: "harmless", reason } as const
        results.push({ ...mutant, area: area.name, verdict })
        onProgress(`${results.length}/${chosen.length} ${resultLine(results.at(-1)!)}`)
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
    const alive = new Set([...byArea.values()].flat().map(({ id }) => id))
    for (const { id, verdict } of results) if (verdict.type === "killed") alive.delete(id)
    return {
      seed,
      generated: Object.fromEntries([...byArea].map(([{ name }, mutants]) => [name, mutants.length])),
      results,
      outdated: [...project.harmless.keys()].filter((id) => !alive.has(id)),
      interrupted: signal.aborted
    }
  } finally {
    sandbox.remove()
  }
}
