/** The proof of Raft's safety without bounds. */
import * as Effect from "effect/Effect"
import { checkProof } from "../../models/proof/checkProof.ts"
import { SolverMissing } from "../../models/proof/logic/Solver.ts"
import { inputsDigest, loadPin } from "../../models/proof/pin.ts"
import type { ProofPin } from "../../models/proof/pin.ts"
import { obstaclesOf, reportText } from "../../models/proof/Report.ts"
import { withInstallLine } from "../../models/proof/SolverThread.ts"
import { amount } from "../../tools/pages/text.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"
import type { Outcome } from "./Row.ts"

const found = (obligations: number): string =>
  `${amount(obligations, "obligation")}, from the specification and the code`

/** Plain `check` accepts a pin of today's inputs. In all other cases the whole proof runs. */
export const proofRow = (options: SuiteOptions, pin: ProofPin | undefined = loadPin(), run = checkProof) =>
  row(
    "proof",
    "safety without bounds",
    Effect.gen(function*() {
      const { onProgress, onProofPinned, signal } = options
      const inputs = inputsDigest()
      if (pin?.inputs === inputs && scaled(options, true, false, false)) {
        return { status: "pinned", found: found(pin.obligations) } satisfies Outcome
      }
      const report = yield* Effect.promise(() =>
        run({ workers: 1, signal, onProgress: (line) => onProgress(`proof: ${line}`) }).catch((error: unknown) => {
          if (error instanceof SolverMissing) return error
          throw error
        })
      )
      if (report instanceof SolverMissing) {
        return { status: "undecided", found: withInstallLine(report) } satisfies Outcome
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
      const obligations = report.obligations.length
      const isNew = pin?.inputs !== inputs && inputs === inputsDigest()
      if (onProofPinned !== undefined && isNew) yield* onProofPinned({ inputs, obligations })
      return { status: "ran", found: found(obligations) } satisfies Outcome
    })
  )
