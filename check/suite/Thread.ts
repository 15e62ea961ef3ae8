/** Runs checks in worker threads, so that the main thread stays free for all other checks. */
import * as Effect from "effect/Effect"
import { Worker } from "node:worker_threads"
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

/** What a thread says: what it does now, and in the end what came of it. */
export type News = { readonly line: string } | { readonly row: Row }

/** Beside this module, as TypeScript or as what it was built to. */
const worker = new URL(import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js", import.meta.url)

/** A pool of worker threads. Threads are reused, because their modules are already loaded and JIT-compiled. */
export class Threads {
  readonly #idle: Array<Worker> = []

  check(task: Computed, options: SuiteOptions): Check<never> {
    const { check, section } = checkOf(task, options)
    const { deep, requireTlc, seed } = options
    return row(section, check, Effect.promise(() => this.#rowOf({ task, deep, requireTlc, seed }, options)))
  }

  /** Ends them; none may be at work. */
  readonly end = Effect.promise(() => Promise.all(this.#idle.splice(0).map((thread) => thread.terminate())))

  #rowOf(job: Job, { onProgress, signal }: SuiteOptions): Promise<Row> {
    const thread = this.#idle.pop() ?? new Worker(worker)
    const tell = (order: Order) => thread.postMessage(order)
    const stop = () => tell("stop")
    return new Promise<Row>((resolve, reject) => {
      thread.on("message", (news: News) => "line" in news ? onProgress(news.line) : resolve(news.row))
      thread.on("error", reject)
      thread.on("exit", (code) => reject(new Error(`the thread ended with exit code ${code}`)))
      tell(job)
      signal.addEventListener("abort", stop)
      if (signal.aborted) stop()
    }).then((found) => {
      // (Not those of all events: by some of them a thread knows whether it is listened to.)
      for (const event of ["message", "error", "exit"]) thread.removeAllListeners(event)
      this.#idle.push(thread)
      return found
    }).finally(() => signal.removeEventListener("abort", stop))
  }
}
