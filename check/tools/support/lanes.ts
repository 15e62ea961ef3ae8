/** The rule for how much work runs at once in `lockstep check` and `lockstep prove`. */
import { availableParallelism, totalmem } from "node:os"

export interface Machine {
  readonly cores: number
  readonly memoryBytes: number
}

/** The maximum heap of a resident JVM. */
const laneGibibytes = 2

/** Rounds up, because the system keeps some memory: a machine with 8 GiB reports about 7.7. */
const gibibytesOf = (bytes: number): number => Math.ceil(bytes / 2 ** 30)

/** One thread translates for all solvers, and cannot keep more of them busy. */
const mostSolvers = 4

/** The resources of this process. Node applies a container's CPU quota, and reports 0 for an unknown memory limit. */
export const thisMachine = (): Machine => ({
  cores: availableParallelism(),
  memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity)
})

/**
 * A lane has one core and 2 GiB. Memory never lowers the number below two, because one lane saves little of it.
 * `hasLargeSearches`: TLC's own search runs on large models, where Java may take a quarter of any machine's memory.
 */
export const lanesOf = ({ cores, memoryBytes }: Machine, hasLargeSearches = false): number =>
  Math.min(cores, Math.max(2, hasLargeSearches ? 0 : Math.floor(gibibytesOf(memoryBytes) / laneGibibytes)))

/** The number of solvers for a proof that may use so many lanes. */
export const solversOf = (lanes: number): number => Math.min(Math.ceil(lanes), mostSolvers)
