/** A worker thread with a solver, which answers one question at a time; see `SolverThread.ts`. */
import { parentPort } from "node:worker_threads"
import { SolverMissing, startSolver } from "./logic/Solver.ts"
import type { Question, Reply } from "./SolverThread.ts"

const reply = (message: Reply): void => parentPort!.postMessage(message)

try {
  const solver = await startSolver()
  parentPort!.on(
    "message",
    (question: Question) =>
      void solver.ask(...question).then((answer) => reply({ answer }), (error: unknown) => reply({ error }))
  )
  reply({ version: solver.version })
} catch (error) {
  if (!(error instanceof SolverMissing)) throw error
  reply({})
}
