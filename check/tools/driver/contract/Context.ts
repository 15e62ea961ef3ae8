/** What the rules know of a server, beyond one step. */
import type { Instance } from "./Turn.ts"

/** The constants of the student's `raft.ts`. */
export interface Timing {
  readonly min: number
  readonly max: number
  readonly heartbeat: number
}

export interface Context {
  readonly instance: Instance
  readonly peers: ReadonlyArray<number>
  /** The state machine's value at each index that a server of the run has committed. */
  readonly sums: Map<number, number>
}

export const isMajority = ({ peers }: Context, count: number): boolean => 2 * count > peers.length + 1
