/** The further threads of `explore FILE --workers N`. They end with the thread that starts them. */
import { MessageChannel, receiveMessageOnPort, resourceLimits, Worker } from "node:worker_threads"
import type { MessagePort } from "node:worker_threads"
import type { ExploreOptions } from "../../entries/protocol.ts"
import type { Report, Thread, Threads } from "../../check/tools/protocol/explore/jobs.ts"
import { hasMemoryFor } from "../../check/tools/support/memory.ts"

export interface HelperData {
  readonly file: string
  readonly options: ExploreOptions
  /** Jobs arrive on this port, and reports leave by it. */
  readonly jobs: MessagePort
}

const entry = new URL(import.meta.url.endsWith(".ts") ? "./helper.ts" : "./helper.js", import.meta.url)

/** A thread takes about so much memory, with a young generation of that size. As much again must be left. */
const [threadMb, youngMb] = [150, 96]
const delayMs = 100

const startThread = (file: string, options: ExploreOptions): Thread => {
  const { port1, port2 } = new MessageChannel()
  const worker = new Worker(entry, {
    workerData: { file, options, jobs: port2 } satisfies HelperData,
    transferList: [port2],
    resourceLimits: { ...resourceLimits, maxYoungGenerationSizeMb: youngMb }
  })
  let failure: string | undefined
  worker.on("error", (error) => failure = `another thread has failed: ${String(error)}`)
  worker.on("exit", () => failure ??= "another thread has ended")
  const audited = new Promise<boolean>((resolve) => worker.once("message", resolve).on("exit", () => resolve(false)))
  return {
    send: (job) => port1.postMessage(job),
    receive: () => receiveMessageOnPort(port1)?.message as Report | undefined,
    failure: () => failure,
    audit: () => {
      worker.postMessage("audit")
      return audited
    }
  }
}

/** `workers` includes the thread of the search. */
export const threadsFor = (file: string, options: ExploreOptions, workers: number): Threads => ({
  delayMs,
  start: () =>
    hasMemoryFor(2 * (workers - 1) * threadMb * 2 ** 20)
      ? Array.from({ length: workers - 1 }, () => startThread(file, options))
      : `the memory limit has no room for ${workers} threads`
})
