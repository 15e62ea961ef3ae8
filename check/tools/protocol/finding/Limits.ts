/**
 * The limits that every tool takes, and the watch that enforces them:
 *
 *     const watch = new Watch(limits)
 *     while (…) {
 *       const stopped = watch.isDue(states) && await watch.check({ states, edges })
 *       if (stopped) return stopped
 *     }
 */
import { setImmediate } from "node:timers/promises"
import { getHeapStatistics } from "node:v8"
import { amount, grouped } from "../../pages/text.ts"
import { hasMemoryFor, TableRefused } from "../../support/memory.ts"
import { ProtocolError } from "../values/ProtocolError.ts"
import type { Counts, Finding, LimitName } from "./Finding.ts"

/** At a limit, the verdict is "undecided". */
export interface Limits {
  readonly signal?: AbortSignal | undefined
  readonly timeoutMs?: number | undefined
  /**
   * MiB of this process's heap and buffers, without Java's (default 4096). A nearly full heap also ends a search.
   *
   * For `tlc`, the limit is Java's heap, with Java's default.
   */
  readonly memoryMb?: number | undefined
  /**
   * A search ends once it has found more states than this.
   *
   * Only `cover` (200,000) and `follow` (100,000 candidates at one line) have a default. `tlc` compares `maxStates`
   * with TLC's progress reports, so its search can exceed that limit.
   */
  readonly maxStates?: number | undefined
  /** Called a few times a second. */
  readonly onProgress?: ((counts: Counts) => void) | undefined
}

const defaultMemoryMb = 4096
const yieldEveryMs = 25
const reportEveryMs = 250
/** Node ends a process whose heap is full, and a table that grows needs room for its copy. */
const usableHeap = 0.7
/** The longest delay that a timer accepts. */
const longestDelayMs = 2 ** 31 - 1

export class Watch {
  readonly #limits: Limits
  readonly #deadline: number
  readonly #maxStates: number
  #states = 0
  #nextYield = 0
  #nextReport = performance.now() + reportEveryMs

  constructor(limits: Limits = {}) {
    for (const name of ["timeoutMs", "memoryMb", "maxStates"] as const) {
      const limit = limits[name]
      if (limit !== undefined && !(limit > 0))
        throw new ProtocolError(`${name} is ${limit}: expected a positive number`)
    }
    this.#limits = limits
    this.#deadline = performance.now() + (limits.timeoutMs ?? Infinity)
    this.#maxStates = limits.maxStates ?? Infinity
  }

  /** Whether it is time to call `check`. It reads the clock, and is cheap enough for each state. */
  isDue(states = this.#states): boolean {
    this.#states = states
    return states > this.#maxStates || performance.now() >= this.#nextYield
  }

  /** Yields to the event loop and reports progress. At a limit, the result is the undecided finding. */
  async check(counts: Counts): Promise<Finding | undefined> {
    await setImmediate()
    const now = performance.now()
    this.#nextYield = now + yieldEveryMs
    if (now >= this.#nextReport) {
      this.#nextReport = now + reportEveryMs
      this.#limits.onProgress?.(counts)
    }
    return this.reached(counts)
  }

  /** The undecided finding, if a limit has been reached. */
  reached(counts: Counts): Finding | undefined {
    const { memoryMb = defaultMemoryMb, signal } = this.#limits
    if (signal?.aborted) return this.#undecided("signal", counts)
    if (performance.now() >= this.#deadline) return this.#undecided("timeoutMs", counts)
    if (Math.max(this.#states, counts.states ?? 0) > this.#maxStates) return this.#undecided("maxStates", counts)
    const { external_memory: buffers, heap_size_limit: heapLimit, used_heap_size: heap } = getHeapStatistics()
    if (heap + buffers > memoryMb * 2 ** 20 || !hasMemoryFor(0)) return this.#undecided("memoryMb", counts)
    if (heap <= usableHeap * heapLimit) return undefined
    const title = `stopped at Node's heap limit of ${grouped(heapLimit / 2 ** 20)} MiB (--max-old-space-size raises it)`
    return { ...this.#undecided("memoryMb", counts), title }
  }

  /** The undecided finding for a table that could not grow. */
  outOfMemory(error: RangeError, counts: Counts): Finding {
    const finding = this.#undecided("memoryMb", counts)
    return error instanceof TableRefused ? finding : { ...finding, title: `out of memory: ${error.message}` }
  }

  /**
   * Waits for work that may never end, such as a call of Java or of the user's code, but not beyond the signal or the
   * time limit. The caller ends the abandoned work.
   */
  race<T>(work: PromiseLike<T>, counts: () => Counts): Promise<{ readonly value: T } | { readonly stopped: Finding }> {
    const { signal } = this.#limits
    let release = (): void => {}
    return new Promise<{ readonly value: T } | { readonly stopped: Finding }>((resolve, reject) => {
      const stopAt = (limit: keyof Limits & LimitName) => () => resolve({ stopped: this.#undecided(limit, counts()) })
      const onAbort = stopAt("signal")
      const leftMs = Math.max(0, this.#deadline - performance.now())
      const timer = leftMs > longestDelayMs ? undefined : setTimeout(stopAt("timeoutMs"), leftMs)
      signal?.addEventListener("abort", onAbort)
      release = () => {
        clearTimeout(timer)
        signal?.removeEventListener("abort", onAbort)
      }
      work.then((value) => resolve({ value }), reject)
      if (signal?.aborted) onAbort()
    }).finally(() => release())
  }

  #undecided(limit: keyof Limits & LimitName, counts: Counts): Finding {
    const { maxStates = Infinity, memoryMb = defaultMemoryMb, timeoutMs = Infinity } = this.#limits
    const titles = {
      signal: "interrupted",
      timeoutMs: `stopped at the time limit of ${timeoutMs / 1000} s`,
      memoryMb: `stopped at the memory limit of ${grouped(memoryMb)} MiB`,
      maxStates: `stopped at the limit of ${amount(maxStates, "state")}`
    }
    return { verdict: "undecided", title: titles[limit], counts, limit }
  }
}
