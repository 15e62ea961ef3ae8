/** A worker thread that runs one check at a time; see `Thread.ts`. */
import * as Effect from "effect/Effect"
import { parentPort } from "node:worker_threads"
import type { Trace } from "../runs/trace/Format.ts"
import { checkOf } from "./rows/cpuBoundChecks.ts"
import type { Job, News, Order } from "./Thread.ts"

const port = parentPort!
const tell = (news: News) => port.postMessage(news)
let controller = new AbortController()

const work = async ({ task, ...options }: Job): Promise<void> => {
  controller = new AbortController()
  const traces: Array<Trace> = []
  const onProgress = (line: string): void => tell({ line })
  const { run } = checkOf(task, { ...options, signal: controller.signal, onProgress }, traces)
  tell({ row: await Effect.runPromise(run), traces })
}

port.on("message", (order: Order) => order === "stop" ? controller.abort() : void work(order))
