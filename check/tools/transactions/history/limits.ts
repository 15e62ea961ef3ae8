// The limits on the time and memory of a check.
import { grouped } from "../../pages/text.ts"
import { OutOfTime } from "./Deadline.ts"
import type { Transactions } from "./Transactions.ts"

export interface Limits {
  /** By the clock of `performance`. */
  readonly deadline: number
  /** In bytes. */
  readonly memory: number
  /** Milliseconds for levels above the requested one. */
  readonly spare: number
}

export const LATE = "time ran out"

/** Bytes for each operation at most: to replay the history, and to build its graph and search for an order. */
export const REPLAYED = 100
export const DRAWN = 300

/** The reason why `memory` is too little, if it is. */
export const shortageOf = ({ kinds }: Transactions, bytesEach: number, memory: number): string | undefined => {
  const needed = bytesEach * kinds.length
  if (needed <= memory) return undefined
  const [wanted, allowed] = [Math.ceil(needed / 2 ** 20), Math.floor(memory / 2 ** 20)]
  return `it takes about ${grouped(wanted)} MiB to decide, and only ${grouped(allowed)} are allowed`
}

/** `undefined`: it took too long. */
export const inTime = <A>(work: () => A): A | undefined => {
  try {
    return work()
  } catch (error) {
    if (error instanceof OutOfTime) return undefined
    throw error
  }
}
