/**
 * The process's one budget for data in transit: requests, replies, fetched values, queues and socket buffers. The
 * replicated states and their logs have the rest of the heap (`heapShare.ts`).
 */
import * as Context from "effect/Context"

export class ByteBudget {
  readonly limit: number
  #held = 0

  constructor(limit: number) {
    this.limit = limit
  }

  get held(): number {
    return this.#held
  }

  get isFull(): boolean {
    return this.#held >= this.limit
  }

  /** Counts bytes that cannot be refused. Their holder needs a bound of its own, as Raft's traffic has its window. */
  take(bytes: number): void {
    this.#held += bytes
  }

  release(bytes: number): void {
    this.#held -= bytes
  }
}

/** A simulation gives each of its servers a small budget of its own. */
export const Budget = Context.Reference<ByteBudget>("lockstep/shell/Budget", {
  defaultValue: () => new ByteBudget(64 * 2 ** 20)
})
