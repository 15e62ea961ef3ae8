/** Work that needs Z3, as an effect of a command. */
import * as Effect from "effect/Effect"
import { SolverMissing } from "../../check/models/proof/logic/Solver.ts"
import { withInstallLine } from "../../check/models/proof/SolverThread.ts"
import { Ending, missingTool } from "./Ending.ts"

/** A missing Z3 ends the command with the line that installs it. `work` may also throw an `Ending` of its own. */
export const withZ3 = <A>(work: () => Promise<A>): Effect.Effect<A, Ending> =>
  Effect.tryPromise({ try: work, catch: (error) => error }).pipe(Effect.catch((error) => {
    if (error instanceof SolverMissing) return Effect.fail(missingTool(withInstallLine(error)))
    return error instanceof Ending ? Effect.fail(error) : Effect.die(error)
  }))
