/** Runs checks in worker threads, so that the main thread stays free for all other checks. */
import * as Effect from "effect/Effect"
import { Worker } from "node:worker_threads"
import type { Trace } from "../runs/trace/Format.ts"
import { checkOf } from "./rows/cpuBoundChecks.ts"
import type { Computed } from "./rows/cpuBoundChecks.ts"
import type { SuiteOptions } from "./rows/Options.ts"
import { row } from "./rows/Row.ts"
import type { Check, Row } from "./rows/Row.ts"

export interface Job extends Pick<SuiteOptions, "deep" | "requireTlc" | "seed"> {
  readonly task: Computed
}

/** What a thread is told: to do a check, or to end the one that it is at. */
export type Order = Job | "stop"

interface Finished {
  readonly row: Row
  readonly traces: ReadonlyArray<Trace>
}

/** What a thread says: what it does now, and in the end what came of it. */
export type News = { readonly line: string } | Finished

/** Beside this module, as TypeScript or as what it was built to. */
const worker = new URL(import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js", import.meta.url)

/** A thread that is idle for so long ends: its lane has turned to other rows, which need the memory. */
const idleMs = 100

/** A pool of worker threads. Threads are reused, because their modules are already loaded and JIT-compiled. */
export class Threads {
  /** The idle threads, each with the timer that ends it. */
  readonly #idle = new Map<Worker, NodeJS.Timeout>()

  /** The check adds the traces that it records to `traces`. */
  check(task: Computed, options: SuiteOptions, traces: Array<Trace> = []): Check<never> {
    const { check, section } = checkOf(task, options, traces)
    const { deep, requireTlc, seed } = options
    const run = async (): Promise<Row> => {
      const finished = await this.#run({ task, deep, requireTlc, seed }, options)
      traces.push(...finished.traces)
      return finished.row
    }
    return row(section, check, Effect.promise(run))
  }

  /** Ends them; none may be at work. */
  readonly end = Effect.promise(() => Promise.all([...this.#idle.keys()].map((idle) => this.#take(idle).terminate())))

  #take(thread: Worker): Worker {
    clearTimeout(this.#idle.get(thread))
    this.#idle.delete(thread)
    return thread
  }

  #run(job: Job, { onProgress, signal }: SuiteOptions): Promise<Finished> {
    const [idle] = this.#idle.keys()
    const thread = idle === undefined ? new Worker(worker) : this.#take(idle)
    const tell = (order: Order) => thread.postMessage(order)
    const stop = () => tell("stop")
    return new Promise<Finished>((resolve, reject) => {
      thread.on("message", (news: News) => "line" in news ? onProgress(news.line) : resolve(news))
      thread.on("error", reject)
      thread.on("exit", (code) => reject(new Error(`the thread ended with exit code ${code}`)))
      tell(job)
      signal.addEventListener("abort", stop)
      if (signal.aborted) stop()
    }).then((found) => {
      // (Not those of all events: by some of them a thread knows whether it is listened to.)
      for (const event of ["message", "error", "exit"]) thread.removeAllListeners(event)
      this.#idle.set(thread, setTimeout(() => void this.#take(thread).terminate(), idleMs))
      return found
    }).finally(() => signal.removeEventListener("abort", stop))
  }
}
