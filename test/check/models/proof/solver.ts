/** One Z3 for the tests of a process. */
import { SolverMissing, startSolver } from "../../../../check/models/proof/logic/Solver.ts"

/** Undefined if the optional package is not installed. */
export const solver = await startSolver().catch((error) => {
  if (!(error instanceof SolverMissing)) throw error
})

/** The end of the title of tests that need Z3. */
export const withoutSolver = solver ? "" : " (not run: z3-solver is not installed)"
