/** Runs one function of the engine in a Web Worker, where endless rules cannot freeze the page. */
import { link, tracer } from "../engine/link.ts"
import type { Engine } from "../engine/link.ts"
import type { CompiledRules } from "../engine/Rules.ts"

type Task = "runSearch" | "trialRun"
type Input<T extends Task> = Parameters<Engine[T]>[0]
type Progress<T extends Task> = Parameters<Parameters<Engine[T]>[1]>[0]

export type Ending<T extends Task> =
  | { readonly result: Awaited<ReturnType<Engine[T]>> }
  | { readonly error: string }
  | { readonly stopped: true }

export interface Job<A> {
  readonly result: Promise<A>
  readonly stop: () => void
}

/** The worker's program. It gets there as text, so it refers to nothing outside itself. */
const serve = (linked: typeof link, traced: typeof tracer): void => {
  onmessage = async ({ data: { code, input, probes, task } }) => {
    try {
      const watcher = probes ? traced() : undefined
      const engine = linked(code, watcher)
      const report = (progress: unknown): void => postMessage({ progress })
      postMessage({ result: await engine[task as Task](input, report, watcher) })
    } catch (error) {
      postMessage({ error: error instanceof Error ? error.message : String(error) })
    }
  }
}

// A page that was opened from a file can start only a classic worker, and only from a Blob.
let program: string | undefined

/** With `probes`, the rules run more slowly, and their errors name a file and a line. */
export const inWorker = <T extends Task>(
  { probes, rules }: { readonly rules: CompiledRules; readonly probes: boolean },
  task: T,
  input: Input<T>,
  onProgress?: (progress: Progress<T>) => void
): Job<Ending<T>> => {
  program ??= URL.createObjectURL(new Blob([`(${serve})(${link},${tracer})`], { type: "text/javascript" }))
  const worker = new Worker(program)
  const { promise, resolve } = Promise.withResolvers<Ending<T>>()
  const end = (ending: Ending<T>): void => {
    worker.terminate()
    resolve(ending)
  }
  worker.onmessage = ({ data }) => {
    if ("progress" in data) onProgress?.(data.progress)
    else end(data)
  }
  worker.onerror = (event) => {
    event.preventDefault()
    end({ error: event.message ?? "the worker could not start" })
  }
  worker.postMessage({ code: probes ? rules.probedCode : rules.plainCode, probes, task, input })
  return { result: promise, stop: () => end({ stopped: true }) }
}
