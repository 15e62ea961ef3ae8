/**
 * Ends the process on SIGINT and SIGTERM. A signal listener runs only when the main thread is idle, and its presence
 * disables the default action. Listeners are therefore installed only while a watchdog thread also receives signals.
 */
import type { Worker } from "node:worker_threads"
import { exitCodes } from "./exitCodes.ts"

const signals = ["SIGINT", "SIGTERM"] as const

/** Short commands finish before this delay, and save the cost of a thread. Until then the default action applies. */
const startDelayMs = 200
/** The time that the main thread has to notice a signal. */
const noticeMs = 2000
/** The time that a command has, after it has noticed a signal, to print its partial result and clean up. */
const cleanupMs = 10_000

/**
 * The watchdog. A message sets its deadline, in milliseconds. Node has no public interface for signals in a thread.
 * `breakOnSigint` leaves SIGINT with its default action, so the process dies by SIGINT: a shell reports 130.
 */
const watchdogSource = `
  const { parentPort } = require("node:worker_threads")
  const { startListeningIfSignal } = require("internal/process/signal")
  const die = () => {
    require("node:vm").runInThisContext("", { breakOnSigint: true })
    process.kill(process.pid, "SIGINT")
  }
  let deadline
  for (const signal of ${JSON.stringify(signals)}) {
    startListeningIfSignal(signal)
    process.on(signal, () => deadline ??= setTimeout(die, ${noticeMs}))
  }
  parentPort.once("message", (ms) => {
    clearTimeout(deadline)
    deadline = setTimeout(die, ms)
  })
  parentPort.on("message", () => {}).postMessage("listening")
`

const listeners = new Set<() => void>()

/** `process.exit` waits for pending file operations, and a read from a pipe may never return. */
const isUsingFiles = (): boolean => process.getActiveResourcesInfo().some((name) => name.startsWith("FSReq"))

const interrupt = (watchdog: Worker | undefined): void => {
  if (listeners.size > 0) {
    watchdog?.postMessage(cleanupMs)
    for (const listener of listeners) listener()
  } else if (watchdog !== undefined && isUsingFiles()) watchdog.postMessage(0)
  else process.exit(exitCodes.interrupted)
}

/** Resolves to `undefined` if this Node can't run the watchdog: an idle main thread still handles signals. */
const startWatchdog = (): Promise<Worker | undefined> =>
  new Promise<Worker>((resolve, reject) => {
    const { Worker } = process.getBuiltinModule("node:worker_threads")
    const options = { eval: true, execArgv: ["--expose-internals"], env: {}, stdout: true, stderr: true }
    const watchdog = new Worker(watchdogSource, options).on("error", reject).once("message", () => {
      watchdog.unref()
      resolve(watchdog)
    })
  }).catch(() => undefined)

let handling: Promise<void> | undefined

/** Once this has resolved, a signal ends the process with exit code 130, or calls the listeners of `onInterrupt`. */
export const handleSignals = (): Promise<void> =>
  handling ??= startWatchdog().then((watchdog) => {
    for (const signal of signals) process.on(signal, () => interrupt(watchdog))
  })

/** Calls `handleSignals` unless the command finishes quickly. */
const handleSignalsSoon = (): void => void setTimeout(() => void handleSignals(), startDelayMs).unref()

/** Lets a command end by itself on a signal, within a deadline. Returns a function that removes the listener. */
export const onInterrupt = (listener: () => void): () => void => {
  handleSignalsSoon()
  listeners.add(listener)
  return () => void listeners.delete(listener)
}
