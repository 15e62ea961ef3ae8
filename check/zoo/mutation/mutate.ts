/** `just mutate`: mutation testing of the served code. See docs/internals/mutation-testing.md. */
import { parseArgs } from "node:util"
import { NothingSelected, runCampaign } from "./Campaign.ts"
import { lockstepProject } from "./Project.ts"
import { exitCodeOf, summaryText } from "./summary.ts"
import { BaselineFailed } from "./Tester.ts"

const help = `Usage: just mutate [FLAGS]

Injects a seeded sample of mutants into the served code, one at a time, and runs the tests that reach each.
Results are cached in .cache/mutation, so a repeated command resumes.

  --seed N          Seed of the sample (default: 1)
  --per-area N      Mutants in each area of check/zoo/mutation/Project.ts (default: 17)
  --only FILTER     Only the sampled mutants of an area or of a glob of files, or the mutant with an id; repeatable
  --without GLOB    Do not run these test files; repeatable
  --budget SECONDS  Maximum CPU time of the tests for one mutant (default: 60)
  --json            Print the report as one JSON document

Exit codes: 0 all killed or harmless, 1 a mutant survived, 2 bad usage,
3 undecided (a timeout, a flaky test or a failed baseline), 130 interrupted.`

class BadUsage extends Error {}

const readFlags = () => {
  try {
    return parseArgs({
      options: {
        seed: { type: "string", default: "1" },
        "per-area": { type: "string", default: "17" },
        only: { type: "string", multiple: true, default: [] },
        without: { type: "string", multiple: true, default: [] },
        budget: { type: "string", default: "60" },
        json: { type: "boolean", default: false },
        help: { type: "boolean", default: false }
      }
    }).values
  } catch (error) {
    throw new BadUsage((error as Error).message)
  }
}

const main = async (): Promise<number> => {
  const flags = readFlags()
  if (flags.help) {
    console.log(help)
    return 0
  }
  const whole = (name: "seed" | "per-area" | "budget"): number => {
    if (!/^\d{1,15}$/.test(flags[name])) throw new BadUsage(`--${name} ${flags[name]}: expected a whole number`)
    return Number(flags[name])
  }
  const interrupt = new AbortController()
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => interrupt.abort())
  const report = await runCampaign(lockstepProject(), {
    seed: whole("seed"),
    perArea: whole("per-area"),
    only: flags.only,
    without: flags.without,
    budgetMs: 1000 * whole("budget"),
    cpuGraceMs: 6_000,
    wallGraceMs: 30_000,
    signal: interrupt.signal,
    onProgress: (line) => console.error(line)
  })
  console.log(flags.json ? JSON.stringify(report) : summaryText(report))
  return exitCodeOf(report)
}

try {
  process.exitCode = await main()
} catch (error) {
  const isUsage = error instanceof BadUsage || error instanceof NothingSelected
  const isExpected = isUsage || error instanceof BaselineFailed
  console.error(isExpected ? error.message : error)
  process.exitCode = isUsage ? 2 : isExpected ? 3 : 70
}
