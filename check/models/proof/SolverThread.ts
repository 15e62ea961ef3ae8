/** Solvers in worker threads. Z3 blocks the thread that calls it, and only a worker can be ended in the middle of that. */
import { once } from "node:events"
import { Worker } from "node:worker_threads"
import packageJson from "../../../package.json" with { type: "json" }
import { SolverMissing } from "./logic/Solver.ts"
import type { Answer, Solver } from "./logic/Solver.ts"

export type Question = Parameters<Solver["ask"]>

/** The first reply has the version, unless Z3 is missing. Each later one has an answer or an error. */
export interface Reply {
  readonly version?: string
  readonly answer?: Answer
  readonly error?: unknown
}

export const withInstallLine = ({ message }: SolverMissing): string =>
  `${message}: run npm install z3-solver@${packageJson.optionalDependencies["z3-solver"]}`

const script = new URL(import.meta.url.endsWith(".ts") ? "./solverWorker.ts" : "./solverWorker.js", import.meta.url)

const solverIn = async (worker: Worker, signal: AbortSignal | undefined): Promise<Solver> => {
  const nextReply = async () => (await once(worker, "message", { signal }))[0] as Reply
  const { version } = await nextReply()
  if (version === undefined) throw new SolverMissing()
  const ask = async (...question: Question): Promise<Answer> => {
    worker.postMessage(question)
    const { answer, error } = await nextReply()
    if (answer === undefined) throw error
    return answer
  }
  return { version, ask }
}

/**
 * Runs `work` with `count` solvers, and then ends their threads. A solver takes one question at a time. Once `signal`
 * is aborted, the start and all questions reject. Rejects with `SolverMissing` if Z3 isn't installed.
 */
export const withSolvers = async <A>(
  count: number,
  signal: AbortSignal | undefined,
  work: (solvers: ReadonlyArray<Solver>) => Promise<A>
): Promise<A> => {
  const workers = Array.from({ length: count }, () => new Worker(script))
  try {
    return await work(await Promise.all(workers.map((worker) => solverIn(worker, signal))))
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()))
  }
}
