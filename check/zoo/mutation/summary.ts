/** A report as text and as an exit code. */
import { resultLine } from "./Campaign.ts"
import type { Report, Result } from "./Campaign.ts"

const verdicts = ["killed", "timeout", "flaky", "harmless", "survived"] as const

/** Every mutant that needs attention, and a table of the areas. */
export const summaryText = ({ generated, interrupted, outdated, results, seed }: Report): string => {
  const row = (
    name: string,
    mutants: number,
    tried: ReadonlyArray<Result>
  ): ReadonlyArray<string | number> => [
    name,
    mutants,
    tried.length,
    ...verdicts.map((type) => tried.filter((r) => r.verdict.type === type).length)
  ]
  const table = [
    [`seed ${seed}`, "mutants", "tried", ...verdicts],
    ...Object.entries(generated).map(([name, mutants]) => row(name, mutants, results.filter((r) => r.area === name))),
    row("total", Object.values(generated).reduce((sum, mutants) => sum + mutants, 0), results)
  ]
  return [
    ...results.filter(({ verdict }) => verdict.type !== "killed" && verdict.type !== "harmless").map(resultLine),
    ...outdated.map((id) => `outdated ${id}: listed as harmless, but the mutant is killed or no longer exists`),
    ...table.map(([name, ...cells]) => String(name).padEnd(10) + cells.map((n) => String(n).padStart(10)).join("")),
    ...(interrupted ? ["interrupted: the same command resumes the run"] : [])
  ].join("\n")
}

/** 0: every mutant is killed or harmless; 1: a mutant survived; 3: a mutant is undecided; 130: interrupted. */
export const exitCodeOf = ({ interrupted, results }: Report): number => {
  const has = (type: Result["verdict"]["type"]): boolean => results.some(({ verdict }) => verdict.type === type)
  return interrupted ? 130 : has("survived") ? 1 : has("timeout") || has("flaky") ? 3 : 0
}
