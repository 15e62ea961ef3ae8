/**
 * `just mutate`: mutation testing of the served code. See docs/internals/changing-a-rule.md.
 *
 * 1. The instrumenter of StrykerJS generates the mutants: it forces conditions, moves boundaries, swaps operators,
 *    empties blocks and removes calls. Mutants of string and object literals are left out, because they mostly reword a
 *    message or fail the type check. The instrumented sources go into a temporary copy of the project.
 * 2. A mutant's id is a hash of its file, its function, the original text and the replacement. The sample of an area is
 *    the mutants with the lowest hash of seed and id. An unrelated edit changes no id, and changes the sample only
 *    where a new mutant displaces an old one.
 * 3. A baseline runs each test file of the area without a mutant, and must pass. It records which mutants each test
 *    reaches, also in the servers that a test starts, and how much CPU time the test takes.
 * 4. Each mutant gets the tests that reach it, cheapest first, until one fails or the budget (`--budget`, 60 CPU
 *    seconds) is spent. One test process runs at a time, under `nice`.
 * 5. Results are cached in `.cache/mutation` under a hash of the test file and of the modules that it imports. Repeat
 *    an interrupted command to resume it.
 *
 * Stryker's own runner is not used: it draws no sample, and does not measure coverage in the servers that tests start.
 * Project.ts lists the areas, such as `salvage` and `routing`, with the sources and the tests of each.
 */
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

Verdicts:
  killed    A test fails with the mutant and passes without it. A test with real processes must fail twice.
  harmless  No test fails, and check/zoo/mutation/harmless.txt gives the reason. A line of that file is
            reported as outdated when its mutant is killed or no longer exists.
  survived  No test fails.
  timeout   No test fails, and one exceeds four times its baseline plus 6 s of CPU time or 30 s of real time.
  flaky     A test fails, but the failure could not be confirmed.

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
