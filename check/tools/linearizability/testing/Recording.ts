// What the recorders of one online checker share: the checker must tell their clients apart, and a violation is about
// the operations of them all. A recorder without a checker has a recording of its own.
import type { OnlineChecker } from "../check/online.ts"
import type { Operation } from "../history/History.ts"

export interface Recording {
  /** The number of the next client. */
  clients: number
  /** The first number of each client that omits `keepsNumber`, by its later numbers. */
  readonly firstNumbers: Map<number, number>
  /** The operations of each recorder. */
  readonly operations: Array<ReadonlyArray<Operation>>
}

const recordings = new WeakMap<OnlineChecker, Recording>()

const newRecording = (): Recording => ({ clients: 0, firstNumbers: new Map(), operations: [] })

export const recordingFor = (checker: OnlineChecker | undefined): Recording =>
  checker === undefined ? newRecording() : recordings.getOrInsertComputed(checker, newRecording)
