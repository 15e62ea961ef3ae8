/** What passes between a search and its further threads. No state does: a thread makes a state again by its moves. */
import type { Paths } from "./Tree.ts"

/** Consecutive nodes of the search's queue, which a helper expands. */
export interface Job {
  readonly first: number
  readonly paths: Paths
  /** For each node: whether it repeats a known state in another order. */
  readonly repeats: ReadonlyArray<boolean>
  /** The states that have joined the audit's sample since the thread's last job. */
  readonly sample: Paths
  /** What the search has learned, as `learnedBy` returns it. */
  readonly learned: string
  /** The memory of `Reached`. */
  readonly reached: SharedArrayBuffer
}

export interface Report {
  /** What the helper has learned after the job. The report counts only while the search has learned just that. */
  readonly learned: string
  /** A record for each node. There are none if the helper has met a violation or an error. */
  readonly records: Int32Array<ArrayBuffer> | undefined
}

/**
 * The places in a node's record. It starts with the places of its steps and of its end, the hash of the state, the
 * number of steps that count as generated, and their digest. The number of steps of each action follows, then the forms
 * for the audit, and then the steps that change the state or its order.
 */
export const [stepsAt, endAt, hashAt, generatedAt, digestAt, countsAt] = [0, 1, 2, 5, 6, 7]

/** A step has the three words of its target's hash, its move, the target's order and its status. */
export const [moveAt, orderAt, statusAt, stepWords] = [3, 4, 5, 6]

/** The target of a step was not checked, or it has passed its checks and is inside or outside `within`. */
export const [unchecked, inside, outside] = [0, 1, 2]

/** The search's end of a thread that runs a `Helper`. */
export interface Thread {
  readonly send: (job: Job) => void
  /** The report of the oldest job, if that is done. It does not wait. */
  readonly receive: () => Report | undefined
  /** Why the thread has ended, if it has. */
  readonly failure: () => string | undefined
  /** The result of `Helper.audit`, or false if the thread has ended. */
  readonly audit: () => Promise<boolean>
}

/** A search must be repeated in one thread: its result may be due to a protocol that differs between threads. */
export class ThreadsDisagree extends Error {}

export interface Threads {
  /** The time for which a search runs alone, so that a small one does not pay for the start of threads. */
  readonly delayMs: number
  /** Starts the further threads, or says why that is not possible. The caller of the search ends them. */
  readonly start: () => ReadonlyArray<Thread> | string
}
