/** The further threads of `explore --workers`. Each runs worker.ts, and loads the user's file by itself. */
import { once } from "node:events"
import { MessageChannel, receiveMessageOnPort, resourceLimits, Worker } from "node:worker_threads"
import type { MessagePort } from "node:worker_threads"
import { helperOf } from "../../check/tools/protocol/explore/explore.ts"
import type { Job } from "../../check/tools/protocol/explore/Helper.ts"
import type { Port } from "../../check/tools/protocol/explore/Lookahead.ts"
import type { Protocol } from "../../check/tools/protocol/index.ts"
import { wasTableRefused } from "../../check/tools/support/memory.ts"
import { loadExports } from "./loadExports.ts"
import type { Task } from "./Task.ts"

type Exploration = Extract<Task, { tool: "explore" }>

const entry = new URL(import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js", import.meta.url)

/** The helpers end with this thread. The search does the jobs of one that fails or hangs. */
export const startHelpers = (task: Exploration, memoryMb: number | undefined): ReadonlyArray<Port> =>
  Array.from({ length: (task.workers ?? 1) - 1 }, (): Port => {
    const { port1, port2: jobs } = new MessageChannel()
    new Worker(entry, { workerData: { task, limits: { memoryMb }, jobs }, transferList: [jobs], resourceLimits })
      .on("error", (error) => console.error(`a further thread has failed, and the search goes on: ${String(error)}`))
      .unref()
    return { send: (job) => port1.postMessage(job), poll: () => receiveMessageOnPort(port1)?.message }
  })

export const help = async ({ file, options }: Exploration, jobs: MessagePort): Promise<void> => {
  const helper = helperOf((await loadExports(file, "twin")).default as Protocol<object>, options)
  jobs.on("message", (job: Job) => {
    const reply = helper.reply(job)
    if (wasTableRefused()) jobs.close()
    else jobs.postMessage(reply)
  })
  await once(jobs, "close")
}
