/** The lines of progress of the proof and of TLC. */
import { amount, grouped } from "../../tools/pages/text.ts"

/** The proof creates its obligations as it goes, so these totals are estimates. A slow test keeps them within a tenth. */
export const usualProofSteps: Readonly<Record<"code" | "both", number>> = { code: 1_500, both: 2_600 }

/** `step` is the number of the obligation that the solver has just been given. */
export const proofProgress = (of: "code" | "both", step: number): string =>
  `the proof: step ${grouped(step)} of about ${grouped(usualProofSteps[of])}`

/** TLC reports no state while it starts. */
export const tlcProgress = (subject: string, states: number): string =>
  `the model checker TLC on ${subject}${states === 0 ? "" : `: ${amount(states, "state")}`}`
