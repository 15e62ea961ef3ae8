/** The proof that `lockstep explore` needs before it passes edited rules: a harmful edit can pass every model. */
import { checkProof } from "../../check/models/proof/checkProof.ts"
import { SolverMissing } from "../../check/models/proof/logic/Solver.ts"
import type { Part } from "../../check/models/proof/obligations/index.ts"
import { obstaclesOf } from "../../check/models/proof/Report.ts"
import { withInstallLine } from "../../check/models/proof/SolverThread.ts"
import { progress } from "./progress.ts"

export interface EditProof {
  readonly parts: ReadonlyArray<Part>
  readonly proved: boolean
  /** A line for each thing that prevents the proof, such as an obligation or a missing Z3. */
  readonly obstacles: ReadonlyArray<string>
}

const longestProgress = 99

/** Proves these parts of the code, and writes no pin. */
export const proveEdits = async (parts: ReadonlyArray<Part>, signal: AbortSignal): Promise<EditProof> => {
  const onProgress = (line: string): void => progress(line.slice(0, longestProgress))
  try {
    const report = await checkProof({ from: ["code"], parts, signal, onProgress })
    return { parts, proved: report.verdict === "proved", obstacles: obstaclesOf(report) }
  } catch (error) {
    if (error instanceof SolverMissing) return { parts, proved: false, obstacles: [withInstallLine(error)] }
    throw error
  }
}
