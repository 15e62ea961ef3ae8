/** Random calls of the rules, compared with their TLA+ operators. */
import * as Effect from "effect/Effect"
import { compareCalls, defaultRuns } from "../../runs/calls/compareCalls.ts"
import type { ComparedCalls } from "../../runs/calls/compareCalls.ts"
import { grouped } from "../../tools/support/figures.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"
import type { Check, Outcome } from "./Row.ts"

export const callsOutcome = (result: ComparedCalls, options: Omit<SuiteOptions, "signal" | "onProgress">): Outcome => {
  const { calls, compared, finding, gaps, interrupted, runs, twins } = result
  if (finding !== undefined) {
    const command = `lockstep check random-calls --seed ${options.seed}${
      scaled(options, "", " --require-tlc", " --deep")
    }`
    return {
      status: finding.isUndecided ? "undecided" : "failed",
      found: `${finding.property} (seed ${options.seed})`,
      detail: `${finding.detail}\nTo repeat it: ${command}`
    }
  }
  const figures = `${grouped(calls)} calls in ${grouped(runs)} runs reach ${compared} of ${twins} operators`
  if (interrupted) return { status: "stopped", found: figures }
  if (gaps.length > 0) return { status: "failed", found: `${gaps[0]!} (seed ${options.seed})`, detail: gaps.join("\n") }
  return {
    status: "ran",
    found: `${figures}; the other ${twins - compared} are listed exceptions`,
    totals: { calls },
    shown: [
      `In ${grouped(calls)} random calls, the code and its TLA+ specification returned the same results, `
      + "apart from the intended differences that docs/check/random-calls.md lists."
    ]
  }
}

export const callsRow = (options: SuiteOptions): Check<never> => {
  const { seed, signal } = options
  const runs = defaultRuns * scaled(options, 1, 2, 50)
  const onProgress = (calls: number): void => options.onProgress(`random calls: ${grouped(calls)} compared`)
  const compare = async (): Promise<Outcome> =>
    callsOutcome(await compareCalls({ runs, seed, signal, onProgress }), options)
  return row("random calls", "rules and operators", Effect.promise(compare))
}
