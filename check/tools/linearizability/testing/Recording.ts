// What the recorders of one online checker share: the checker must tell their clients apart, and a violation is about
// the operations of them all. A recorder without a checker has a recording of its own.
import type { OnlineChecker } from "../check/online.ts"
import { doubtAbout } from "../files/reportOn.ts"
import { History } from "../history/History.ts"
import type { Operation } from "../history/History.ts"
import { KeyMap } from "../history/KeyMap.ts"

export interface Recording {
  /** The number of the next client. */
  clients: number
  /** The first number of each client that omits `keepsNumber`, by its later numbers. */
  readonly firstNumbers: Map<number, number>
  /** The operations of each recorder. */
  readonly operations: Array<ReadonlyArray<Operation>>
}

const recordings = new WeakMap<OnlineChecker, Recording>()

export const recordingFor = (checker: OnlineChecker | undefined): Recording => {
  const recording = (checker && recordings.get(checker)) ?? { clients: 0, firstNumbers: new Map(), operations: [] }
  if (checker !== undefined) recordings.set(checker, recording)
  return recording
}

/** The reason to doubt a violation that `checker` has just found on `key`, as `renumberingDoubt` gives it. */
export const onlineRenumberingDoubt = (
  recording: Recording,
  checker: OnlineChecker,
  key: string
): string | undefined => {
  const violated = new KeyMap<true>()
  violated.set(key, true)
  const history = (): History => History.of(recording.operations.flat().filter((x) => violated.get(checker.keyOf(x))))
  return doubtAbout(history, recording.firstNumbers, checker.model, {})
}
