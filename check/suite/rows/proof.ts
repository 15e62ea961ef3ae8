/** The proof of the safety of Raft and of the sharded store, without bounds. */
import * as Effect from "effect/Effect"
import { checkProof } from "../../models/proof/checkProof.ts"
import { SolverMissing } from "../../models/proof/logic/Solver.ts"
import { loadPin, staleParts } from "../../models/proof/pin.ts"
import type { ProofPin } from "../../models/proof/pin.ts"
import { obstaclesOf, reportText } from "../../models/proof/Report.ts"
import { withInstallLine } from "../../models/proof/SolverThread.ts"
import { amount } from "../../tools/pages/text.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { proofProgress } from "./progressText.ts"
import { row } from "./Row.ts"
import type { Check, Outcome } from "./Row.ts"

/** The proof of the code alone, or of both the specification and the code. */
export const proofRow = (
  of: "code" | "both",
  options: SuiteOptions,
  solvers: number,
  pin: ProofPin | undefined = loadPin(),
  run = checkProof
): Check<never> =>
  row(
    "proof",
    of === "code" ? "safety of the code without bounds" : "safety without bounds",
    Effect.gen(function*() {
      const { onProgress, signal } = options
      const from = of === "code" ? [of] : undefined
      let step = 0
      const onQuery = (): void => onProgress(proofProgress(of, ++step))
      const report = yield* Effect.promise(() =>
        run({ from, workers: solvers, signal, onQuery }).catch(
          (error: unknown) => {
            if (error instanceof SolverMissing) return error
            throw error
          }
        )
      )
      if (report instanceof SolverMissing) {
        // Z3 is an optional dependency, so a user who has changed nothing gets no error.
        const maySkip = scaled(options, true, false, false) && staleParts(pin).length === 0
        return { status: maySkip ? "skipped" : "undecided", found: withInstallLine(report) } satisfies Outcome
      }
      if (report.interrupted) return { status: "stopped", found: "interrupted" } satisfies Outcome
      if (report.verdict !== "proved") {
        const status = report.verdict === "refuted" ? "failed" : "undecided"
        return {
          status,
          found: obstaclesOf(report)[0] ?? "no obligations",
          detail: reportText(report)
        } satisfies Outcome
      }
      const sources = of === "code" ? "the code" : "the specification and the code"
      const found = `${amount(report.obligations.length, "proof step")} about ${sources}`
      const shown = [...new Set(report.obligations.map(({ group }) => group))]
      return { status: "ran", found, shown } satisfies Outcome
    })
  )
