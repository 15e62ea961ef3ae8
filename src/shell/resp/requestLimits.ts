/** The limits on what one request may hold in memory. They follow the heap, so that no request fills a small one. */
import { defaultLimits } from "../../kv/Limits.ts"
import { heapShare } from "../heapShare.ts"

export interface RequestLimits {
  /** The arguments of a command, the arguments of a transaction, and the watched keys of a connection. */
  readonly words: number
  /** The bytes of the values that a transaction makes. */
  readonly madeBytes: number
}

/** The heap that is allowed for an argument on its way through views, replies and entries. */
const heapPerWord = 400

/** The memory guard admits less than a quarter of the heap to a state. */
const limitsOfHeap = (heapBytes: number): RequestLimits => ({
  words: Math.floor(heapBytes / heapPerWord),
  madeBytes: Math.min(Math.floor(heapBytes / 4), defaultLimits.reply)
})

const ofProcess = limitsOfHeap(heapShare(1))

export const requestLimitsOf = (server: { readonly requestLimits?: RequestLimits }): RequestLimits =>
  server.requestLimits ?? ofProcess
