/**
 * Runs a task in a thread. Whatever the user's code does there, the command keeps its stdout, its exit code and its
 * limits: the code may print, call `process.exit`, fill the heap or loop forever.
 */
import { Worker } from "node:worker_threads"
import { grouped } from "../../check/tools/pages/text.ts"
import { methodOf } from "../../check/tools/protocol/explore/method.ts"
import { alone } from "../../check/tools/protocol/explore/alone.ts"
import type { Counts, LimitName } from "../../check/tools/protocol/finding/index.ts"
import { waysOn } from "../../check/tools/protocol/finding/waysOn.ts"
import { watchMemory } from "../common/watchMemory.ts"
import { defaultMemoryMb, readsStdin, subjectOf } from "./Task.ts"
import type { Disagreement, Message, Outcome, Task, TaskLimits } from "./Task.ts"

/** The time that a tool has to stop by itself after a signal or the time limit. */
const graceMs = 4000
/** The size to which V8 lets its young generation grow. */
const usualYoungMb = 192
const longestDelayMs = 2 ** 31 - 1

const entry = new URL(import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js", import.meta.url)

const timeLimit = (timeoutMs: number): string => `stopped at the time limit of ${timeoutMs / 1000} s`

const once = (
  task: Task,
  limits: TaskLimits,
  signal: AbortSignal,
  onProgress: (counts: Counts) => void
): Promise<Outcome | Disagreement> => {
  const { memoryMb = defaultMemoryMb, timeoutMs = Infinity } = limits
  const worker = new Worker(entry, {
    workerData: { task, limits },
    stdin: readsStdin(task),
    stdout: true,
    // Node warns about type stripping and module formats, and some of these warnings have no code to disable.
    execArgv: ["--no-warnings"],
    resourceLimits: {
      // Room above the limit lets the tool notice the limit first.
      maxOldGenerationSizeMb: 2 * memoryMb + 64,
      // This space fills with garbage, which would use up a small limit.
      maxYoungGenerationSizeMb: Math.min(usualYoungMb, Math.ceil(memoryMb / 16))
    }
  })
  worker.stdout.on("data", (chunk: Buffer) => process.stderr.write(chunk))
  if (worker.stdin !== null) process.stdin.pipe(worker.stdin)

  let outcome: Outcome | Disagreement | undefined
  let counts: Counts = {}
  const stopped = (limit: LimitName, title: string): void => {
    const detail = limit === "memoryMb" && task.tool === "explore" ? [waysOn(task.options, true)] : []
    const method = task.tool === "explore" ? { method: methodOf(task.options) } : {}
    outcome ??= { kind: "finding", finding: { verdict: "undecided", title, counts, limit, detail, ...method } }
  }
  const outOfMemory = (): void => {
    stopped("memoryMb", `stopped at the memory limit of ${grouped(memoryMb)} MiB`)
    void worker.terminate()
  }
  const failed = (reason: string): Outcome | Disagreement =>
    outcome ??= { kind: "badInput", message: `${subjectOf(task)}: ${reason}` }
  const timers: Array<NodeJS.Timeout> = []
  const terminateAfter = (delayMs: number, limit: LimitName, title: string): void => {
    // Only the tool can end TLC's process, and no code of the user's keeps it from doing so.
    if (task.tool === "tlc" || delayMs > longestDelayMs) return
    timers.push(setTimeout(() => {
      stopped(limit, `${title}, in a call that did not return`)
      void worker.terminate()
    }, delayMs))
  }
  const interrupt = (): void => {
    worker.postMessage("interrupt")
    terminateAfter(graceMs, "signal", "interrupted")
  }

  if (signal.aborted) interrupt()
  signal.addEventListener("abort", interrupt)
  terminateAfter(timeoutMs + graceMs, "timeoutMs", timeLimit(timeoutMs))
  if (task.tool !== "tlc") timers.push(watchMemory(memoryMb, outOfMemory))
  worker.on("message", (message: Message) => {
    if (message.kind === "progress") onProgress(counts = message.counts)
    else if (message.kind === "outOfMemory") outOfMemory()
    else outcome ??= message
  })
  worker.on("error", (error: NodeJS.ErrnoException | undefined) => {
    if (error?.code !== "ERR_WORKER_OUT_OF_MEMORY") failed(`an error was not caught: ${String(error)}`)
    else outOfMemory()
  })
  return new Promise((resolve) => {
    worker.on("exit", () => {
      for (const timer of timers) clearTimeout(timer)
      if (worker.stdin !== null) process.stdin.destroy()
      signal.removeEventListener("abort", interrupt)
      resolve(failed("the check ended without a result: the code calls process.exit, or a promise never settles"))
    })
  })
}

/** A repeated search gets a new thread, because an impure function may have changed a variable of the user's file. */
export const inThread = async (
  task: Task,
  limits: TaskLimits,
  signal: AbortSignal,
  onProgress: (counts: Counts) => void
): Promise<Outcome> => {
  const [start, { timeoutMs }] = [performance.now(), limits]
  const first = await once(task, limits, signal, onProgress)
  if (first.kind !== "disagreement") return first
  const leftMs = timeoutMs && Math.max(1, start + timeoutMs - performance.now())
  const second = await inThread({ ...task, workers: 1 } as Task, { ...limits, timeoutMs: leftMs }, signal, onProgress)
  if (second.kind !== "finding") return second
  const { finding } = second
  const title = finding.limit === "timeoutMs" ? timeLimit(timeoutMs!) : finding.title
  return {
    kind: "finding",
    finding: alone({ ...finding, title }, "the protocol has had other results in another thread")
  }
}
