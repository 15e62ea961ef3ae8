/**
 * The thread that runs a task. The build does not bundle it: the tools and the user's files must share one copy of
 * `lockstep/protocol`, because its table of values and its classes work by identity.
 */
import { parentPort, workerData } from "node:worker_threads"
import { boundMemory, wasTableRefused } from "../../check/tools/support/memory.ts"
import { prepareImports } from "./prepareImports.ts"
import { defaultMemoryMb } from "./Task.ts"
import type { Message, Task, TaskLimits } from "./Task.ts"

prepareImports()

const { limits, task } = workerData as {
  readonly task: Task
  readonly limits: TaskLimits
}
const port = parentPort!
const send = (message: Message): void => port.postMessage(message)
const interruption = new AbortController()
port.once("message", () => interruption.abort())
// A promise that can never settle then ends the thread.
port.unref()

const { perform } = await import("./perform.ts")
// The limit of `tlc` is that of Java's heap.
if (task.tool !== "tlc") boundMemory((limits.memoryMb ?? defaultMemoryMb) * 2 ** 20)
const outcome = await perform(task, {
  ...limits,
  signal: interruption.signal,
  onProgress: (counts) => send({ kind: "progress", counts })
})
const saysSo = outcome.kind === "finding" && outcome.finding.limit === "memoryMb"
send(wasTableRefused() && !saysSo ? { kind: "outOfMemory" } : outcome)
// The user's code may have left a server or a timer running.
process.exit()
