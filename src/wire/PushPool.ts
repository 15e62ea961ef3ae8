/** The memory of the pushes that wait in all connections of a server. It counts in the process's budget. */
import type { Bytes } from "./Resp.ts"

interface Budget {
  readonly limit: number
  /** The limit for large values, which may also use the heap that the states leave. */
  readonly ceiling: number
  readonly take: (bytes: number) => void
  readonly release: (bytes: number) => void
}

/** Bytes that count once, however many connections hold them. */
export interface Chunk {
  readonly bytes: Bytes
  holders: number
}

/** The part of the budget that pushes may take. */
const share = 1 / 4

/** Room for four values of the maximum size. Pushes have it also beside a small budget, if the heap allows that. */
const leastBytes = 32 * 2 ** 20

export class PushPool {
  /** The connections that hold pushes, in the order in which they began to. `drop` removes its connection. */
  readonly behind = new Set<{ readonly drop: () => void }>()
  readonly #budget: Budget
  readonly #shared = new Map<Bytes, Chunk>()
  #held = 0

  constructor(budget: Budget) {
    this.#budget = budget
  }

  take(bytes: number): void {
    this.#held += bytes
    this.#budget.take(bytes)
  }

  release(bytes: number): void {
    this.#held -= bytes
    this.#budget.release(bytes)
  }

  hold(bytes: Bytes): Chunk {
    const chunk = this.#shared.get(bytes) ?? { bytes, holders: 0 }
    if (chunk.holders++ > 0) return chunk
    this.#shared.set(bytes, chunk)
    this.take(bytes.length)
    return chunk
  }

  letGo(chunk: Chunk): void {
    if (--chunk.holders > 0) return
    if (this.#shared.get(chunk.bytes) === chunk) this.#shared.delete(chunk.bytes)
    this.release(chunk.bytes.length)
  }

  /** Drops the connections that have been behind longest, until the rest fit. */
  shed(): void {
    while (this.#held > share * this.#budget.limit && this.#held > Math.min(leastBytes, this.#budget.ceiling))
      this.behind.values().next().value!.drop()
  }
}
